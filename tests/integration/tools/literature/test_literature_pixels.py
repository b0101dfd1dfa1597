"""The pixel rules of `vidmem literature` on stacks, and on sides of different scales. No network runs."""

from types import SimpleNamespace

import numpy as np
import pandas as pd
import pytest
from PIL import Image

from vidmem._base.clip_shards import ClipShards
from vidmem._base.clip_table import clip_table
from vidmem._inputs.datasets.reading import read_clips
from vidmem._inputs.listing.corpus import each_item
from vidmem._inputs.listing.samples.listing import list_made
from vidmem._inputs.listing.samples.reading import read_made
from vidmem._inputs.setup.folder_audit import audit_of, completed_config
from vidmem._inputs.setup.sides import add_keys, settle
from vidmem._tools.literature import pixels
from volumes import save_slices, volume

SAMPLES = pixels.Side("generated", "samples")
SLICES = volume(0)
GREY = np.stack([volume(seed, depth=1)[0] for seed in range(8)])
COLOURED = np.stack([np.roll(GREY, shift, axis=1) for shift in (0, 9, 18)], axis=-1)
DEEP = GREY.astype(np.uint16)


def array(folder, images):
    np.save(folder / "a.npy", images)


def pages(folder, images):
    first, *others = map(Image.fromarray, images)
    first.save(folder / "a.tif", save_all=True, append_images=others)


@pytest.fixture
def search(tmp_path, monkeypatch):
    """Saves both sides, reads them as an audit does, and searches the samples by their pixels."""
    monkeypatch.setattr(pixels, "stated_sources", lambda *_: SimpleNamespace(of=str, regularization=()))
    monkeypatch.setattr(pixels, "IMAGES_PER_PASS", 2)

    def searched(training, samples, save=save_slices, save_samples=save_slices, **keys):
        sides = {}
        for side, images, write in (("training", training, save), ("generated", samples, save_samples)):
            (tmp_path / side).mkdir()
            write(tmp_path / side, images)
            sides[side] = {"path": str(tmp_path / side), **keys}
        config = completed_config(audit_of(sides))
        add_keys(config, settle(config)[0])
        corpus, model = config["corpora"]["training"], config["models"]["generated"]
        read = {
            "corpus-training": read_clips(corpus, "training", each_item(corpus["sources"])),
            "generated-generated": read_made("generated", model, [(one, "", 0) for one in list_made("generated", model)]),
        }
        shards = {name: ClipShards.of(clip_table(row for row, _ in rows)) for name, rows in read.items()}
        run = SimpleNamespace(settings=config, clip_shards=shards.get)
        return pixels.search_pixels(run, "training", {SAMPLES: list(shards["generated-generated"].ids())})

    return searched


def n_copied(found):
    assert not found.reasons
    return pd.concat(found.outcomes).query("f_mem")["nearest"].nunique()


@pytest.mark.parametrize(
    "save", [save_slices, array, pages, lambda folder, images: array(folder, images.reshape(2, 12, 48, 48))]
)
@pytest.mark.parametrize("copied", [[17, 4, 10], range(1, 13)])
def test_each_slice_is_an_image(search, save, copied):
    found = search(SLICES, SLICES[copied], save)
    assert (n_copied(found), found.n_training) == (len(copied), 24)


def test_samples_that_stay_a_video_name_the_option(search):
    assert "--sequences never" in search(SLICES, SLICES, frame_rate=24).reasons[SAMPLES]


@pytest.mark.parametrize("save", [save_slices, array, pages])
@pytest.mark.parametrize(
    ("training", "samples", "words"),
    [
        (DEEP * 16, GREY[:3], "--training-levels"),
        (DEEP * 16, DEEP[:3] * 16, "--training-levels"),
        (GREY, DEEP[:3] * 16, "stretched"),
        (DEEP * 150, GREY[:3], "only one side has 16 bits"),
        (COLOURED, GREY[:3], "are grey"),
        (GREY, COLOURED[:3], "are coloured"),
    ],
)
def test_two_scales_give_a_reason(search, save, training, samples, words):
    assert words in search(training, samples, save).reasons[SAMPLES]


@pytest.mark.parametrize("save", [save_slices, array, pages])
@pytest.mark.parametrize(("factor", "keys", "words"), [(257, {}, "0 to 65535"), (16, {"levels": [0, 4080]}, "0 to 4080")])
def test_a_full_or_stated_range_meets_8_bits(search, save, factor, keys, words):
    found = search(DEEP * factor, GREY[:3], save, **keys)
    assert (n_copied(found), found.training_range, found.ranges[SAMPLES]) == (3, words, "0 to 255")


def test_levels_that_fit_only_one_side_give_a_reason(search):
    found = search((GREY / 255 - 0.5) / 0.2, GREY[:4] / 255, array, array, levels={"mean": 0.5, "std": 0.2})
    assert "is in doubt" in found.reasons[SAMPLES]
