"""What a corpus of pictures costs beside its descriptors: the seconds of all jobs of an audit, at several sizes.

    python benchmarks/pictures.py FOLDER [--sizes 1000 10000 45000]

FOLDER has train.parquet and test.parquet with a column of pictures, such as those of CIFAR-10. 500 pictures of the test are
held out, and 100 pictures stand for those that a model made: 20 of the training, and 80 others of the test.
"""

from __future__ import annotations

import argparse
import json
import subprocess
import sys
import tempfile
from pathlib import Path

import pandas as pd
import pyarrow.parquet as parquet
from shared_network import use_sscd

ROOT = Path(__file__).resolve().parents[1]


def write_pictures(data: Path, folder: Path, size: int) -> Path:
    """Write the pictures of an audit and its configuration; return the path of the configuration."""
    train, test = (parquet.read_table(data / f"{name}.parquet") for name in ("train", "test"))
    column = next(name for name in train.column_names if name in ("image", "img"))
    parquet.write_table(train.slice(0, size), folder / "train.parquet", row_group_size=1000)
    parquet.write_table(test.slice(0, 500), folder / "test.parquet")
    (folder / "made").mkdir()
    cells = [*train.column(column)[:20].to_pylist(), *test.column(column)[500:580].to_pylist()]
    for number, cell in enumerate(cells):
        (folder / f"made/{number}.png").write_bytes(cell["bytes"] if isinstance(cell, dict) else cell)
    source = {"kind": "parquet", "captions": "none"}
    sources = [source | {"name": "train", "path": "train.parquet"},
               source | {"name": "test", "path": "test.parquet", "split": "heldout"}]  # fmt: skip
    shape = {"frames": 1, "size": [32, 32]}
    model = shape | {"kind": "files", "corpus": "pictures", "path": "made", "captions": "none"}
    config = {
        "run": "pictures",
        "content": {"threshold": 0.5},
        "corpora": {"pictures": shape | {"sources": sources}},
        "models": {"made": model},
    }
    (folder / "audit.yaml").write_text(json.dumps(config))  # which is YAML, too
    return folder / "audit.yaml"


def seconds_by_rule(run: Path) -> dict[str, float]:
    """Seconds of all jobs of each rule."""
    found: dict[str, float] = {}
    for path in (run / "work/benchmarks").rglob("*.tsv"):
        rule = path.relative_to(run / "work/benchmarks").parts[0].removesuffix(".tsv")
        found[rule] = found.get(rule, 0.0) + float(pd.read_table(path)["s"].iloc[0])
    return found


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("folder", type=Path)
    parser.add_argument("--sizes", type=int, nargs="+", default=[1000, 10_000, 45_000])
    options = parser.parse_args()
    for size in options.sizes:
        with tempfile.TemporaryDirectory() as place:
            config = write_pictures(options.folder, Path(place), size)
            command = [sys.executable, "-m", "snakemake", "--snakefile", str(ROOT / "Snakefile"), "--cores", "all"]
            subprocess.run([*command, "--configfile", str(config)], cwd=place, check=True, capture_output=True)
            seconds = seconds_by_rule(Path(place, "results/pictures"))
        described = seconds.pop("describe_frames")
        rest, longest = sum(seconds.values()), ", ".join(sorted(seconds, key=lambda rule: -seconds[rule])[:3])
        print(f"{size} pictures: descriptors {described:.0f} s, all others {rest:.0f} s ({rest / described:.2f}): {longest}")


if __name__ == "__main__":
    use_sscd()
    main()
