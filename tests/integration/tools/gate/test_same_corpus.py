"""Training data is recognized by its files and names, however a machine rounds."""

import pytest
from PIL import Image

from refusals import refused
from vidmem._base.clip_table import clip_table
from vidmem._config.completion import complete_config
from vidmem._inputs.datasets.reading import read_clips
from vidmem._inputs.listing.corpus import each_item
from vidmem._report import digests
from vidmem._tools.gate.same_corpus import check_corpus


def write_image(path, angle):
    Image.linear_gradient("L").rotate(angle).save(path)


@pytest.fixture
def config(schema, tmp_path):
    for name, angle in (("cat", 0), ("dog", 90)):
        write_image(tmp_path / f"{name}.png", angle)
    corpus = {"frames": 1, "size": [32, 32], "sources": [{"name": "a", "kind": "folder", "path": str(tmp_path)}]}
    models = {"m": {"kind": "files", "corpus": "c", "path": "samples"}}
    return complete_config({"run": "r", "coverage": "windows", "corpora": {"c": corpus}, "models": models}, schema)


def read(config):
    corpus = config["corpora"]["c"]
    return clip_table(row for row, _ in read_clips(corpus, "c", each_item(corpus["sources"])))


def verdict(clips, config):
    found = digests.CorpusDigests([clips])
    return {"provenance": {"corpus_sha256": found.sha256, "corpus": found.identity(config)}, "models": {}}


def note(now, before):
    return check_corpus(now, before, [({"training": None}, {"training": None})])


@pytest.mark.parametrize("rounded", [{"information": 1.0}, {"pixels": "other"}])
def test_another_rounding_and_order_leave_no_doubt(config, rounded):
    clips = read(config)
    assert note(verdict(clips[::-1].assign(**rounded), config), verdict(clips, config)) == ""


def test_samples_are_recognized_without_their_information(config):
    clips = read(config)
    same, other = (digests.samples_identity(one) for one in (clips.assign(information=1.0), clips.assign(pixels="other")))
    assert same == digests.samples_identity(clips) != other


@pytest.mark.parametrize("change", ["file", "caption", "split", "size"])
def test_other_data_is_refused(config, change, tmp_path):
    before = verdict(read(config), config)
    if change == "file":
        write_image(tmp_path / "cat.png", 180)
    if change == "size":
        config["corpora"]["c"]["size"] = [16, 16]
    clips = read(config)
    if change in clips:
        clips.loc[0, change] = "heldout"
    refused(lambda: note(verdict(clips, config), before), "one corpus")


@pytest.mark.parametrize("why", ["too many", "gone"])
def test_files_without_a_hash_leave_a_doubt_if_the_pixels_differ(config, why, tmp_path, monkeypatch):
    clips = read(config)
    if why == "gone":
        (tmp_path / "cat.png").unlink()
    else:
        monkeypatch.setattr(digests, "HASHED_ITEMS", 1)
    before = verdict(clips, config)
    assert note(verdict(clips.assign(information=1.0), config), before) == ""
    assert "cannot be verified" in note(verdict(clips.assign(pixels="other"), config), before)
