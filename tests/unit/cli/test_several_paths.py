"""Several paths after one option, as a shell expands a pattern."""

from pathlib import Path

import numpy as np
import pytest
import yaml
from PIL import Image

from command_calls import snakemake_call
from vidmem._cli.arguments import parse
from vidmem._cli.follow_options import check_follow
from vidmem._inputs.listing.samples.listing import list_made
from vidmem._inputs.setup import given_sets
from vidmem._inputs.setup.data_defaults import footage_of
from vidmem._inputs.setup.folder_audit import completed_config
from vidmem._inputs.setup.sides import settle
from vidmem.errors import VidmemError

IMAGES = "train/t.png runs/a/0.png runs/b/0.png out/cat.png out/dog.png out/owl.jpg lr=1/0.png results/a/0.png results/b/0.png"
ARRAYS = "samples_0.npz samples_1.npz other.npz odd[1].npz .saved/x.npz data/part_1.npz data/part_2.npz data/rest.npz"
TEXTS = "out/cat.txt out/owl.txt out/settings.json runs/notes.txt data.h5 scan.nii.gz a.csv b.csv tables/x all/x extra.yaml"
TEXTS += " lsun/data.mdb"
BOTH = ["samples_0.npz", "samples_1.npz"]


@pytest.fixture(autouse=True)
def files(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    random = np.random.default_rng(0)
    for name in f"{IMAGES} {ARRAYS} {TEXTS}".split():
        Path(name).parent.mkdir(parents=True, exist_ok=True)
        pixels = random.integers(0, 256, (1, 32, 32, 3), np.uint8)
        if name in IMAGES.split():
            Image.fromarray(pixels[0]).save(name)
        elif name in ARRAYS.split():
            np.savez(name, pixels)
        else:
            Path(name).write_text("a cat")


def configured(line):
    """The configuration that a command line stores, with paths as seen from here."""
    call = snakemake_call(line.split())
    file = Path(call[call.index("--configfile") + 1])
    settings = yaml.safe_load(file.read_text())
    for keys in (*settings["models"].values(), *settings["corpora"]["training"]["sources"]):
        keys["path"] = str((file.parent / keys["path"]).resolve())
    return completed_config(settings)


def samples_of(config):
    return {model["label"]: [one.file for one in list_made(name, model)] for name, model in config["models"].items()}


@pytest.mark.parametrize(
    ("paths", "models"),
    [
        ("samples_0.npz samples_1.npz", {"samples": BOTH}),
        ("samples_*.npz", {"samples": BOTH}),
        ("ours=samples_*.npz theirs=runs/a runs/b", {"ours": BOTH, "theirs": ["0.png"], "b": ["0.png"]}),
        ("samples_0.npz --generated samples_1.npz", {name: [name] for name in BOTH}),
        ("runs/a runs/b runs/notes.txt", {"a": ["0.png"], "b": ["0.png"]}),
        ("results/a results/b", {"a": ["0.png"], "b": ["0.png"]}),
        ("runs/a other.npz", {"a": ["0.png"], "other.npz": ["other.npz"]}),
        ("out/cat.png out/dog.png out/settings.json", {"out": ["cat.png", "dog.png"]}),
        ("out/owl.jpg", {"owl": ["owl.jpg"]}),
        ("lr=1", {"lr=1": ["0.png"]}),
        ("m=odd[1].npz .saved/x.npz", {"m": [".saved/x.npz", "odd[1].npz"]}),
    ],
)
def test_files_are_one_model_and_each_folder_is_one(paths, models):
    assert samples_of(configured(f"audit --training train --generated {paths} --cores 1")) == models


@pytest.mark.parametrize("command", ["content", "literature", "preflight", "trial", "estimate"])
def test_every_command_takes_several_files(command):
    assert samples_of(configured(f"{command} --generated=samples_0.npz samples_1.npz --training train")) == {"samples": BOTH}


def test_named_images_keep_their_prompts():
    model = configured("--training train --generated out/*.png")["models"]["out"]
    assert [one.item.caption for one in list_made("out", model)] == ["a cat", ""]


def test_many_files_are_stored_as_a_pattern_that_matches_no_other(monkeypatch):
    monkeypatch.setattr(given_sets, "MAX_STORED_NAMES", 1)
    assert given_sets.real_set("out/*.png").only == ("*.png",)
    assert given_sets.real_set("data/part_1.npz\0data/rest.npz").only == ("part_1.npz", "rest.npz")


def test_real_sides_may_share_a_folder():
    config = configured("--training data/part_1.npz data/part_2.npz --held-out data/rest.npz other.npz --generated out")
    names = [[item.name for item in footage_of(source)] for source in config["corpora"]["training"]["sources"]]
    assert names == [["part_1.npz", "part_2.npz"], ["data/rest.npz", "other.npz"]]


def test_named_samples_are_left_out_of_the_training_folder():
    added, _ = settle(configured("--training data --generated data/part_*"))
    assert added["training/training"]["exclude"] == ["/part_1.npz", "/part_2.npz"]


def test_a_rerun_takes_new_files_and_refuses_other_ones():
    line = "--training train --generated samples_*.npz"
    assert configured(line) == configured(line)
    Path("other.npz").rename("samples_2.npz")
    assert samples_of(configured(line)) == {"samples": [*BOTH, "samples_2.npz"]}
    Path("results/samples/work/data/corpus-training/0.clips.parquet").mkdir(parents=True)
    with pytest.raises(VidmemError, match="a new name for other files"):
        configured("--training train --generated samples=odd[1].npz .saved/x.npz")


def test_a_corrected_command_replaces_one_that_left_no_results():
    configured("--training train --generated samples_*.npz")
    assert samples_of(configured("--training train --generated samples=other.npz")) == {"samples": ["other.npz"]}


def test_a_named_file_that_is_gone_counts_as_missing():
    model = configured("--training train --generated samples_*.npz")["models"]["samples"]
    Path("samples_1.npz").unlink()
    assert [(one.file, one.item.status) for one in list_made("samples", model) if one.item.problem] == [(BOTH[1], "missing")]


@pytest.mark.parametrize("paths", ["out", "results/a", "samples_0.npz samples_1.npz"])
@pytest.mark.parametrize("word", ["tables", "all", "show_corpus", "results/out/report.html", "extra.yaml"])
def test_a_target_or_a_configuration_after_the_paths_stays_one(paths, word):
    given = parse(f"audit --training train --generated {paths} {word}".split())
    assert (len(given.generated), given.rest) == (1, [word])


def test_a_command_or_a_target_may_follow_the_paths():
    assert parse("--training train --generated runs/a runs/b literature".split()).command == "literature"
    assert snakemake_call("audit --training train --generated out tables -c 1".split())[-4:] == ["-c", "1", "--", "tables"]


@pytest.mark.parametrize(
    ("line", "words"),
    [
        ("--training train --generated none_*.npz", "matches no file"),
        ("--training train --generated runs/a runs/c", "runs.c, which does not exist"),
        ("--training a.csv b.csv --generated out", "a list alone"),
        ("--training data.h5 --generated out", "(?s)format is not read.*Hint"),
        ("--training train --generated scan.nii.gz", "(?s)format is not read.*Hint"),
        ("duplicates data.h5", "(?s)format is not read.*Hint"),
        ("duplicates lsun", "data.mdb is not read.*lmdb"),
        ("duplicates samples_0.npz samples_1.npz", "one folder"),
    ],
)
def test_a_refusal_names_the_cause(line, words):
    with pytest.raises(VidmemError, match=words):
        snakemake_call(line.split())


def test_only_a_folder_is_followed():
    with pytest.raises(VidmemError, match="name its folder"):
        check_follow(parse("audit --follow --training train --generated samples_*.npz".split()))
