"""Was a collection used? Asked of a public model, with pictures that it was and was not trained on."""

import json

import pytest
import yaml
from huggingface_hub import hf_hub_download
from huggingface_hub.errors import LocalEntryNotFoundError, OfflineModeIsEnabled

from output_layouts import check_files
from vidmem._records.outputs.tools import COLLECTION
from workflow_helpers import SMOKE

HUB = ("--configfile", "tests/config/hub.yaml")


@pytest.fixture(scope="module")
def folder(project, root):
    """A copy of the project. Only a hub that cannot be reached skips these tests: whatever else fails, fails them."""
    model = yaml.safe_load((root / HUB[1]).read_text())["models"]["ddpm"]
    try:
        hf_hub_download(model["path"], "model_index.json", revision=model["revision"])
    except (LocalEntryNotFoundError, OfflineModeIsEnabled) as error:
        pytest.skip(f"the hub does not answer: {error}")
    return project()


def ask(run, folder, collection):
    ended = run(
        folder, "--cores", "2", *HUB, "--config", f"collection=tests/config/{collection}", "--", "collection", check=False
    )
    assert "results/hub/collection.html" in ended.text, ended.text[-3000:]
    return ended, json.loads((folder / "results/hub/collection.json").read_text())["models"]["ddpm"]


@pytest.mark.slow
def test_pictures_from_the_training_data_are_evidence(run, folder):
    ended, told = ask(run, folder, "cifar10-train.parquet")
    assert (told["answer"], told["clips"], told["unseen"]) == ("evidence", 40, 80)
    assert ended.returncode == 3
    assert "Error" not in ended.text
    assert "DDPM, CIFAR-10: evidence that it was trained on these 40 items" in ended.text
    page = (folder / "results/hub/collection.html").read_text()
    assert "data:image/png;base64," in page


@pytest.mark.slow
def test_a_collection_that_is_in_both_sets_says_nothing(run, folder):
    """All of it is left out; and no clip is measured twice, so this is quick."""
    _, told = ask(run, folder, "cifar10-test.parquet")
    assert (told["answer"], told["left_out"]) == ("cannot tell", {"also among the clips that no model saw": 80})


def test_pictures_say_nothing_of_a_model_of_videos(run, finished):
    """They have too few frames for it, so that no clip of the collection is left."""
    photographs = "collection=tests/config/smoke_photographs.csv"
    ended = run(finished, "--cores", "2", *SMOKE, "--config", photographs, "--", "collection", check=False)
    check_files(finished / "results/smoke", COLLECTION)
    told = json.loads((finished / "results/smoke/collection.json").read_text())["models"]
    assert {name: (model["answer"], model["clips"]) for name, model in told.items()} == {
        "tiny-text": ("cannot tell", 0), "tiny-unconditional": ("cannot tell", 0)}  # fmt: skip
    assert ended.returncode == 4
    assert "needs 10 usable items, and the collection has 0. Add videos" in ended.text
    assert "still pictures or shorter than" in ended.text
