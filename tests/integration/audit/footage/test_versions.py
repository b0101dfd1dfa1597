"""What two real files share, and which of them is the original. Thumbnails stand in for the network."""

from functools import cache
from unittest import mock

import cv2
import numpy as np
import pytest
from PIL import Image, ImageDraw, ImageEnhance, ImageFilter, ImageOps
from skimage import data

import takes
from long_videos import FPS, seconds, write
from sounding_videos import melody, with_tracks
from vidmem._audit.extract.indexing import Features
from vidmem._audit.footage import detail
from vidmem._audit.footage import versions as versions_module
from vidmem._audit.footage.shared_footage import shared_footage
from vidmem._audit.footage.traits import links_on
from vidmem._audit.footage.versions import compare_versions
from vidmem._audit.sources.relations import link_between
from vidmem._inputs.datasets.recent_frames import holding_frames
from vidmem._inputs.datasets.recording import Recording, content_fingerprint

pytestmark = pytest.mark.usefixtures("each_image_once")

PHOTOGRAPH = Image.fromarray(data.coffee()).resize((360, 240), Image.LANCZOS)


@pytest.fixture(autouse=True)
def held_frames():
    """As in every step that compares videos, frames are decoded once."""
    with holding_frames():
        yield


@cache
def features(file):
    fps = 8 if file.suffix in (".mp4", ".gif") else 0
    about = {
        "file": str(file),
        "part": "",
        "kind": "folder",
        "fps": fps,
        "size": (256, 256),
        "fingerprint": content_fingerprint(file),
    }
    recording = Recording(**about, frames=max(1, round(Recording(**about).seconds()[0] * fps)))
    numbers = range(min(2, recording.frames - 1), recording.frames, 4)
    small = [
        cv2.resize(frame, (4, 2), interpolation=cv2.INTER_AREA).ravel() * 1.0 for _, frame, _ in recording.pictures(numbers)
    ]
    return Features(recording, np.array(numbers), small / np.linalg.norm(small, axis=1, keepdims=True))


def saved(folder, *images):
    for number, image in enumerate(images):
        image.save(folder / f"{number}.png", compress_level=0)
    return [folder / f"{number}.png" for number in range(len(images))]


@cache
def shared_by(*files):
    return shared_footage(*map(features, files))


def relation(*files):
    return shared_by(*files).relation


def link(*files):
    """The link of two videos, which starts from the footage that they share."""
    one, other = map(features, files)
    with mock.patch("vidmem._audit.sources.relations.shared_footage", return_value=shared_by(*files)) as compare:
        found = link_between(one, other)
    compare.assert_called_once_with(one, other)
    return found


def defects(*files):
    """The gravest defect of each of two duplicates. Their order must not matter."""
    one, other = map(features, files)
    shared = shared_by(*files)
    assert shared.relation == "duplicate"
    orders = compare_versions(one, other, shared), compare_versions(other, one, shared.swapped())[::-1]
    found, turned = (tuple(next(iter(version.defects), "") for version in versions) for versions in orders)
    assert found == turned
    return found


def numbered(image, ink=(0, 0, 0, 255)):
    layer = Image.new("RGBA", image.size)
    ImageDraw.Draw(layer).text((150, 95), "8", ink, font_size=14, stroke_width=1)
    return Image.alpha_composite(image.convert("RGBA"), layer).convert("RGB")


WORSE = {
    "shrunk": (detail.BLURRED, lambda image: image.resize((240, 160), Image.LANCZOS)),
    "shrunk by averaging": (detail.BLURRED, lambda image: image.resize((180, 120), Image.BOX)),
    "blurred": (detail.BLURRED, lambda image: image.filter(ImageFilter.GaussianBlur(1))),
    "upscaled": (detail.UPSCALED, lambda image: image.resize((720, 480), Image.LANCZOS)),
    "grey": (versions_module.GREY, ImageOps.grayscale),
    "palette": (versions_module.PALETTE, lambda image: image.convert("P")),
    "cropped": (versions_module.CROP, lambda image: image.crop((20, 0, 360, 240))),
}


@pytest.mark.parametrize("kind", WORSE)
def test_the_original_image_wins(tmp_path, kind):
    words, edit = WORSE[kind]
    assert defects(*saved(tmp_path, PHOTOGRAPH, edit(PHOTOGRAPH))) == ("", words)


def test_a_compressed_image_loses_and_bars_lose_nothing(tmp_path):
    original, padded = saved(tmp_path, PHOTOGRAPH, ImageOps.expand(PHOTOGRAPH, (0, 40), "white"))
    PHOTOGRAPH.save(tmp_path / "small.jpg", quality=30)
    assert defects(original, tmp_path / "small.jpg") == ("", versions_module.COMPRESSED)
    assert defects(original, padded)[0] == ""


def grainy(image):
    return Image.fromarray(np.random.default_rng(0).normal(image, 6).clip(0, 255).astype(np.uint8))


def softened(image):
    return Image.blend(image, image.filter(ImageFilter.GaussianBlur(2)), 0.5)


FILTERS = {
    "sharpened": lambda image: image.filter(ImageFilter.UnsharpMask(1.5, 120, 0)),
    "softened": softened,
    "softened and shrunk": lambda image: softened(image).resize((240, 160), Image.LANCZOS),
    "softened and upscaled": lambda image: softened(image).resize((540, 360), Image.LANCZOS),
    "denoised": lambda image: Image.fromarray(cv2.bilateralFilter(np.asarray(image), 5, 30, 3)),
    "grainy": grainy,
    "upscaled and grainy": lambda image: grainy(image.resize((540, 360))),
    "shrunk without a filter": lambda image: image.resize((180, 120), Image.NEAREST),
    "upscaled without a filter": lambda image: image.resize((720, 480), Image.NEAREST),
    "mirrored": ImageOps.mirror,
}


@pytest.mark.parametrize("kind", FILTERS)
def test_no_filtered_image_replaces_its_original(tmp_path, kind):
    assert defects(*saved(tmp_path, PHOTOGRAPH, FILTERS[kind](PHOTOGRAPH)))[1]


@pytest.mark.parametrize("kind", ["sharpened", "softened", "denoised"])
def test_no_filtered_video_replaces_its_original(tmp_path, kind):
    frames = seconds("one", 3, 5)
    filtered = np.stack([FILTERS[kind](Image.fromarray(frame)) for frame in frames])
    assert defects(write(tmp_path / "a.mp4", frames), write(tmp_path / "b.mp4", filtered))[1]


@pytest.mark.parametrize("lossy", ["b.jpg", "b.webp", "b.heic"])
@pytest.mark.parametrize("lossless", ["a.png", "a.tiff", "a.webp"])
def test_no_lossy_image_replaces_a_lossless_one_or_its_crop(tmp_path, lossless, lossy):
    PHOTOGRAPH.save(tmp_path / lossy, quality=92)
    for name, image in {lossless: PHOTOGRAPH, f"crop-{lossless}": PHOTOGRAPH.crop((20, 0, 360, 240))}.items():
        image.save(tmp_path / name, lossless=True)
        assert defects(tmp_path / name, tmp_path / lossy)[1]


@pytest.mark.parametrize("quality", [40, 60, 75, 80, 90, 100])
def test_no_later_jpeg_replaces_an_earlier_one(tmp_path, quality):
    PHOTOGRAPH.save(first := tmp_path / "a.jpg", quality=70)
    Image.open(first).save(tmp_path / "b.jpg", quality=quality)
    Image.open(first).filter(ImageFilter.GaussianBlur(quality / 200)).save(tmp_path / "b.png")
    assert defects(first, tmp_path / "b.jpg")[1]
    assert defects(first, tmp_path / "b.png")[1]


def test_equal_pixels_do_not_replace_depth_or_transparency(tmp_path):
    pixels = np.array(PHOTOGRAPH)
    pixels[:20] = 255
    (plain,) = saved(tmp_path, Image.fromarray(pixels))
    cv2.imwrite(str(tmp_path / "deep.png"), pixels[..., ::-1].astype(np.uint16) * 257)
    Image.fromarray(np.dstack([pixels, np.uint8(255) * (pixels.min(axis=2) < 255)])).save(tmp_path / "clear.png")
    assert defects(plain, tmp_path / "deep.png") == ("a version without the bit depth of", "")
    for name, low_bits in {"deep.tiff": pixels, "flat.png": 0}.items():
        cv2.imwrite(str(tmp_path / name), (pixels.astype(np.uint16) * 256 + low_bits)[..., ::-1])
    assert defects(tmp_path / "deep.png", tmp_path / "deep.tiff") == ("", "")
    assert all(defects(tmp_path / "deep.png", tmp_path / "flat.png"))
    assert defects(plain, tmp_path / "clear.png") == ("a version without the transparency of", "")


@pytest.mark.parametrize(
    "edit",
    [
        numbered,
        lambda image: numbered(image, (0, 0, 0, 30)),
        lambda image: image.rotate(90, expand=True),
        lambda image: Image.merge("RGB", image.split()[::-1]),
        lambda image: ImageEnhance.Brightness(image).enhance(0.8),
    ],
)
def test_neither_of_two_variants_stands_for_the_other(tmp_path, edit):
    files = saved(tmp_path, PHOTOGRAPH, edit(PHOTOGRAPH))
    assert relation(*files) == "near duplicate" or all(defects(*files))


@pytest.mark.parametrize("shift", [12, 60])
def test_tiles_overlap(tmp_path, shift):
    assert relation(*saved(tmp_path, *(PHOTOGRAPH.crop((left, 0, left + 240, 240)) for left in (0, shift)))) == "overlap"


@pytest.mark.parametrize("name", ["coffee", "rocket", "chelsea"])
def test_tiny_crops_of_one_photograph_are_found(tmp_path, name):
    square = ImageOps.fit(Image.fromarray(getattr(data, name)()), (256, 256))
    tiny = square.resize((32, 32)), square.resize((32, 32), box=(30, 40, 236, 246))
    whole, cropped = saved(tmp_path, *tiny)
    assert relation(whole, cropped) in ("duplicate", "near duplicate")


@pytest.mark.parametrize("ground", ["banner", "blurred", "collage"])
def test_what_was_put_around_an_image_does_not_replace_it(tmp_path, ground):
    framed = {
        "banner": Image.new("RGB", (360, 300)),
        "blurred": PHOTOGRAPH.resize((360, 300)).filter(ImageFilter.GaussianBlur(12)),
        "collage": Image.fromarray(data.chelsea()).resize((360, 300)),
    }[ground]
    ImageDraw.Draw(framed).text((20, 15), "Monday again", "white", font_size=24)
    framed.paste(PHOTOGRAPH, (0, 60))
    assert defects(*saved(tmp_path, PHOTOGRAPH, framed)) == (versions_module.CROP, versions_module.FRAMED)


def test_a_thumbnail_loses_though_the_middle_is_out_of_focus(tmp_path):
    wide = Image.fromarray(np.hstack([data.astronaut()[:400], cv2.GaussianBlur(data.coffee(), (0, 0), 5)]))
    assert defects(*saved(tmp_path, wide, wide.reduce(2))) == ("", detail.BLURRED)


def test_an_image_is_compared_with_a_video_of_one_frame(tmp_path):
    frames = seconds("one", 3, 4)[:1]
    assert defects(write(tmp_path / "a.mp4", frames), *saved(tmp_path, Image.fromarray(frames[0])))[0] == detail.LOSSIER


@pytest.mark.parametrize("ending", ["fade", "freeze", "loop"])
def test_what_was_put_after_a_clip_does_not_replace_it(tmp_path, ending):
    frames = seconds("one", 3, 5)
    fade = [cv2.addWeighted(frames[-1], 1 - share, seconds("two", 0, 1)[0], share, 0) for share in np.linspace(0, 1, FPS)]
    added = {"fade": fade + fade[-1:] * FPS, "freeze": [frames[-1]] * 24, "loop": frames[::-1]}[ending]
    files = write(tmp_path / "a.mp4", frames), write(tmp_path / "b.mp4", np.concatenate([frames, added]))
    assert defects(*files) == (versions_module.EXCERPT, versions_module.COMPILATION)


def with_logo(frames):
    return np.stack([cv2.putText(frame.copy(), "TV", (196, 90), 0, 0.5, (255, 255, 255), 2) for frame in frames])


WORSE_VIDEOS = {
    "logo": (versions_module.MARKED, with_logo),
    "repeated frames": (versions_module.FEWER_FRAMES, lambda frames: np.repeat(frames[::2], 2, axis=0)),
    "faster": (versions_module.FEWER_FRAMES, lambda frames: frames[1::2]),
    "pale bars": (
        versions_module.CROP,
        lambda frames: np.pad(frames[:, :, 32:-32], ((0,), (0,), (32,), (0,)), constant_values=255),
    ),
    "excerpt": (versions_module.EXCERPT, lambda frames: frames[9:41]),
}


@pytest.mark.parametrize("kind", WORSE_VIDEOS)
def test_the_original_video_wins(tmp_path, kind):
    words, edit = WORSE_VIDEOS[kind]
    frames = seconds("one", 3, 6)
    assert defects(write(tmp_path / "a.mp4", frames), write(tmp_path / "b.mp4", edit(frames))) == ("", words)


@pytest.mark.parametrize("draw", [takes.sentence, takes.repetition])
def test_another_take_is_no_duplicate_and_no_version_but_a_repost_is_both(tmp_path, draw):
    original, *others = (takes.write(tmp_path / f"{seed}.mp4", draw(seed)) for seed in range(3))
    for other in others:
        assert relation(original, other) in ("same scene", "near duplicate")
        assert link(original, other) is None
    reposts = {"compressed": (draw(0), 24, 26), "cut": (draw(0)[5:], 24, 20), "half the rate": (draw(0)[1::2], 12, 20)}
    for name, stored in reposts.items():
        repost = takes.write(tmp_path / f"{name}.mp4", *stored)
        assert relation(original, repost) == "duplicate", name
        assert link(original, repost).is_version, name


def with_ticker(frames):
    band = np.asarray(PHOTOGRAPH)[100:114]
    return np.stack([np.vstack([frame[:-14], band[:, 3 * step :][:, : takes.SIDE]]) for step, frame in enumerate(frames)])


OTHER_SENTENCES = {
    "in a wide shot": lambda seed: takes.in_wide_shot(takes.sentence(seed)),
    "above one ticker": lambda seed: with_ticker(takes.sentence(seed)),
    "after the same first words": lambda seed: np.concatenate([takes.sentence(9, 72), takes.sentence(seed, 72)]),
    "of three sampled frames": lambda seed: takes.sentence(seed, 9),
}


@pytest.mark.parametrize("kind", OTHER_SENTENCES)
def test_what_two_takes_have_in_common_drops_neither(tmp_path, kind):
    one, other = (takes.write(tmp_path / f"{seed}.mp4", OTHER_SENTENCES[kind](seed)) for seed in range(2))
    assert relation(one, other) != "duplicate"
    assert relation(one, takes.write(tmp_path / "repost.mp4", OTHER_SENTENCES[kind](0), crf=23)) == "duplicate"


def test_an_animation_of_three_frames_has_duplicates(tmp_path):
    files = (takes.write(tmp_path / f"{crf}.mp4", takes.repetition(0)[:30:10], 2, crf) for crf in (18, 24))
    assert relation(*files) == "duplicate"


def test_a_video_and_its_reverse_both_stay(tmp_path):
    frames = seconds("one", 3, 5)
    assert (
        defects(write(tmp_path / "a.mp4", frames), write(tmp_path / "b.mp4", frames[::-1])) == (versions_module.REVERSED,) * 2
    )


def test_a_compilation_does_not_stand_for_its_clip(tmp_path):
    files = write(tmp_path / "clip.mp4", seconds("one", 3, 6)), write(tmp_path / "all.mp4", seconds("one", 1, 8))
    assert defects(*files) == (versions_module.EXCERPT, versions_module.COMPILATION)


@pytest.mark.parametrize("margin_s", [0.375, -0.375])
def test_cuts_near_the_ends_of_an_excerpt_make_no_compilation(tmp_path, margin_s):
    excerpt = write(tmp_path / "clip.mp4", seconds("one", 3 - margin_s, 6 + margin_s))
    assert defects(excerpt, write(tmp_path / "all.mp4", seconds("one", 1, 8))) == (versions_module.EXCERPT, "")


def test_windows_overlap_though_no_sampled_frames_agree(tmp_path):
    frames = seconds("one", 0, 12)[::3]
    assert relation(write(tmp_path / "a.mp4", frames[:48]), write(tmp_path / "b.mp4", frames[15:])) == "overlap"


@pytest.mark.parametrize(("amplitude", "wanted"), [(0.3, "a version without the sound of"), (0.0, "")])
def test_sound_counts_unless_it_is_silence(tmp_path, amplitude, wanted):
    mute = write(tmp_path / "mute.mp4", seconds("one", 3, 5))
    assert defects(mute, with_tracks(tmp_path / "sound.mp4", mute, amplitude * melody(0, 2))) == (wanted, "")


def test_links_are_counted_through_folders_and_chains(tmp_path):
    (tmp_path / "file").touch()
    for name, target in {"link": "file", "chain": "link", "folder": "."}.items():
        (tmp_path / name).symlink_to(target)
    counts = [links_on(tmp_path / name) - links_on(tmp_path) for name in ("file", "link", "chain", "folder/link")]
    assert counts == [0, 1, 2, 2]
