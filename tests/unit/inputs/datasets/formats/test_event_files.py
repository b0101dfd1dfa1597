"""The images in TensorBoard's event files are samples, and those that cannot be read are not passed over."""

import shutil
import struct
import subprocess
import sys
import tracemalloc

import numpy as np
import pytest
from PIL import Image

from event_logs import EVENTS, GOLDEN, SCALARS, TENSORFLOW, TORCH, record_ends
from trainer_folders import POINTER, encoded, fill, footage, listed, read_all, view
from vidmem._inputs.datasets.formats.event_files import images_in_record, list_images
from vidmem._inputs.datasets.formats.event_messages import parse_event
from vidmem._inputs.datasets.items.item import UNREAD
from vidmem._inputs.datasets.items.roles import NO_FOOTAGE, REAL_BESIDE_SAMPLES
from vidmem._inputs.datasets.reading import Wanted
from vidmem._inputs.datasets.recording import Recording
from vidmem._inputs.listing.samples.listing import digest_made, list_made
from vidmem.errors import ClipError

PIXELS = np.asarray(Image.open(GOLDEN / "pixels.png")).reshape(8, 48, 48, 3)
ENDS = record_ends(TORCH)
SECOND_PNG = TENSORFLOW.rindex(b"\x89PNG")
"""Before it stand the key of its field, and its length in two bytes."""


def model(path, **keys):
    return {"kind": "files", "path": str(path), "captions": "sidecar"} | keys


def recordings(path, **keys):
    wanted = Wanted(3, (48, 48), 10, "crop")  # the rate of a GIF that states no delays, as this one
    return {one.file: Recording.of_item(one.item, wanted) for one in list_made("m", model(path, **keys))}


def frames(recording):
    return np.stack([frame for _, frame, _ in recording.pictures(range(3))])


def unread(folder):
    return [item.problem for item in listed(folder, of_samples=True).values() if item.problem.startswith(UNREAD)]


def test_torchs_images_grids_and_videos_have_their_pixels(tmp_path):
    found = recordings(fill(tmp_path, {EVENTS: TORCH}))
    video = frames(found.pop(f"{EVENTS}/clip/step_1000_0.gif"))
    assert video.mean(axis=(1, 2, 3)) == pytest.approx(PIXELS[6].mean() / np.arange(1, 4), abs=1)
    numbers = {"a cat/ema/step_0_0.png": 0, "a cat/ema/step_500_0.png": 4, "a cat/ema/step_500_1.png": 5}
    numbers |= {f"validation/step_500_0.png (panel {number + 1} of 4)": number for number in range(4)}
    expected = {f"{EVENTS}/{name}": PIXELS[number].tobytes() for name, number in numbers.items()}
    assert {name: frames(one).tobytes() for name, one in found.items()} == expected


def test_one_file_of_tensorflow_stands_for_a_folder():
    found = recordings(GOLDEN / "tensorflow.tfevents")
    assert list(found) == [f"tensorflow.tfevents/samples/step_300_{index}.png" for index in (0, 1)]
    assert np.array_equal([frames(one)[0] for one in found.values()], PIXELS[6:])


def test_a_tag_can_be_excluded(tmp_path):
    found = recordings(fill(tmp_path, {EVENTS: TORCH}), exclude=["ema", "validation"])
    assert list(found) == [f"{EVENTS}/clip/step_1000_0.gif"]


def test_logged_inputs_are_no_samples(tmp_path):
    content = TENSORFLOW + TENSORFLOW.replace(b"samples", b"targets")
    found = listed(fill(tmp_path, {EVENTS: content}), of_samples=True)
    assert [item.problem for item in found.values()] == ["", "", REAL_BESIDE_SAMPLES, REAL_BESIDE_SAMPLES]


@pytest.mark.parametrize("content", [TORCH, TORCH[:5000]], ids=["whole", "cut"])
def test_an_event_file_is_no_training_data(tmp_path, content):
    (item,) = listed(fill(tmp_path, {EVENTS: content})).values()
    assert item.problem.startswith(NO_FOOTAGE)


@pytest.mark.parametrize("content", [SCALARS, SCALARS[:-9], SCALARS[:300], SCALARS + bytes(999), b""], ids=len)
def test_a_file_without_images_is_a_side_file(tmp_path, content):
    (item,) = listed(fill(tmp_path, {EVENTS: content}), of_samples=True).values()
    assert item.problem.startswith(NO_FOOTAGE)


DAMAGED = {
    "cut in an image": (TORCH[: ENDS[3] - 100], 1),
    "cut before the image of a record": (TORCH[: ENDS[2] + 20], 1),
    "wrong length": (TORCH[: ENDS[2]] + b"\1\1" + TORCH[ENDS[2] + 2 :], 1),
    "zeros for the rest": (TORCH[: ENDS[2]].ljust(len(TORCH), b"\0"), 1),
    "zeros in a record": (TORCH[: ENDS[2] + 12] + bytes(200) + TORCH[ENDS[2] + 212 :], 4),
    "an unknown field in a batch": (TENSORFLOW[: SECOND_PNG - 3] + b"\x7a" + TENSORFLOW[SECOND_PNG - 2 :], 1),
    "no checksums": (struct.pack("<QI", 5000, 0) + encoded(PIXELS[0]), 0),
    "image in a text": (SCALARS.replace(b"Samples are saved", b"/9j/4AAQSkZJRgABA"), 0),
    "pointer": (POINTER, 0),
}


@pytest.mark.parametrize("case", DAMAGED)
def test_images_that_are_left_count_as_unread(tmp_path, case):
    content, n_read = DAMAGED[case]
    assert len(unread(fill(tmp_path, {EVENTS: content}))) == 1
    assert len(footage(tmp_path, of_samples=True)) == n_read


def test_an_image_of_a_batch_with_a_damaged_start_is_listed(tmp_path):
    fill(tmp_path, {EVENTS: TENSORFLOW[:SECOND_PNG] + b"\0" + TENSORFLOW[SECOND_PNG + 1 :]})
    rows = read_all(tmp_path, of_samples=True).values()
    assert [row["status"] for row, _ in rows] == ["ok", "undecodable"]


def test_equal_images_of_a_batch_have_places_of_their_own():
    event = parse_event(b"")
    event.summary.value.add(tag=b"samples").tensor.string_val.extend([encoded(PIXELS[0])] * 2)
    record = event.SerializeToString()
    first, second = images_in_record(record, 0)
    assert first.offset + first.size < second.offset == len(record) - second.size


def test_listing_imports_no_torch(root):
    program = (
        "import pathlib, sys; from vidmem._inputs.datasets.formats.event_files import list_images;"
        "print(len(list_images(pathlib.Path(sys.argv[1])).images), 'torch' in sys.modules)"
    )
    command = [sys.executable, "-c", program, GOLDEN / "torch.tfevents"]
    assert subprocess.check_output(command, cwd=root / "workflow_scripts", text=True) == "5 False\n"


def test_an_event_file_in_an_archive_is_unread_if_it_has_images(tmp_path):
    for name, content in {"images": TORCH, "scalars": SCALARS}.items():
        shutil.make_archive(tmp_path / "out" / name, "zip", fill(tmp_path / name, {EVENTS: content}))
    assert unread(tmp_path / "out") == [f"{UNREAD}: an event file inside an archive: unpack the archive"]


def test_a_growing_file_is_listed_as_a_new_one_of_that_size_is(tmp_path):
    for size in sorted(end + more for end in ENDS for more in (-30, -2, 0, 5)):
        fill(tmp_path, {EVENTS: TORCH[:size], f"{size}.tfevents": TORCH[:size]})
        assert list_images(tmp_path / EVENTS) == list_images(tmp_path / f"{size}.tfevents")
    assert not list_images(tmp_path / EVENTS).problem


def test_new_scalars_change_nothing_but_another_file_does(tmp_path):
    recording = next(iter(recordings(fill(tmp_path, {EVENTS: TENSORFLOW, "card.png": view(0)}) / "logs").values()))
    digest = digest_made("m", model(tmp_path))
    fill(tmp_path, {EVENTS: TENSORFLOW + SCALARS})
    assert digest_made("m", model(tmp_path)) == digest
    assert np.array_equal(frames(recording)[0], PIXELS[6])
    fill(tmp_path, {EVENTS: TORCH})
    assert list_images(tmp_path / EVENTS) == list_images(GOLDEN / "torch.tfevents")
    with pytest.raises(ClipError):
        frames(recording)


def test_any_damage_ends_in_a_listing(tmp_path):
    rng = np.random.default_rng(0)
    for number in range(200):
        content = bytearray(TORCH)
        content[rng.choice(ENDS[:-2]) + rng.integers(50)] = rng.integers(256)
        logged = list_images(fill(tmp_path, {f"{number}": bytes(content)}) / f"{number}")
        assert len(logged.images) == 5 or logged.problem


def test_listing_holds_no_images(tmp_path):
    fill(tmp_path, {EVENTS: TORCH * 100})
    tracemalloc.start()
    logged = list_images(tmp_path / EVENTS)
    peak = tracemalloc.get_traced_memory()[1]
    tracemalloc.stop()
    assert len(logged.images) == 500
    assert peak < len(TORCH) * 20
