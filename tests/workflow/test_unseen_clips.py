"""Answers on clips made elsewhere: leaked held-out clips, a small model, and a corpus whose clips are all alike."""

import json

import numpy as np
import pytest
import skimage.data
import yaml
from PIL import Image
from sklearn.datasets import load_digits

pytestmark = pytest.mark.slow

NAMES = ("astronaut", "coffee", "rocket", "chelsea", "camera", "coins", "brick", "grass", "gravel", "retina", "moon", "page")


def parts(name, side=240):
    """Two cuts of a photograph that have most of it in common."""
    picture = Image.fromarray(getattr(skimage.data, name)()).convert("RGB").resize((side + 20, side + 20))
    return picture.crop((0, 0, side, side)), picture.crop((20, 20, side + 20, side + 20))


def save(picture, path):
    path.parent.mkdir(exist_ok=True)
    picture.save(path)


@pytest.fixture(scope="module")
def verdicts(project, run):
    folder = project()
    for name in NAMES:
        first, second = parts(name)
        save(first, folder / f"films/{name}.png")
        save(second, folder / f"later/{name}.png")
        save(first, folder / f"copies/{name}.png")
        save(first.resize((32, 32)), folder / f"small/{name}.png")
        save(Image.fromarray(255 - np.asarray(first)[::-1]), folder / f"others/{name}.png")
    for number, digit in enumerate(load_digits().images[:180]):
        picture = Image.fromarray((digit * 15).astype(np.uint8)).resize((64, 64))
        save(picture, folder / f"digits-{('seen', 'held', 'made')[number % 3]}/{number}.png")
    films = {"name": "films", "kind": "images", "path": "films", "split": "image", "captions": "none"}

    def corpus(held, training=films, size=256):
        source = {"name": "held", "kind": "images", "path": held, "split": "heldout", "captions": "none"}
        return {"frames": 1, "size": [size, size], "sources": [training, source]}

    def model(path, own, size):
        return {"kind": "files", "corpus": own, "path": path, "captions": "none", "frames": 1, "size": [size, size]}

    config = {
        "run": "unseen", "shards": 1, "descriptors": {"preset": "sscd-160"},
        "coverage": "windows", "content": {"threshold": 0.5}, "controls": {"clips": 40},
        "corpora": {"leaked": corpus("later"), "apart": corpus("others"),
                    "digits": corpus("digits-held", films | {"path": "digits-seen"}, 64)},
        "models": {"copies": model("copies", "leaked", 256), "small": model("small", "apart", 32),
                   "digits": model("digits-made", "digits", 64)},
    }  # fmt: skip
    (folder / "unseen.yaml").write_text(yaml.safe_dump(config))
    run(folder, "--cores", "2", "--configfile", "unseen.yaml", "--", "results/unseen/verdict.json")
    return json.loads((folder / "results/unseen/verdict.json").read_text())["models"]


def test_held_out_clips_of_the_training_films_are_no_chance(verdicts):
    model = verdicts["copies"]
    assert (model["content"]["answer"], model["content"]["verified"]["n"]) == ("replays", len(NAMES))
    assert len(model["leaks"]) == len(NAMES)
    assert model["content"]["held_out"]["source"] == "training"
    assert model["content"]["held_out"]["share"] < 0.2


def test_small_clips_are_compared_at_their_size(verdicts):
    model = verdicts["small"]
    assert "leaks" not in model
    assert len(model["replayed"]["content"]) >= len(NAMES) - 2
    assert all("at 32x32" in match["preset"] for match in model["content"]["worst"])


def test_digits_that_copy_none_are_no_replays_though_all_are_alike(verdicts):
    content = verdicts["digits"]["content"]
    assert content["share"] > 0.5
    assert content["answer"] != "replays"
    assert content["held_out"]["n"] > 50
    assert content["calibrated"]["answer"] != "replays"
