"""`vidmem invert` owns its folder, keeps the options that a repeated command leaves out, and replaces no inversion."""

import json
import sys
from copy import copy
from dataclasses import replace
from pathlib import Path

import pytest

import vidmem
from museum.make import write_photograph
from refusals import refused
from vidmem._base.machine.file_locks import hold_locks
from vidmem._cli.command import main
from vidmem._invmm.method import engine

ROOT = Path("results/one")
QUICK = ("--max-steps", "1", "--steps", "2", "--plan", "batch=1", "--plan", "samples=1", "--seed", "3", "--device", "cpu")


@pytest.fixture
def invert(root, weights, user_cache, tmp_path, monkeypatch, capsys):
    """Runs the command on some items, and gives its exit status and what it said."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr("vidmem._invmm.method.chance.SAMPLES", 1)
    monkeypatch.setattr("vidmem._cli.invert_command._quiet_libraries", lambda: None)  # other tests read their messages
    for name in ("chelsea", "rocket"):
        write_photograph(name, Path(f"{name}.png"), (32, 32))

    def run(item, *words):
        model = ("--model", str(root / "reference_models/unconditional-image"), "--weights", str(weights / "sscd_int8"))
        monkeypatch.setattr(sys, "argv", ["vidmem", "invert", item, *model, "--name", ROOT.name, *words])
        return main(), capsys.readouterr().err

    return run


def forbid_work(monkeypatch):
    monkeypatch.setattr(engine.Inverter, "_advance", lambda _: pytest.fail("it was inverted again"))


def test_forgotten_options_stay_and_another_item_does_not_replace_the_scores(invert, monkeypatch):
    assert invert("chelsea.png", *QUICK)[0] == 0
    first = json.loads((ROOT / "invmm.json").read_text())
    with monkeypatch.context() as context:
        forbid_work(context)
        status, said = invert("chelsea.png")
    assert (status, "max_steps: 1" in said, list(ROOT.glob("earlier-*"))) == (0, True, [])
    assert invert("rocket.png")[0] == 0
    (earlier,) = ROOT.glob("earlier-*/invmm.json")
    assert json.loads(earlier.read_text())["scores"] == first["scores"]


def test_an_inversion_of_another_device_is_resumed_and_one_of_another_default_is_kept(invert, monkeypatch):
    identities = engine.Inverter._identities
    with monkeypatch.context() as context:  # the third is that of a GPU
        context.setattr(engine.Inverter, "_identities", lambda *arguments: identities(*arguments)[2:3])
        assert invert("chelsea.png", *QUICK)[0] == 0
    forbid_work(monkeypatch)
    assert invert("chelsea.png")[0] == 0

    def of_another_plan(inverter, *arguments):
        other = copy(inverter)
        other.plan = replace(inverter.plan, steps=inverter.plan.steps + 1)
        return identities(other, *arguments)

    stored = {path: path.read_bytes() for path in ROOT.glob("work/inversions/*")}
    monkeypatch.setattr(engine.Inverter, "_identities", of_another_plan)
    status, said = invert("chelsea.png")
    assert (status, "another --name" in said, "delete results/one/work/inversions" in said) == (2, True, True)
    assert {path: path.read_bytes() for path in ROOT.glob("work/inversions/*")} == stored


def test_a_locked_run_and_a_folder_of_the_user_are_refused(invert, root):
    with hold_locks({Path(f"{ROOT}.lock"): ""}):
        assert "no other run" in invert("chelsea.png", *QUICK)[1]
    ROOT.mkdir()
    (ROOT / "model.json").write_text("mine")
    assert "results/one/model.json" in invert("chelsea.png", *QUICK)[1]
    refused(lambda: vidmem.invert("chelsea.png", root / "reference_models/unconditional-image", out=ROOT), "another out")
    assert [path.read_text() for path in ROOT.iterdir()] == ["mine"]
