"""Frames that show nothing match nothing, and frames that show something are described as before."""

from functools import partial

import numpy as np
import pytest
import skimage.data
from PIL import Image, ImageDraw, ImageFont

from narrow_domains import digit
from vidmem._audit.extract.descriptors import PRESETS, describe_frames, load_encoder
from vidmem._audit.extract.plain_pictures import cards, gradients, grain, plain_descriptors, shows_figure, without_plain
from vidmem._base.store import writing
from vidmem._inputs.video.information import why_empty
from vidmem._video_paper.method.content import gsscd, vsscd

PHOTOGRAPHS = ("astronaut", "coffee", "rocket", "chelsea", "camera", "coins", "moon", "brick", "grass", "gravel", "page")


@pytest.fixture(scope="module")
def described(weights):
    """Function that describes pictures as the stages do; see DescriptorFiles."""
    preset = PRESETS["sscd-160"]
    describe = partial(describe_frames, encode=load_encoder(preset, weights / "sscd_int8", 1), preset=preset)
    plain = plain_descriptors(describe)
    return lambda pictures: without_plain(np.concatenate(list(describe(np.stack(pictures)))), plain, np.stack(pictures))


def fitted(picture, size=(192, 128)):
    return np.asarray(Image.fromarray(picture).convert("RGB").resize(size))


def title(words, ground, ink):
    card = Image.new("RGB", (192, 128), ground)
    ImageDraw.Draw(card).multiline_text((24, 40), words, ink, ImageFont.load_default(18), spacing=8)
    return np.asarray(card)


PHOTOS = [fitted(getattr(skimage.data, name)()) for name in PHOTOGRAPHS]


def test_a_photograph_is_described_also_where_it_is_dark_or_on_white(described):
    on_white = np.full((len(PHOTOS), 128, 192, 3), 255, np.uint8)
    on_white[:, 32:96, 48:144] = [fitted(photo, (96, 64)) for photo in PHOTOS]
    for pictures in (PHOTOS, [(photo * 0.2).astype(np.uint8) for photo in PHOTOS], on_white):
        assert np.abs(described(pictures)).max(axis=1).min() > 0


@pytest.mark.parametrize("picture", [
    np.zeros((128, 192, 3), np.uint8), np.full((128, 192, 3), 255, np.uint8), np.full((64, 64, 3), (4, 3, 5), np.uint8),
    title("The long way home\nChapter 2", "black", "white"), title("Meanwhile,\non the river", "navy", "white"),
    np.linspace(0, 120, 128).astype(np.uint8)[:, None, None] * np.ones((1, 192, 3), np.uint8),
])  # fmt: skip
def test_what_shows_nothing_matches_nothing(described, picture):
    (vector,) = described([picture])
    assert not vector.any()
    clip = np.stack([vector, *described(PHOTOS[:1])])
    other = np.stack([vector, *described(PHOTOS[1:2])])
    assert gsscd(clip, other).score < 0.3
    assert gsscd(clip, clip)[1:] == (1, 1)
    assert gsscd(clip[:1], other[:1]).score == vsscd(clip[:1], other[:1]) == 0


def test_digits_on_black_are_figures_and_no_plain_picture_is_one(described):
    frames = np.zeros((6, 64, 64, 3), np.uint8)
    for number, frame in enumerate(frames):
        frame[18:46, 4:32] = digit(number)
        frame[6 * number : 6 * number + 28, 32:60] = digit(10 + number)
    assert all(map(shows_figure, frames))
    assert described(frames).any(axis=1).all()
    assert not any(map(shows_figure, [*cards(), *gradients(), *grain()]))


def test_a_clip_is_empty_if_all_its_frames_are(stream):
    noise = stream.integers(0, 256, (128, 192, 3), dtype=np.uint8)
    black, photo = np.zeros_like(noise), PHOTOS[0]
    assert why_empty(np.stack([noise, noise])).startswith("every frame is noise")
    assert why_empty(np.stack([black, black + 3])).startswith("every frame is of one colour")
    for shown in ([black, photo], [noise, photo], PHOTOS, [fitted(photo, (32, 32)) for photo in PHOTOS]):
        assert why_empty(np.stack(shown)) == ""


def counting(sizes, scale=1):
    """Stands for a network, and notes how many pictures it is given."""

    def describe(frames):
        sizes.append(len(frames))
        yield (scale * frames[:, ::8, ::8].mean(axis=(1, 3))).astype(np.float16)

    return describe


def test_plain_pictures_are_described_once_for_each_network(tmp_path):
    for scale in (1, 2):
        sizes, expected = [], plain_descriptors(counting([], scale))
        for _ in range(2):
            np.testing.assert_array_equal(plain_descriptors(counting(sizes, scale), tmp_path), expected, strict=True)
        assert sizes == [2, 84, 2]


@pytest.mark.parametrize("damage", [lambda _: b"", lambda old: old[:900], lambda old: old[:900] + b"\xff" + old[901:]])
def test_damaged_descriptors_of_plain_pictures_are_made_again(tmp_path, damage):
    expected = plain_descriptors(counting([]), tmp_path)
    (kept,) = tmp_path.iterdir()
    whole = kept.read_bytes()
    kept.write_bytes(damage(whole))
    np.testing.assert_array_equal(plain_descriptors(counting([]), tmp_path), expected)
    assert kept.read_bytes() == whole


def test_plain_pictures_are_described_where_they_cannot_be_kept(tmp_path):
    expected = plain_descriptors(counting([]), tmp_path)
    (kept,) = tmp_path.iterdir()
    np.testing.assert_array_equal(plain_descriptors(counting([]), kept / "no folder"), expected)
    kept.unlink()
    with writing(kept):  # another job
        np.testing.assert_array_equal(plain_descriptors(counting([]), tmp_path), expected)
