"""A file with images inside counts as unread, whatever its ending. What else a trainer leaves does not."""

import base64
import gzip
import io
import pickle
import sqlite3
import zipfile
from contextlib import closing

import numpy as np
import pytest
from PIL import Image

from long_videos import write
from trainer_folders import POINTER, encoded, fill, listed
from vidmem._inputs.datasets.formats.embedded import BLOCK_BYTES, shows_images
from vidmem._inputs.datasets.items.item import UNREAD

PIXELS = np.random.default_rng(0).integers(0, 256, (32, 32, 3), np.uint8)
PNG = encoded(PIXELS)
TEXT = base64.b64encode(PNG)
PDF = encoded(PIXELS, "pdf")
WEIGHTS = np.random.default_rng(0).normal(size=50_000).astype(np.float32).tobytes()
WEIGHT = b'"up.weight":{"dtype":"F32","shape":[500,100],"data_offsets":[0,200000]}'


def zipped(members):
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w", zipfile.ZIP_DEFLATED) as archive:
        for name, data in members.items():
            archive.writestr(name, data)
    return content.getvalue()


def database(value):
    with closing(sqlite3.connect(":memory:")) as connection:
        connection.execute("create table runs as select ? as value", [value])
        return connection.serialize()


def safetensors(header):
    return len(header).to_bytes(8, "little") + header + WEIGHTS


def unread(folder, **keys):
    return [name for name, item in listed(folder, **keys).items() if item.problem.startswith(UNREAD)]


WITH_IMAGES = {
    "sheet.pdf": PDF,
    "deflated.pdf": b"%PDF-1.4\n<< /Type /XObject /Subtype /Image /Filter /FlateDecode >>",
    "pointer.pdf": POINTER,
    "index.html": b" " * (2 * BLOCK_BYTES - 40) + b'<img src="data:image/png;base64,' + TEXT,
    "figure.svg": b'<svg><image href="data:image/png;base64,\n' + TEXT,
    "answers.jsonl.gz": gzip.compress(b'{"b64_json": "' + TEXT + b'"}'),
    "slides.pptx": zipped({"ppt/media/image1.png": PNG}),
    "cut.docx": zipped({"word/media/image1.png": PNG})[:-99],
    "tracker.db": database(PNG),
    "results.pkl": pickle.dumps([Image.fromarray(PIXELS)]),
    "older.pkl": pickle.dumps([Image.fromarray(PIXELS)], 2),
    "dump.bin": WEIGHTS * 20 + PNG,
    "store.unknown": WEIGHTS + encoded(PIXELS, "jpeg"),
    "reports.zip": zipped({"sheet.pdf": PDF}),
}
WITHOUT_IMAGES = {
    "lora.safetensors": safetensors(b'{"__metadata__":{"modelspec.thumbnail":"' + TEXT + b'"},' + WEIGHT + b"}"),
    "optimizer.bin": zipped({"optimizer/data.pkl": WEIGHTS}),
    "5000.state": zipped({"5000/data.pkl": WEIGHTS}),
    "model.gguf": WEIGHTS,
    "model.weights.h5": WEIGHTS,
    "pointer.ckpt": POINTER,
    "network.pkl": pickle.dumps("import PIL.Image\nimport torch"),
    "cache/0.pkl": pickle.dumps(PNG),
    "run.wandb": b":W&B\0media/images/a.png",
    "mlflow.db": database(0.5),
    "loss.pdf": b"%PDF-1.4\n/ProcSet [/PDF /ImageB /ImageC]",
    "index.html": b'<img src="a.png"><link href="data:image/png;base64,' + base64.b64encode(encoded(PIXELS[:16, :16])),
    "spacer.html": base64.b64encode(encoded(PIXELS[:1, :1], "gif")),
    "notes.docx": zipped({"docProps/thumbnail.jpeg": PNG}),
    "train.log": "loss 0.5",
    "LICENSE.pdf": PDF,
    "Thumbs.db": b"\xd0\xcf" + PNG,
    "sound.mp3": b"ID3" + PNG,
}
ABOUT_DATA = {"README.pdf": PDF, "a.xml": TEXT, "card.md": TEXT, "demo.ipynb": TEXT, "run.wandb": b":W&B\0" + PNG}


@pytest.mark.parametrize("of_samples", [False, True])
@pytest.mark.parametrize("name", WITH_IMAGES)
def test_a_file_with_images_inside_is_unread(tmp_path, name, of_samples):
    (found,) = unread(fill(tmp_path, {name: WITH_IMAGES[name], "a.png": PNG}), of_samples=of_samples)
    assert found.startswith(name)
    assert "embedded_images" in listed(tmp_path)[found].read_as
    assert not unread(tmp_path, of_samples=of_samples, exclude=[name])


@pytest.mark.parametrize("of_samples", [False, True])
def test_weights_logs_and_documents_without_images_are_side_files(tmp_path, of_samples):
    assert not unread(fill(tmp_path, WITHOUT_IMAGES), of_samples=of_samples)


def test_what_describes_a_data_set_counts_only_among_samples(tmp_path):
    assert not unread(fill(tmp_path, ABOUT_DATA | {"a.png": PNG}))
    assert unread(tmp_path, of_samples=True) == list(ABOUT_DATA)


def test_our_own_pages_are_side_files(root, tmp_path):
    templates = {path.stem: path.read_bytes() for path in (root / "workflow_scripts").rglob("*.html.j2")}
    pages = {name: text[text.index(b"<!DOCTYPE") :] + TEXT for name, text in templates.items() if b"<!DOCTYPE" in text}
    assert pages
    assert not unread(fill(tmp_path, pages), of_samples=True)


def test_one_file_with_an_image_is_found_among_many_without(tmp_path):
    fill(tmp_path, {f"{number:03}.html": TEXT if number == 1 else "<p>" for number in range(200)})
    assert unread(tmp_path) == ["001.html"]


@pytest.mark.parametrize("form", ["png", "jpeg", "gif", "webp", "mp4", "mkv"])
def test_each_format_is_found_as_it_is_and_in_base64(tmp_path, form):
    is_video = form in ("mp4", "mkv")
    content = write(tmp_path / f"a.{form}", np.stack([PIXELS] * 2)).read_bytes() if is_video else encoded(PIXELS, form)
    assert shows_images(b"\0" + content)
    assert shows_images(b'"' + base64.b64encode(content))
