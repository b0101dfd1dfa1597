"""Archives and arrays in a folder are read in place. What may hold footage and is not read says so."""

import gzip
import io
import shutil
import tarfile
import zipfile

import numpy as np
import pandas as pd
import pytest

from long_videos import write
from trainer_folders import POINTER, encoded, fill, footage, listed, pan, read_all, view
from vidmem._inputs.datasets.items.item import UNREAD
from vidmem._inputs.datasets.items.roles import NO_FOOTAGE

FILES = {"5_sks cat/a.png": view(0), "5_sks cat/a.caption": "a cat", "b.png": view(1), "notes.md": "nothing",
         "metadata.csv": "file_name,text\nb.png,a cup\n"}  # fmt: skip


def zipped(members):
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w", zipfile.ZIP_DEFLATED) as archive:
        for name, data in members.items():
            archive.writestr(name, data)
    return content.getvalue()


@pytest.mark.parametrize("form", ["zip", "tar", "gztar", "bztar", "xztar"])
def test_an_archive_is_read_as_its_folder_is(tmp_path, form):
    write(fill(tmp_path / "loose", FILES) / "c.mp4", pan(2, 8))
    name = shutil.make_archive(tmp_path / "packed/part", form, tmp_path / "loose").rpartition("/")[2]
    loose, packed = read_all(tmp_path / "loose"), read_all(tmp_path / "packed")
    assert [row["caption"] for row, _ in loose.values()] == ["a cat", "a cup", "", ""]
    for key in ("status", "caption", "copies", "pixels"):
        assert {f"{name}/{own}": row[key] for own, (row, _) in loose.items()} == {
            own: row[key] for own, (row, _) in packed.items()
        }
    assert [path.name for path in (tmp_path / "packed").iterdir()] == [name]


def test_any_name_of_a_member_is_only_a_name(tmp_path):
    names = ["../../up.png", "/top.png", "a\\b.png", "twice.png", "./twice.png"]
    with tarfile.open(tmp_path / "a.tar", "w") as archive:
        for number, name in enumerate(names):
            member = tarfile.TarInfo(name)
            member.size = len(data := encoded(view(number)))
            archive.addfile(member, io.BytesIO(data))
        link = tarfile.TarInfo("link.png")
        link.type, link.linkname = tarfile.SYMTYPE, "twice.png"
        archive.addfile(link)
    found = read_all(tmp_path)
    assert found.pop("a.tar/link.png")[0]["status"] == "skipped"
    assert {frames.tobytes() for _, frames in found.values()} == {view(number).tobytes() for number in range(5)}


def cut_tar():
    content = io.BytesIO()
    with tarfile.open(fileobj=content, mode="w") as archive:
        archive.addfile(tarfile.TarInfo("a.txt"))
    return content.getvalue()[:600]


def saved(array, save=np.save, **options):
    content = io.BytesIO()
    save(content, **array) if isinstance(array, dict) else save(content, array, **options)
    return content.getvalue()


UNREADABLE = {
    "a.zip": (lambda: zipped({"inner.tar.gz": b"x"}), "an archive inside an archive"),
    "large.zip": (lambda: zipped({"a.png": bytes(2_000_000)}), "more than 0.001 GB: raise max_unpacked_gb"),
    "large.tgz": (lambda: gzip.compress(bytes(2_000_000)), "more than 0.001 GB"),
    "large.npz": (lambda: saved({"a": np.zeros((200, 64, 64, 3), np.uint8)}, np.savez_compressed), "more than 0.001 GB"),
    "damaged.zip": (lambda: b"PK no", "a damaged archive"),
    "pointer.zip": (lambda: POINTER, "git lfs pull"),
    "cut.tar": (cut_tar, "ends too early"),
    "keep.7z": (lambda: b"7z", "unpack it"),
    "scan.nii.gz": (lambda: b"x", "convert it"),
    "train.tfrecord-00001-of-00004": (lambda: b"x", "save its images"),
    "latent_diffusion/cached_downloads/a.7z": (lambda: b"7z", "unpack it"),
    "keep_001.dcm": (lambda: b"x", "convert it"),
    "b.mp4.gz": (lambda: gzip.compress(b"x"), "unpack it"),
    "unnamed.zip": (lambda: zipped({"0001": encoded(view(0))}), "correct its ending"),
    "videos.pt": (lambda: b"x", "a pickle"),
    "lost.parquet": (lambda: POINTER, "git lfs pull"),
    "flat.npy": (lambda: saved(np.stack([view(0)[:40].ravel()] * 9)), "shape (9, 7680)"),
    "header.npy": (lambda: saved(view(0)).replace(b"}", b"("), "a damaged array"),
    "download": (lambda: encoded(view(0)), "correct its ending"),
    "table.parquet": (lambda: pd.DataFrame({"pixels": [b"x"]}).to_parquet(), "unknown format"),
    "objects.npy": (lambda: saved(np.array([{"x": bytes(3072)}]), allow_pickle=True), "pickle"),
    "normalised.npy": (lambda: saved(np.stack([view(0) / 50 - 2.5] * 2)), "whose range is unknown"),
}


@pytest.mark.parametrize("name", UNREADABLE)
def test_what_may_hold_footage_is_named_as_not_read(tmp_path, name):
    content, words = UNREADABLE[name]
    fill(tmp_path, {name: content(), "keep.png": view(0)})
    (problem,) = (item.problem for item in listed(tmp_path, max_unpacked_gb=0.001).values() if item.problem)
    assert problem.startswith(UNREAD)
    assert words in problem
    assert [*listed(tmp_path, exclude=[name])] == ["keep.png"]


def test_caches_and_other_side_files_hold_no_footage(tmp_path):
    rng = np.random.default_rng(0)
    files = {
        "a.png": view(0), "a.cr2": b"raw", "a.npy": saved(rng.random((64, 64, 3))), "code.zip": zipped({"train.py": "pass"}),
        "a_0512x0512_sd.npz": saved({"latents": rng.random((4, 64, 64))}, np.savez), "best.pth.tar": zipped({"a": ""}),
        "optimizer.pt": zipped({"a": ""}), "notes.docx": zipped({"a": ""}), "train.log.gz": gzip.compress(b"x"),
        "video.npy": saved(rng.normal(size=(1, 16, 5, 32, 32))), "text.npy": saved(rng.normal(size=(1, 77, 768))),
        "image.npy": saved(rng.normal(size=(4, 64, 64))), "fid.npz": saved({"mu": np.ones(9), "cov": np.eye(99)}, np.savez),
        "cache/latents.arrow": b"x", ".git/objects/ab/cdef": encoded(view(1)), "sound.m4a": b"\0\0\0\x18ftypM4A ",
    }  # fmt: skip
    found = listed(fill(tmp_path, files))
    assert [name for name, item in found.items() if not item.problem.startswith(NO_FOOTAGE)] == ["a.png"]
    assert len(found) == len(files)


RANGES = (
    lambda pixels: pixels,
    lambda pixels: pixels / np.float32(255),
    lambda pixels: pixels / 127.5 - 1,
    np.float16,
    np.int64,
)
ORDERS = {4: [(0, 1, 2, 3), (0, 3, 1, 2)], 5: [(0, 1, 2, 3, 4), (0, 1, 4, 2, 3), (0, 4, 1, 2, 3)]}


@pytest.mark.parametrize("seed", range(30))
def test_a_batch_of_any_layout_gives_its_pixels(tmp_path, seed):
    rng = np.random.default_rng(seed)
    count = int(rng.integers(2, 7))
    pixels = np.stack([pan(number, 5) if seed % 2 else view(number) for number in range(count)])
    array = RANGES[seed % 5](pixels).transpose(rng.choice(ORDERS[pixels.ndim]))
    array = np.asfortranarray(array) if rng.random() < 0.3 else array
    save = (None, np.savez, np.savez_compressed)[seed % 3]
    name = "samples.npz" if save else "samples.npy"
    fill(tmp_path, {name: saved({"arr_0": array, "arr_1": np.arange(count)}, save) if save else saved(array)})
    found = read_all(tmp_path / name)
    assert [*found] == [f"{name}#{number}" for number in range(count)]
    assert np.array_equal(np.squeeze([frames for _, frames in found.values()]), pixels)


def test_an_array_has_prompts_and_small_levels_are_stretched(tmp_path):
    images, scan = np.stack([view(0), view(1)]), view(0)[None, ..., 0].astype(np.int16) * 12 - 1000
    batch = {"unlabeled": images, "prompts": np.array(["a cat", "a cup"]), "settings": np.array([{}])}
    found = read_all(fill(tmp_path, {"a.npz": saved(batch, np.savez), "ct.npy": saved(scan), "ct.txt": "a scan"}))
    assert [row["caption"] for row, _ in found.values()] == ["a cat", "a cup", "a scan"]
    row, frames = found["ct.npy"]
    assert (frames.min(), frames.max(), row["reason"]) == (0, 255, "levels scaled to 8 bits")


def test_one_video_grey_images_and_a_batch_beside_its_preview(tmp_path):
    grey = np.stack([view(number)[..., 0] for number in range(2)])
    found = read_all(fill(tmp_path, {"video.npy": saved(pan(0, 6)), "digits.npy": saved(grey), "digits.png": view(5)}))
    assert {name: len(frames) for name, (_, frames) in found.items()} == {
        "digits.npy#0": 1, "digits.npy#1": 1, "digits.png": 1, "video.npy": 6,
    }  # fmt: skip
    assert len(footage(tmp_path / "video.npy", sequences="never")) == 6
