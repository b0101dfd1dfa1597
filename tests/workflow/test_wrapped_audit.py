"""A grey network in plain PyTorch, named by its function, is audited, inverted and asked about a collection."""

import json
import re
import shutil

import pandas as pd
import pytest
import torch
import yaml

from digits import STROKES, Recaller, digit, pixels_of
from forked_snakemake import command
from printed_tables import with_printed_tables
from workflow_helpers import ROOT

pytestmark = pytest.mark.slow
GUIDE = (ROOT / "docs/how-to/invert.md").read_text(encoding="utf-8")
DESCRIPTORS = {"preset": "sscd-128"}
PLAN = {"steps": 2, "check_every": 2, "batch": 1, "samples": 2, "sampler_steps": 4}


def train_on(name, folder):
    torch.save(Recaller(pixels_of(digit(name))).state_dict(), folder / "weights.pt")


@pytest.fixture
def folder(weights, tmp_path):
    """The files that the guide names. The model can draw only the 3."""
    for name in STROKES:
        side = tmp_path / ("mine" if name in "347" else "unseen")
        side.mkdir(exist_ok=True)
        digit(name).save(side / f"digit {'abcdefgh'[int(name)]}.png")
    (tmp_path / "results").mkdir()
    (tmp_path / "results/weights").symlink_to(weights)
    (tmp_path / "my_model.py").write_text(re.search(r"# my_model.py\n(.*?)```", GUIDE, re.S)[1])
    shutil.copy(ROOT / "tests/support/digits.py", tmp_path / "unet.py")
    with (tmp_path / "unet.py").open("a") as module:
        module.write("\nUNet = lambda: Recaller(torch.zeros(1, 28, 28))\n")
    train_on("3", tmp_path)
    return tmp_path


def configuration():
    """That of the guide, with its corpus."""
    sources = [
        {"name": side, "kind": "folder", "path": side, "split": split, "captions": "sidecar"}
        for side, split in (("mine", "member"), ("unseen", "heldout"))
    ]
    config = yaml.safe_load(re.search(r"```yaml\n(.*?)```", GUIDE, re.S)[1])
    config |= {
        "run": "one",
        "descriptors": DESCRIPTORS,
        "content": {"threshold": 0.5},
        "corpora": {"digits": {"frames": 1, "size": [28, 28], "sources": sources}},
    }
    config["inversions"]["mine-inverted"]["plan"] = PLAN
    return config


def succeeded(folder, *words):
    ended = command(folder, *words)
    assert ended.returncode == 0, ended.stderr[-3000:]
    return ended


def test_an_audit_follows_the_weights_that_the_function_loads(folder):
    words = ["audit", "--training", "mine", "--model", "my_model.py:load", "--samples", "4", "--steps", "4", "--name", "one"]
    words += ["--cores", "2", "--config", f"descriptors={DESCRIPTORS}"]
    for name, file, order in (("3", "digit d.png", ()), ("7", "digit h.png", ("--forcerun", "generate_clips"))):
        train_on(name, folder)
        if order:
            assert "the files of the model have changed" in command(folder, *words).stderr
        succeeded(folder, *words, *order)
        copies = pd.read_csv(folder / "results/one/tables/matches.csv").query("verified and kind == 'content'")
        assert copies["training_file"].tolist() == [file] * 4


def test_a_configuration_inverts_it_and_asks_it_about_a_collection(folder):
    config = configuration()
    (folder / "audit.yaml").write_text(yaml.safe_dump(config))
    succeeded(folder, "audit.yaml", "--cores", "2", "--", "inversion")
    scores = pd.read_csv(folder / "results/one/tables/invmm_scores.csv")
    (found,) = scores.query("status == 'replicated'").to_dict("records")
    assert (found["score"], found["verified"], found["test"], found["sampler"]) == (0, True, "copy", "DDIMScheduler")
    assert (len(scores), found["n_shown"], scores["n_shown"].sum()) == (6, 48, 48)

    ended = command(folder, "audit.yaml", "--cores", "2", "--config", "collection=mine", "--", "collection")
    told = json.loads((folder / "results/one/collection.json").read_text())["models"]["mine"]
    assert told["clips"] + sum(told["left_out"].values()) == 3, ended.stderr[-3000:]


def test_the_command_inverts_it_again_only_when_its_weights_change(folder, weights):
    words = ["invert", "mine", "--model", "my_model.py:load", "--max-steps", "1", "--steps", "4", "--plan", "samples=1"]
    found = []
    for name in "337":
        train_on(name, folder)
        found.append(json.loads(succeeded(folder, *words, "--weights", str(weights / "sscd_int8"), "--json").stdout)["scores"])
    assert found[0] == found[1]  # even the seconds
    assert [scores[0]["item"] for scores in found[1:]] == ["digit d.png", "digit h.png"]


CLASSES = """
import torch, vidmem
from unet import BETAS, digit, pixels_of

def load():
    known = torch.stack([pixels_of(digit(name)) for name in "347"])
    classes = lambda captions: torch.tensor([int(one) for one in captions])
    return vidmem.wrap(lambda x, t, c: known[c] + 0 * x, (1, 28, 28), betas=BETAS, prediction="sample", condition=classes)
"""


def test_a_model_of_classes_is_audited_and_inverted_without_an_empty_prompt(folder):
    (folder / "my_model.py").write_text(CLASSES)
    for side in ("mine", "unseen"):
        for label, file in enumerate(sorted((folder / side).glob("*.png"))):
            file.with_suffix(".txt").write_text(str(label))
    config = configuration()
    del config["models"]["mine"]["unconditional"]
    config["inversions"]["mine-inverted"]["mode"] = "caption"
    (folder / "audit.yaml").write_text(yaml.safe_dump(config))
    succeeded(folder, "audit.yaml", "--cores", "2")
    scores = pd.read_csv(folder / "results/one/tables/invmm_scores.csv").groupby("split")
    assert scores["n_shown"].sum().to_dict() == {"heldout": 0, "member": 6}
    assert pd.read_csv(folder / "results/one/tables/matches.csv").query("verified")["training_file"].nunique() == 3


OVERFLOWING = """
import torch, vidmem
from unet import BETAS, Recaller, digit, per_sample, pixels_of

def load():
    net = Recaller(pixels_of(digit("3")))
    overflowing = lambda x, t: torch.where(per_sample(t < 300, x), torch.nan, net(x, t))
    return vidmem.wrap(overflowing, (1, 28, 28), betas=BETAS)
"""


def test_a_configuration_does_not_clear_a_model_whose_samples_are_nan(folder):
    (folder / "my_model.py").write_text(OVERFLOWING)
    (folder / "audit.yaml").write_text(yaml.safe_dump(configuration()))
    ended = succeeded(folder, "audit.yaml", "--cores", "1", "--", "inversion")
    images = pd.read_csv(folder / "results/one/tables/invmm_images.csv")
    assert set(zip(images["doubt"], images["n_not_finite"], strict=True)) == {("not_finite", 48)}
    assert "inconclusive for 6 items, because the model gives NaN" in ended.stdout + ended.stderr
    assert "inconclusive: not finite" in (with_printed_tables(folder / "results/one") / "tables/invmm_images.md").read_text(
        encoding="utf-8"
    )
