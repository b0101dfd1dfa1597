"""What the lists of a corpus decide before anything is read: too few clips for a stage, and targets that nobody lists."""

from pathlib import Path

import pytest

from estimate_cases import changed
from vidmem._base.statistics import negatives_needed
from vidmem._invmm.planning.needs import inversion_needs
from vidmem._workflow.preflight.amount_needs import amount_needs
from vidmem._workflow.preflight.model_needs import setting_needs
from vidmem._workflow.preflight.weight_needs import weight_needs
from vidmem.errors import VidmemError


@pytest.fixture
def lacking(tiny, schema):
    """Rows of the tiny configuration with some keys changed, by their key."""
    return lambda **changes: {need.name: need for need in amount_needs(changed(tiny, schema, **changes))}


def only(entries, name, **changes):
    return entries | {name: entries[name] | changes}


def test_a_corpus_that_has_enough_has_no_row(lacking):
    assert lacking() == {}


def test_a_background_needs_some_motion_in_its_splits(lacking, tmp_path):
    held_out = {"metric": "wofs_k", "background": {"splits": ["heldout"]}}
    (tmp_path / "clips.csv").write_text("path,caption,copies,split\na.mp4,a ball,4,member\n")
    assert (list(lacking(motion=held_out)), lacking(motion={"metric": "wofs_k"})) == (["motion.background"], {})
    (tmp_path / "clips.csv").write_text("path,caption,copies,split\nd.png,a wall,4,image\n")
    assert "motion.background" not in lacking(motion=held_out)


@pytest.mark.parametrize(("rows", "told"), [
    ("nobody,c-s0,1\n", "'nobody' in line 2"), ("corpus-own/nobody,a-s0,0\n", "'corpus-own/nobody'"), ("a-s0,b-s1,1\n", ""),
])  # fmt: skip
def test_labels_that_name_no_clip_are_told(lacking, tmp_path, rows, told):
    labels = tmp_path / "labels.csv"
    labels.write_text("first,second,label\n" + rows)
    found = lacking(labels={"file": str(labels)})
    assert (told in found[str(labels)].found) if told else not found


def test_splits_that_no_clip_is_of(lacking, tiny, tmp_path):
    (tmp_path / "clips.csv").write_text("path,caption\na.mp4,a ball\nb.mp4,\n")
    found = lacking(
        models=only(tiny["models"], "net", prompts={"splits": ["image"]}),
        inversions=only(tiny["inversions"], "back", splits=["image", "heldout"]),
        mitigations=only(tiny["mitigations"], "less", splits=["image"]),
    )
    assert set(found) == {"models.net.prompts.splits", "inversions.back.splits", "mitigations.less.splits"}
    told = found["inversions.back.splits"].found
    assert told == "at least 1 items of the splits ['image', 'heldout'] with 1 frames expected, the corpus own lists 0"
    (tmp_path / "clips.csv").write_text("path,caption\na.mp4,\nb.mp4,\n")
    assert set(lacking()) == {"models.net.prompts.splits", "mitigations.less.splits"}


@pytest.mark.parametrize("rate", [0.3, 0.2])
def test_a_calibrated_threshold_needs_negatives(lacking, tmp_path, rate):
    """Half of the held-out scenes are the background: a quarter of the clips is not looked up."""
    needed = next(n for n in range(99) if n - round((n // 2) / 2) >= negatives_needed(rate))
    for listed in (needed - 1, needed):
        lines = [f"c{number}.mp4,a ball,{'heldout' if number % 2 else 'member'}" for number in range(listed)]
        (tmp_path / "clips.csv").write_text("\n".join(["path,caption,split", *lines, "p.png,a wall,image", ""]))
        found = lacking(
            calibration={"false_positive_rate": rate, "otherwise": None},
            content={"threshold": 0.5},
            motion={"threshold": "calibrated"},
        )
        assert (list(found) == ["motion.threshold: calibrated"]) == (listed < needed)
    found = lacking(
        calibration={"false_positive_rate": rate, "negatives": 0, "otherwise": None}, content={"threshold": "calibrated"}
    )
    assert "the corpus own lists" in found["content.threshold: calibrated"].found


def test_a_list_that_cannot_be_read_is_told(lacking, tmp_path):
    (tmp_path / "clips.csv").write_text("path,caption,copies\na.mp4,a ball,1000000000000000000000\n")
    (found,) = lacking().values()
    assert "line 2" in found.found


def test_an_index_needs_vectors_to_train_on(lacking):
    """Four references: two films of six frames and two pictures are 14 frames, and of 3-windows 6."""
    found = lacking(search={"method": "index", "index": "IVF7,Flat"}, motion={"k": 3})
    assert "the corpus own lists 6" in found["search.index"].found
    assert lacking(search={"method": "index", "index": "IVF6,Flat"}, motion={"k": 3}) == {}
    found = lacking(search={"method": "index", "index": "IVF6,Flat", "train": 5}, motion={"k": 3})
    assert "lists 5" in found["search.index"].found
    assert lacking(search={"method": "exact", "index": "IVF2048,Flat"}) == {}


def test_targets_that_the_corpus_does_not_list(lacking, tiny, tmp_path):
    (tmp_path / "asked.csv").write_text("prompt,target\na ball,\na cat,nobody\n")
    prompts = {"file": str(tmp_path / "asked.csv")}
    found = lacking(models=only(tiny["models"], "net", prompts=prompts))
    assert "'nobody'" in found[prompts["file"]].found
    assert "line 3" in found[prompts["file"]].found
    (tmp_path / "made.csv").write_text("path,prompt,target\nx.mp4,a ball,stranger\n")
    made = {"closed": {"kind": "files", "corpus": "own", "path": str(tmp_path / "made.csv")}}
    found = lacking(models=made, mitigations={})
    assert [("'stranger'" in need.found) for need in found.values()] == [True]


def test_an_inversion_takes_the_size_of_its_corpus(tiny, schema):
    without = {key: value for key, value in tiny["inversions"]["back"].items() if key != "size"}
    assert changed(tiny, schema, inversions={"back": without})["inversions"]["back"]["size"] == [32, 16]
    for change in ({"size": [64, 64]}, {"frames": 7}):
        with pytest.raises(VidmemError, match=rf"own(.|\n)*inversions\.back\.{next(iter(change))}"):
            changed(tiny, schema, inversions=only(tiny["inversions"], "back", **change))


def test_a_text_model_without_prompts_is_told_what_it_makes(tiny, schema):
    config = changed(tiny, schema, models=only(tiny["models"], "net", unconditional=5), mitigations={})
    needs = {need.name: need for need in setting_needs(config, config["models"], Path())}
    assert needs["models.net.unconditional"].state == "here"
    assert "5 samples from the empty prompt" in needs["models.net.unconditional"].found


def test_a_network_that_cannot_be_inverted_is_told(tiny, schema, tmp_path):
    (tmp_path / "pixels").mkdir()
    config = changed(tiny, schema, inversions=only(tiny["inversions"], "back", path=str(tmp_path / "pixels")))
    for entry, told in (
        ('"transformer": ["diffusers", "WanTransformer3DModel"]', ""),
        ('"vae": ["diffusers", "AutoencoderKL"]', "a unet or a transformer"),
        ('"unet": ["diffusers", "UNet2DModel"]', ""),
        ('"unet": ["mine", "MyNetwork"]', ""),
        ('"unet": ["diffusers", "UNet2DConditionModel"], "text_encoder_2": ["transformers", "CLIPTextModel"]', ""),
        ('"transformer": ["diffusers", "A"], "audio_vae": ["diffusers", "B"]', "denoises sound"),
        ('"transformer": ["diffusers", "A"], "scheduler": ["diffusers", "EDMEulerScheduler"]', "adds noise in another way"),
    ):
        (tmp_path / "pixels/model_index.json").write_text(f'{{"_class_name": "P", {entry}}}')
        found = [need.found for need in setting_needs(config, config["inversions"], Path()) if need.name.endswith("pipeline")]
        assert (bool(found), told in "".join(found)) == (bool(told), True), entry


@pytest.mark.parametrize(
    ("changes", "key"),
    [
        ({"preset": "sd1"}, "mode"),
        ({"mode": "caption"}, "mode"),
        ({"pipeline": "StableDiffusionPipeline", "mode": "none"}, "mode"),
        ({"plan": {"scales": [1, 2]}}, "plan.scales"),
        ({"plan": {"steps": 310}}, "plan.steps"),
        ({"plan": {"check_every": 7}}, "plan.steps"),
        ({"plan": {"give_up_after": 300}}, "plan.give_up_after"),
        ({"frames": 6}, "frames"),
        ({"plan": {"sampler": "FlowMatchEulerDiscreteScheduler"}}, "plan.sampler"),
        ({"pipeline": "StableDiffusionPipeline", "mode": "prompt", "plan": {"scales": [1, 2]}}, None),
        ({"pipeline": "UnconditionalVideoPipeline", "frames": 6}, None),
        ({"plan": {"give_up_after": 150}}, None),
        ({}, None),
    ],
)
def test_an_inversion_that_does_not_fit_its_model_is_told(tiny, schema, tmp_path, changes, key):
    (tmp_path / "pixels").mkdir()
    (tmp_path / "pixels/model_index.json").write_text('{"scheduler": ["diffusers", "DDPMScheduler"]}')
    config = changed(tiny, schema, inversions=only(tiny["inversions"], "back", path=str(tmp_path / "pixels"), **changes))
    found = {need.name for need in inversion_needs(config["inversions"], Path())}
    assert found >= ({f"inversions.back.{key}"} if key else set())
    assert bool(found) == bool(key)


def test_a_mitigation_needs_a_model_of_prompts_alone(tiny, schema):
    for key, value in (("unconditional", 5), ("first_frame", "target")):
        with pytest.raises(VidmemError, match=rf"models\.net\.{key}"):
            changed(tiny, schema, models=only(tiny["models"], "net", **{key: value}))


def test_a_copy_of_other_weights_is_told(tiny, schema, tmp_path):
    (tmp_path / "results/weights").mkdir(parents=True)
    (tmp_path / "results/weights/sscd_int8-9a9c6acf").write_bytes(b"old")
    (tmp_path / "own").write_bytes(b"weights")
    given = {"path": str(tmp_path / "own"), "sha256": "9a9c6acfb8d1ae78f9da9dbe1c7a1e4a9b0b5e8b6b8a0b8a7b6b8a0b8a7b6b8a"}
    config = changed(tiny, schema, weights={"sscd_int8": given})
    own, copy = weight_needs(config, tmp_path / "results", "snakemake")
    assert (own.state, own.remedy) == ("missing", "correct config key weights.sscd_int8")
    assert (copy.state, copy.name) == ("missing", str(tmp_path / "results/weights/sscd_int8-9a9c6acf"))


def test_a_long_list_of_one_split_is_not_read_to_its_end(lacking, tmp_path, monkeypatch):
    monkeypatch.setattr("vidmem._inputs.setup.counting.FIRST_ITEMS", 10)
    monkeypatch.setattr("vidmem._inputs.setup.counting.LISTED_ITEMS", 10)
    rows = "".join(f"{number},a ball\n" for number in range(50))
    (tmp_path / "train.csv").write_text(f"videoid,name\n{rows}a,damaged,last,line\n")
    (tmp_path / "val.csv").write_text("videoid,name\n99,a wall\n")
    train, val = ({"name": name, "kind": "webvid", "path": str(tmp_path / f"{name}.csv")} for name in ("train", "val"))
    keys = {"motion": {"metric": "wofs_k", "background": {"splits": ["heldout"]}}}
    assert list(lacking(corpora={"own": {"frames": 6, "size": [32, 16], "sources": [train]}}, **keys)) == ["motion.background"]
    assert (
        lacking(corpora={"own": {"frames": 6, "size": [32, 16], "sources": [train, val | {"split": "heldout"}]}}, **keys) == {}
    )


def test_an_approximate_count_refuses_no_corpus(lacking, tmp_path, monkeypatch):
    monkeypatch.setattr("vidmem._inputs.setup.counting.FIRST_ITEMS", 10)
    monkeypatch.setattr("vidmem._workflow.preflight.amount_needs.LISTED_ITEMS", 10)
    rows = "".join(f"{number}.mp4,a ball,member\n" for number in range(50))
    (tmp_path / "clips.csv").write_text(f"path,caption,split\n{rows}last.mp4,a wall,heldout\n")
    assert lacking(motion={"metric": "wofs_k", "background": {"splits": ["heldout"]}}) == {}
