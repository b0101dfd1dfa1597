"""The lists of `vidmem duplicates` account for every file, and follow the sidecars."""

import contextlib

import pandas as pd
import pytest

from command_calls import snakemake_call
from museum.make import QUICK, write_photograph
from training_sets import contents, write_set


@pytest.mark.slow
def test_the_lists_name_every_file_and_a_new_mask_renews_them(tmp_path, weights, run):
    rows = "file_name,text\ncat.jpg,a cat\ncup.jpg,a cup\n"
    source = write_set(tmp_path / "set", ["README.md", "cat.npz", "cup.npz"], {"metadata.csv": rows})
    (tmp_path / "test").mkdir()
    for name, photograph in {"set/cat": "chelsea", "set/cup": "coffee", "test/cup": "coffee"}.items():
        write_photograph(photograph, tmp_path / f"{name}.jpg")
    (tmp_path / "results").mkdir()
    (tmp_path / "results/weights").symlink_to(weights)
    results = tmp_path / "results/set-test-duplicates"
    with contextlib.chdir(tmp_path):
        words = snakemake_call(["duplicates", "set", "--against", "test", *QUICK])

    def listed(name):
        return (results / name).read_text().split()

    run(tmp_path, *words)
    assert listed("keep.txt") == ["cat.jpg"]
    assert listed("keep-all.txt") == ["README.md", "cat.jpg", "cat.npz", "metadata.csv"]
    assert listed("delete.txt") == [], "the leak has a caption, which the test set lacks"
    assert (results / "kept-lists/metadata.csv").read_text() == "file_name,text\ncat.jpg,a cat\n"
    assert {*pd.read_csv(results / "files.csv")["file"]} == contents(source).keys()
    written = (results / "files.csv").stat().st_mtime_ns
    run(tmp_path, *words)
    assert (results / "files.csv").stat().st_mtime_ns == written

    (source / "metadata.csv").write_text(rows.replace("text", "text,unread"))
    run(tmp_path, *words)
    assert "unread" in (results / "kept-lists/metadata.csv").read_text()
    write_set(source, ["masks/cat.png"])
    run(tmp_path, *words)
    assert "masks/cat.png" in listed("keep-all.txt")
