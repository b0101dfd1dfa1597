"""Generated samples are named by prompt and seed, and supplied ones keep their files."""

from types import SimpleNamespace

import pandas as pd

from vidmem._base.clip_table import clip_row, clip_table
from vidmem._report.sample_names import found_with_names, sample_names, training_with_names, verdict_with_names

SEED = 2**63 - 1
CLIPS = {
    "generated-text": [clip_row({"pipeline": "P"}, clip_id="p-s0", caption="a\n\u202ecat " + "x" * 500, seed=SEED)],
    "generated-plain": [clip_row({"pipeline": "P"}, clip_id="p-s0", caption="never seen by the model", seed=0)],
    "generated-files": [clip_row({"kind": "files", "file": "a.mp4"}, clip_id="f-s0", caption="a dog", seed=3)],
}
RUN = SimpleNamespace(
    models={"text": {"prompted": True}, "plain": {"prompted": False}, "files": {"prompted": True}},
    clips=lambda name: clip_table(CLIPS[name]),
)
NAMES = {("m", "p-s0"): "“p-s1”, seed 1", ("m", "p-s1"): "“a p-s0 b”, seed 2"}


def test_a_name_has_the_prompt_on_one_short_line_and_every_digit_of_the_seed():
    assert sample_names(RUN) == {("text", "p-s0"): f"“a cat {'x' * 54}…”, seed {SEED}", ("plain", "p-s0"): "seed 0"}


def test_a_private_sample_is_named_without_its_prompt():
    assert sample_names(RUN, {("text", "p-s0"): ""})["text", "p-s0"] == f"caption withheld, seed {SEED}"
    found = pd.DataFrame({"set": "generated-files", "clip_id": ["f-s0"], "file": "a.mp4", "caption": "a dog"})
    (row,) = found_with_names(found, {}, {("files", "f-s0"): ""}).to_dict("records")
    assert (row["clip_id"], row["caption"]) == ("a.mp4", "")


def test_a_training_item_names_its_nearest_samples():
    row = {}
    for kind, sample in (("content", "p-s1"), ("motion", "p-s0")):
        row |= {f"{kind}_model": "m", f"{kind}_generated": sample, f"{kind}_generated_file": ""}
    (named,) = training_with_names(pd.DataFrame([row]), NAMES).to_dict("records")
    assert (named["content_generated"], named["content_generated_file"]) == ("p-s1", "“a p-s0 b”, seed 2")


def test_the_stored_verdict_keeps_its_ids():
    model = {"content": {"worst": [{"generated": "p-s0"}]}, "reviewed": {"changed": [{"generated_file": "p-s0"}]}}
    named = verdict_with_names({"models": {"m": model}}, NAMES)["models"]["m"]
    assert named["content"]["worst"][0]["generated"] == named["reviewed"]["changed"][0]["generated_file"] == "“p-s1”, seed 1"
    assert model["content"]["worst"][0]["generated"] == "p-s0"


def test_a_training_item_with_the_id_of_a_sample_keeps_it():
    found = pd.DataFrame({"set": ["generated-m", "corpus-m"], "clip_id": "p-s0"})
    assert list(found_with_names(found, NAMES)["clip_id"]) == ["“p-s1”, seed 1", "p-s0"]
