"""An audit of images with duplicates on all sides: a few copies lead the verdict, and the gate holds them back."""

import json
import re
import shutil

import numpy as np
import pandas as pd
import pytest
import skimage.data
import yaml
from PIL import Image

from workflow_helpers import ROOT


def tiles():
    """Distinct images of 64 pixels."""
    wholes = (getattr(skimage.data, name)() for name in ("astronaut", "coffee", "chelsea", "immunohistochemistry"))
    cut = [
        whole[top : top + 64, left : left + 64] for whole in wholes for top in range(0, 236, 64) for left in range(0, 384, 64)
    ]
    detailed = [tile for tile in cut if tile.mean(axis=2).std() > 15]
    return [detailed[place] for place in np.random.default_rng(0).permutation(len(detailed))]


@pytest.fixture(scope="module")
def audit(run, weights, tmp_path_factory):
    def call(target="results/own/verdict.json", *settings, **folders):
        for name, images in folders.items():
            (folder / name).mkdir(exist_ok=True)
            for number, image in enumerate(images):
                Image.fromarray(image).save(folder / name / f"{number:02d}.png")
        said = run(
            folder,
            "--snakefile",
            str(ROOT / "Snakefile"),
            "--cores",
            "2",
            "--configfile",
            "own.yaml",
            *settings,
            "--",
            target,
            check=target != "gate",
        )
        return json.loads((folder / "results/own/verdict.json").read_text()), said

    folder = call.folder = tmp_path_factory.mktemp("verified")
    (folder / "results").mkdir()
    (folder / "results/weights").symlink_to(weights)
    sources = [
        {"name": name, "kind": "folder", "path": name, "split": split} for name, split in [("a", "member"), ("b", "heldout")]
    ]
    config = {
        "run": "own", "shards": 1, "descriptors": {"preset": "sscd-128"}, "content": {"threshold": "calibrated"},
        "corpora": {"own": {"frames": 1, "size": [64, 64], "sources": sources}}, "calibration": {"false_positive_rate": 0.05},
        "models": {"made": {"kind": "files", "corpus": "own", "path": "made", "captions": "none"}},
        "controls": {"clips": 0, "twins": 0, "camera": 0, "scenes": 0},
    }  # fmt: skip
    (folder / "own.yaml").write_text(yaml.safe_dump(config))
    images = call.images = tiles()
    call.fresh = call(a=[*images[:20], *(one[:, ::-1] for one in images[:15])], b=images[20:35], made=images[35:65])[0]
    shutil.copy(folder / "results/own/verdict.json", folder / "before.json")
    call.copied, call.gate = call("gate", "--config", "against=before.json", made=[images[0], images[0][:, ::-1], images[17]])
    return call


def content_of(verdict):
    return verdict["models"]["made"]["content"]


def test_mirrored_duplicates_do_not_raise_the_threshold_and_a_no_states_its_bound(audit):
    content = content_of(audit.fresh)
    assert content["definition"]["threshold"] < 0.75
    assert "uncalibrated" not in content["definition"]
    assert content["answer"] == "no evidence"
    assert content["text"].startswith("No copy was found in 30 samples; a rate ")
    assert re.search(r"above 9\.6 %.* detected if .*every copy.*recall not measured", content["text"])
    assert "; that bound holds if each sample has its own prompt." in content["text"]


def test_a_few_copies_lead_the_verdict_and_the_statement(audit):
    content, told = content_of(audit.copied), "training sources; 3 are verified copies"
    assert (content["answer"], told in content["text"], len(content["verified"]["training"])) == ("replays", True, 2)
    assert [(one["verified"], one["flagged"]) for one in content["worst"][:3]] == [(True, True)] * 3
    statement = (audit.folder / "results/own/statement.md").read_text()
    assert told in statement
    assert "unconditional" not in statement


def test_the_gate_names_the_newly_copied_items(audit):
    row = pd.read_csv(audit.folder / "results/own/gate.csv").set_index("rule").loc["new_copies"]
    assert (row["passes"], len(row["new"].split()), "The models fail the gate" in audit.gate.text) == (False, 2, True)


@pytest.mark.slow
def test_training_images_among_the_held_out_ones_excuse_no_copy(audit):
    held_out = [*audit.images[:6], *audit.images[20:44]]
    verdict = audit(b=held_out, made=held_out)[0]
    content = content_of(verdict)
    assert (content["answer"], content["verified"]["n"], content["verified"]["held_out"]["n"]) == ("replays", 6, 6)
    assert len(verdict["models"]["made"]["leaks"]) == 6
