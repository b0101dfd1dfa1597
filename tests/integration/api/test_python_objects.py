"""An image or a video gives the same pixels in every form that Python has, and any iterable of them is a set of items."""

from pathlib import Path

import numpy as np
import pandas as pd
import pytest
import torch
from PIL import Image
from torch.utils.data import DataLoader, TensorDataset
from tqdm import tqdm

from python_items import IMAGES, VIDEO
from refusals import refused
from trainer_folders import fill
from vidmem._api.inputs import many_items
from vidmem._inputs.datasets.reading import read_item
from vidmem._inputs.listing.own_layouts import list_folder
from vidmem.errors import VidmemError


@pytest.fixture
def read(tmp_path_factory):
    """Name -> frames of the items in a value, as an audit reads them."""

    def of(value, items=many_items):
        keys = items(value, tmp_path_factory.mktemp("read") / "generated")
        source = {"name": "a", "kind": "folder", "split": "member", "captions": "none", "frame_rate": 10} | keys
        return {item.name: read_item(item, 16, (48, 64), 10, "stretch").frames for item in list_folder(source)}

    return of


PATHS = {
    "generator": iter, "set": set, "tuple": tuple, "array": np.array, "texts": lambda paths: np.array([*map(str, paths)]),
    "Series": lambda paths: pd.Series([*map(str, paths)], [7, 3, 5]), "values": lambda paths: dict(enumerate(paths)).values(),
    "Index": lambda paths: pd.Index([*map(str, paths)]), "loader": lambda paths: DataLoader([*map(str, paths)], 2),
    "records": lambda paths: [{"path": path, "caption": "a cat"} for path in paths], "repeated": lambda paths: 2 * paths,
    "with their folders": lambda paths: paths[0].parents[1].rglob("*"),
}  # fmt: skip


@pytest.mark.parametrize("form", PATHS)
def test_any_iterable_of_paths_names_the_files_themselves(read, tmp_path, form):
    files = dict(zip(("10_a/1.png", "b/1.png", "b/2.png"), IMAGES))
    found = read(PATHS[form]([fill(tmp_path, files) / name for name in files]))
    assert list(found) == ["10_a/1.png", "2.png", "b/1.png"]
    np.testing.assert_array_equal(np.concatenate([*found.values()]), IMAGES[[0, 2, 1]])


def test_a_list_may_name_folders_of_frames(read, tmp_path):
    fill(tmp_path, {f"{name}/{number}.png": frame for name in "ab" for number, frame in enumerate(VIDEO)})
    found = read(tmp_path.iterdir())
    assert list(found) == ["a", "b"]
    np.testing.assert_array_equal(found["b"], VIDEO)


def test_the_photographs_of_a_listed_folder_stay_photographs_and_none_is_lost(read, tmp_path):
    fill(tmp_path, {f"{name}/IMG_{number:04}.png": image for name in "ab" for number, image in enumerate(IMAGES)})
    (tmp_path / "a/.ipynb_checkpoints").mkdir()
    assert len(read(tmp_path.iterdir())) == len(read([tmp_path, tmp_path / "a/IMG_0001.png"])) == 10
    assert len(read((tmp_path / "a").iterdir())) == 5


def test_a_field_that_is_not_compared_is_told(read, capsys):
    assert len(read([{"image": image, "edited": 255 - image} for image in IMAGES])) == 5
    assert capsys.readouterr().err == "Of the fields image, edited of generated[0], only image is compared.\n"


def test_batches_that_may_be_videos_are_told(read, capsys):
    assert len(read(batch for batch in DataLoader(TENSORS, 3))) == 2
    assert capsys.readouterr().err.count("give the DataLoader itself") == 1


class Pairs:
    """A data set with an index and no iterator."""

    frames = 16

    def __len__(self):
        return len(IMAGES)

    def __getitem__(self, number):
        return Image.fromarray(IMAGES[number]), number


TENSORS = torch.tensor(IMAGES).permute(0, 3, 1, 2) / 255
LOADERS = {
    "tensors": lambda: DataLoader(TENSORS, 2),
    "its iterator": lambda: iter(DataLoader(TENSORS, 3)),
    "in a progress bar": lambda: tqdm(DataLoader(TENSORS, 2), disable=True),
    "one field": lambda: DataLoader(TensorDataset(TENSORS), 2),
    "with labels": lambda: DataLoader(TensorDataset(TENSORS, torch.arange(5)), 2),
    "dictionaries": lambda: DataLoader([{"mask": one[:1], "pixel_values": one, "text": "a cat"} for one in TENSORS], 2),
    "unbatched": lambda: DataLoader(TensorDataset(TENSORS, torch.arange(5)), None),
    "lists": lambda: DataLoader([*map(Image.fromarray, IMAGES)], 2, collate_fn=list),
    "a data set": Pairs,
}


@pytest.mark.parametrize("form", LOADERS)
def test_a_loader_of_images_gives_each_image(read, form):
    found = [*read(LOADERS[form]()).values()]
    np.testing.assert_array_equal(np.stack(found), IMAGES[:, None])


def test_a_loader_of_videos_gives_each_video(read):
    videos = np.stack([VIDEO, VIDEO[::-1], 255 - VIDEO])
    for given in (DataLoader(torch.tensor(videos).permute(0, 4, 1, 2, 3), 2), (videos[first : first + 2] for first in (0, 2))):
        np.testing.assert_array_equal(np.stack([*read(given).values()]), videos)


@pytest.mark.parametrize(("value", "told"), [
    (pd.DataFrame({"path": ["a.png"]}), "one column"), (pd.Series([np.nan]), "float nan"), (3, "int 3"), ([None], "NoneType"),
    (b"\x89PNG", "bytes"), (np.zeros((8, 8, 3), np.float32), "16 pixels"), (np.zeros((32, 32, 4), np.float32), "(32, 32, 4)"),
    (iter(()), "at least one"), (DataLoader(TensorDataset(TENSORS, TENSORS), 2), "2 among 2 fields"),
    (DataLoader([__file__, "gone.png"], 2), "nothing there"), ([{"caption": "a cat"}], "the keys caption"),
    ({1: IMAGES[0], "1": IMAGES[1]}, "keys that differ"),
])  # fmt: skip
def test_what_is_no_image_is_told_without_a_word_of_latents(tmp_path, value, told):
    with pytest.raises(VidmemError) as error:
        many_items(value, tmp_path / "generated")
    assert told in str(error.value)
    assert "latents" not in str(error.value)


@pytest.mark.parametrize("shape", [(2, 4, 64, 64), (2, 16, 21, 60, 104)])
def test_latents_are_named(tmp_path, shape):
    refused(lambda: many_items(torch.zeros(shape), Path(tmp_path, "generated")), "decode latents")
