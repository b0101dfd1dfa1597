"""Images that a set has in two forms count once, and no other image is lost."""

import gzip
import pickle
import shutil
from pathlib import Path

import numpy as np
import pytest
from PIL import Image

from array_files import idx_bytes, torch_bytes
from trainer_folders import folder_source
from training_sets import split_set
from vidmem._inputs.listing.own_layouts import list_folder
from vidmem._inputs.setup.inventory import folder_lines

COLOURS = np.random.default_rng(0).integers(0, 256, (24, 4, 4, 3), np.uint8)
IMAGES = np.stack([Image.fromarray(colours).resize((32, 32)) for colours in COLOURS])
VIDEOS = np.stack([np.roll(IMAGES[:4], shift, axis=2) for shift in range(8)], axis=1)
RUN = "model-cfg-1.5-seed-0"


@pytest.fixture(autouse=True)
def in_new_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def save_files(folder, numbers, images=IMAGES):
    Path(folder).mkdir(parents=True)
    names = [f"{folder}/{number:06d}.png" for number in numbers]
    for name, number in zip(names, numbers):
        Image.fromarray(images[number]).save(name)
    return names


def items(**keys):
    return list(list_folder(folder_source(Path.cwd()) | {"of_samples": True} | keys))


def read(**keys):
    return [item.name for item in items(**keys) if not item.problem]


@pytest.mark.parametrize("files", [range(6), range(8), range(2), (4,), (1, 3, 4, 7)], ids=str)
def test_an_array_adds_only_the_items_whose_files_are_gone(files):
    names = save_files(RUN, files)
    np.savez(f"{RUN}.npz", IMAGES[:6])
    assert read() == names + [f"{RUN}.npz#{number}" for number in range(6) if number not in files]


@pytest.mark.parametrize(
    ("name", "array"),
    [(RUN, IMAGES[[3, 1, 0, 5, 2, 4]]), ("samples_6x32x32x3", IMAGES[:6]), (f"{RUN}/all", (IMAGES[:6] + 0.7) / 127.5 - 1)],
    ids=["shuffled", "another name", "truncated floats"],
)
def test_pixels_decide(name, array):
    names = save_files(RUN, range(6))
    np.savez(f"{name}.npz", array)
    assert read() == names


@pytest.mark.parametrize("name", [RUN, "other"])
def test_other_samples_stay_although_both_sets_have_one_copy(name):
    save_files(RUN, range(6))
    np.savez(f"{name}.npz", IMAGES[[0, 7, 8, 9, 10, 11]])
    assert len(read()) == 12


@pytest.mark.parametrize("changed", [0, 11, 23])
def test_an_item_with_one_other_pixel_stays(changed):
    names = save_files(RUN, range(24))
    array = IMAGES.copy()
    array[changed, 5, 5, 0] ^= 2
    np.savez(f"{RUN}.npz", array)
    assert read() == [*names, f"{RUN}.npz#{changed}"]


def test_a_damaged_file_is_read_from_the_array():
    Path(save_files(RUN, range(6))[2]).write_bytes(b"cut off")
    np.savez(f"{RUN}.npz", IMAGES[:6])
    assert read()[-1] == f"{RUN}.npz#2"


@pytest.mark.parametrize("files", [range(6), (0, 1), (2, 3)], ids=str)
def test_what_a_model_made_twice_counts_twice(files):
    samples = IMAGES[[0, 1, 0, 1, 2, 0]]
    save_files(RUN, files, samples)
    np.savez(f"{RUN}.npz", samples)
    assert len(read()) == 6


def test_equal_arrays_of_two_processes_both_count():
    for rank in range(2):
        np.save(f"rank_{rank}.npy", IMAGES[:4])
    assert len(read()) == 8


def test_a_checkpoint_keeps_its_samples():
    save_files("final", range(4))
    np.save("step_500.npy", IMAGES[:4])
    assert len(read()) == 8


@pytest.mark.parametrize("array", [IMAGES[:4], VIDEOS], ids=["images", "videos"])
def test_two_formats_are_one_set(array):
    np.save("samples.npy", array)
    Path("samples.pt").write_bytes(torch_bytes(np.moveaxis(array, -1, -3).astype(np.float32) / 255))
    assert read() == [f"samples.npy#{number}" for number in range(4)]
    assert len(read(include=["samples.pt"])) == 8


def test_batches_and_their_concatenation_are_one_set():
    for number, batch in enumerate(np.split(IMAGES, 12)):
        np.save(f"batch_{number}.npy", batch)
    np.save("all.npy", IMAGES)
    assert sorted(read()) == sorted(f"batch_{number}.npy#{item}" for number in range(12) for item in range(2))


def test_the_downloads_of_torchvision_count_once():
    Path("cifar-10-batches-py").mkdir()
    for name, batch in zip(("data_batch_1", "data_batch_2", "test_batch"), np.split(IMAGES, 3)):
        content = {b"data": batch.transpose(0, 3, 1, 2).reshape(8, -1), b"labels": [0] * 8}
        Path("cifar-10-batches-py", name).write_bytes(pickle.dumps(content))
    shutil.make_archive("cifar-10-python", "gztar", base_dir="cifar-10-batches-py")
    for name in ("train", "t10k"):  # equal images on two sides are a leak
        content = idx_bytes(IMAGES[:5, :28, :28, 0])
        Path(f"{name}-images-idx3-ubyte").write_bytes(content)
        Path(f"{name}-images-idx3-ubyte.gz").write_bytes(gzip.compress(content))
    found = [item for item in items(of_samples=False) if not item.problem]
    assert sorted(item.split for item in found) == ["heldout"] * 13 + ["member"] * 21
    assert not any(".gz" in item.name for item in found)


def test_a_packed_file_with_one_other_image_keeps_it():
    grey = IMAGES[..., 0]
    Path("train-images-idx3-ubyte").write_bytes(idx_bytes(grey[:6]))
    Path("train-images-idx3-ubyte.gz").write_bytes(gzip.compress(idx_bytes(grey[[0, 1, 2, 3, 4, 9]])))
    assert read(of_samples=False)[6:] == ["train-images-idx3-ubyte.gz#5"]


@pytest.mark.parametrize("n_files", [5, 6])
def test_a_split_gives_the_repeating_array_to_no_side(tmp_path, n_files):
    save_files("set/photos", range(n_files))
    np.save("set/photos.npy", IMAGES[:6])
    split_set(tmp_path / "set", tmp_path / "out")
    assert [path.suffix for path in Path("out").glob("*/**/*.*")] == [".png"] * 6


def test_the_files_get_the_prompts_and_the_repeat_is_told():
    save_files("out", range(2))
    np.savez("out.npz", images=IMAGES[:2], prompts=["a cat", "a dog"])
    found = items(captions="sidecar")
    assert [item.caption for item in found if not item.problem] == ["a cat", "a dog"]
    lines = folder_lines("Samples", {"path": "."}, found, "prompt")
    assert lines[2:] == ["  second form: 1, such as out.npz: the same pixels as other items (--include)"]
