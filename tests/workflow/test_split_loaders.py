"""The libraries of trainers read from a split what they read from its source, less the other side."""

import gzip

import datasets
import pytest
import webdataset
import yaml

from training_sets import content_of, json_lines, split_set, write_set
from vidmem._tools.split.side_names import SIDES

NAMES = "abcdef"


@pytest.fixture
def load(tmp_path, monkeypatch):
    monkeypatch.setattr(datasets.config, "HF_HUB_OFFLINE", True)
    monkeypatch.setattr(datasets.config, "HF_UPDATE_DOWNLOAD_COUNTS", False)
    return lambda name: datasets.load_dataset(str(tmp_path / name), cache_dir=str(tmp_path / "cache"))


def rows_of(*sets):
    cells = ([row[key] for key in sorted(row) if key != "__url__"] for own in sets for row in own)
    return sorted([cell.tobytes() if hasattr(cell, "tobytes") else cell for cell in row] for row in cells)


def write_pairs(folder):
    rows = [{"file_name": f"x/{name}.png", "edge_file_name": f"y/{name}{name}.png", "text": name} for name in NAMES]
    files = [row[key] for row in rows for key in ("file_name", "edge_file_name")]
    write_set(folder, files, {"metadata.jsonl": json_lines(rows)})


def write_classes(folder):
    write_set(folder, [f"{label}/{name}.png" for label in ("cat", "dog") for name in "abc"])


def write_shards(folder):
    keys = ("jpg", "depth.png", "txt")
    write_set(folder, [f"{number // 3}.tar/{name}.{key}" for number, name in enumerate(NAMES) for key in keys])


def write_parquet(folder):
    features = datasets.Features({"image": datasets.Image(), "label": datasets.ClassLabel(names=["cat", "dog"])})
    parts = {"train": NAMES, "test": "yz"}
    sizes = [{"name": part, "num_examples": len(names), "num_bytes": 1} for part, names in parts.items()]
    files = [{"split": part, "path": f"data/{part}-*"} for part in parts]
    card = {"dataset_info": {"splits": sizes}, "configs": [{"config_name": "default", "data_files": files}]}
    write_set(folder, [], {"README.md": f"---\n{yaml.safe_dump(card)}---\nMy set\n"})
    for part, names in parts.items():
        rows = [{"image": {"bytes": content_of(f"{name}.png"), "path": None}, "label": ord(name) % 2} for name in names]
        datasets.Dataset.from_list(rows, features).to_parquet(folder / f"data/{part}-00000-of-00001.parquet", batch_size=4)


@pytest.mark.parametrize("write", [write_pairs, write_classes, write_shards, write_parquet])
def test_datasets_loads_both_sides(tmp_path, load, write):
    write(tmp_path / "set")
    split_set(tmp_path / "set", tmp_path / "out")
    whole, training, held = (load(name) for name in ("set", "out/training", "out/held-out"))
    assert training.num_rows == whole.num_rows | {"train": 4}
    assert held.num_rows == {"train": 2}
    assert training["train"].features == held["train"].features == whole["train"].features
    assert rows_of(training["train"], held["train"]) == rows_of(whole["train"])


@pytest.mark.parametrize("ending", [".tar", ".tar.gz"])
def test_webdataset_loads_both_sides_by_the_same_pattern(tmp_path, ending):
    def samples(folder):
        found = webdataset.WebDataset(f"{folder}/{{0..1}}{ending}", shardshuffle=False)
        return {sample["__key__"]: {key: value for key, value in sample.items() if key[:2] != "__"} for sample in found}

    write_shards(tmp_path / "set")
    for tar in list(tmp_path.glob("set/*.tar")) if ending != ".tar" else ():
        tar.with_suffix(ending).write_bytes(gzip.compress(tar.read_bytes()))
        tar.unlink()
    split_set(tmp_path / "set", tmp_path / "out", held=[f"0{ending}/a.jpg", f"1{ending}/e.jpg"])
    training, held = (samples(tmp_path / "out" / side) for side in SIDES)
    assert (list(training), list(held)) == (list("bcdf"), list("ae"))
    assert training | held == samples(tmp_path / "set")
