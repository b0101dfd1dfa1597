"""An option that a repeated command leaves out keeps its stored value, and one line says so."""

from pathlib import Path

import numpy as np
import pytest
import yaml
from PIL import Image

from command_calls import snakemake_call
from refusals import refused
from vidmem._base.machine.file_locks import hold_locks

AUDIT = "audit --training train --generated out"
SPLIT = "split train --out data"


@pytest.fixture(autouse=True)
def folders(tmp_path, monkeypatch, stream):
    monkeypatch.chdir(tmp_path)
    for name in ("train/a.png", "train/b.png", "unseen/c.png", "unseen/d.jpg", "out/e.png"):
        Path(name).parent.mkdir(exist_ok=True)
        Image.fromarray(stream.integers(0, 256, (32, 32, 3), np.uint8)).save(name)


def written(words):
    call = snakemake_call(words.split())
    return yaml.safe_load(Path(call[call.index("--configfile") + 1]).read_text())


@pytest.mark.parametrize(
    ("command", "options"),
    [
        (AUDIT, "--content-threshold 0.6 --motion-threshold 0.7"),
        (AUDIT, "--held-out unseen"),
        (AUDIT, "--held-out unseen/c.png --held-out-levels 0,255"),
        (SPLIT, "--held-out 0.3 --seed 4"),
        (SPLIT, "--no-copy --no-scenes"),
    ],
)
def test_options_that_are_left_out_stay(command, options, capsys):
    stated = written(f"{command} {options}")
    assert "still hold" not in capsys.readouterr().err
    for _ in range(2):
        assert written(command) == stated
        assert "still hold" in capsys.readouterr().err
    assert written(f"{command} --name new") | {"run": stated["run"]} != stated


def test_include_takes_back_the_same_pattern_of_a_stored_exclude():
    written(f"{AUDIT} --exclude old --exclude input")
    model = written(f"{AUDIT} --include input")["models"]["out"]
    assert (model["include"], model["exclude"]) == (["input"], ["old"])


def test_a_stated_value_wins_and_a_deleted_one_returns_to_its_default():
    written(f"{AUDIT} --content-threshold 0.6")
    assert written(f"{AUDIT} --content-threshold 0.7")["content"] == {"threshold": 0.7}
    file = Path("results/out/audit.yaml")
    file.write_text(file.read_text().replace("content:\n  threshold: 0.7\n", ""))
    assert written(AUDIT)["content"] == {"threshold": "calibrated"}


def test_a_kept_threshold_does_not_pass_to_another_encoder():
    written(f"{AUDIT} --content-threshold 0.6")
    assert written(f"{AUDIT} --descriptor resnet-160")["content"] == {"threshold": 0.6}
    Path("own.onnx").write_bytes(b"")
    for option in ("--descriptor maker/encoder", "--weights own.onnx"):
        refused(lambda: written(f"{AUDIT} {option}"), "a threshold for the new descriptor", "0.6", "--content-threshold")  # noqa: B023
    assert written(f"{AUDIT} --descriptor maker/encoder --content-threshold 0.9")["content"] == {"threshold": 0.9}


def test_the_options_of_a_split_outlast_a_search_for_duplicates_but_not_another_folder():
    stated = written(f"{SPLIT} --held-out 0.3 --no-copy")
    written("duplicates train")
    assert written(SPLIT) == stated
    assert written("split train --out other")["split"] == {"out": str(Path("other").absolute()), "held_out": 0.1}


def test_a_file_whose_values_stay_keeps_its_comments():
    written(AUDIT)
    file = Path("results/out/audit.yaml")
    file.write_text(text := f"{file.read_text()}seed: 7  # as in the paper\n")
    written(AUDIT)
    assert file.read_text() == text


@pytest.mark.parametrize(("command", "run"), [(AUDIT, "out"), (SPLIT, "train-duplicates")])
def test_beside_a_running_start_only_a_dry_run_with_the_same_settings_passes(command, run):
    stated = written(command)
    with hold_locks({Path(f"results/{run}.lock"): ""}):
        for more in ("", "--exclude a.png", "--exclude a.png -n"):
            refused(lambda more=more: written(f"{command} {more}"), "no other run")
        assert written(f"{command} -n") == stated


@pytest.mark.parametrize("command", [f"{AUDIT} --name mine", "duplicates train --name mine", f"{SPLIT} --name mine"])
def test_no_command_writes_into_a_folder_of_the_user(command):
    Path("results/mine").mkdir(parents=True)
    Path("results/mine/keep.txt").write_text("mine")
    refused(lambda: written(command), "results/mine/keep.txt", "--name NAME")
    assert [path.as_posix() for path in Path("results").rglob("*")] == ["results/mine", "results/mine/keep.txt"]


def test_an_audit_does_not_take_the_run_of_a_search_for_duplicates():
    written("duplicates train --name mine")
    refused(lambda: written(f"{AUDIT} --name mine"), "vidmem duplicates", "--name NAME")
