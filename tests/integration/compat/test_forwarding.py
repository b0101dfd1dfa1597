"""Former modules behave as modules do, and what they give behaves as it did."""

import os
import pickle
import subprocess
import sys
import typing
from dataclasses import replace
from functools import reduce
from importlib import import_module
from importlib.metadata import EntryPoint
from inspect import signature
from unittest import mock

import pandas as pd
import pytest
from PIL import Image

import vidmem
from vidmem._cli.command import main
from vidmem._compat.forwarding.old_modules import FORMER, MODULES, MOVED
from vidmem._compat.forwarding.renamed import NAMES, PARAMETERS
from vidmem._datasets.reading import Wanted
from vidmem._metrics.cofs import COFS
from vidmem._video import decode


def run_python(root, *words: str) -> str:
    environment = os.environ | {"PYTHONPATH": str(root / "workflow_scripts")}
    ended = subprocess.run([sys.executable, *words], env=environment, capture_output=True, text=True)
    assert ended.returncode == 0, ended.stderr
    return ended.stdout


def unpickled(module: str, name: str, state: dict | list) -> object:
    """Load what pickle wrote of an object: the module and the name of its class, and its attributes."""
    empty = pickle.GLOBAL + f"{module}\n{name}\n".encode() + pickle.EMPTY_TUPLE + pickle.NEWOBJ
    return pickle.loads(empty + pickle.dumps(state, 2).removesuffix(pickle.STOP) + pickle.BUILD + pickle.STOP)


def test_the_tables_lead_to_todays_modules_and_hide_none(root):
    library = root / "workflow_scripts/vidmem"
    today = {".".join(path.relative_to(library).with_suffix("").parts) for path in library.rglob("*.py")}
    assert {*" ".join(MOVED.values()).split()} - today == set()
    assert {*" ".join(MODULES.values()).split()} - FORMER - today == set()
    assert FORMER & {*(name.removesuffix(".__init__") for name in today), *vidmem.__all__} == set()


@pytest.mark.parametrize("former", PARAMETERS)
def test_renamed_parameters_exist(former):
    for name, renames in PARAMETERS[former].items():
        function = reduce(getattr, name.split("."), import_module(f"vidmem.{former}"))
        assert {*renames.values()} <= {*signature(function).parameters}


def test_a_function_takes_its_released_keyword_and_can_be_pickled(tmp_path):
    from vidmem.corpus.decode import Look, read_image

    Image.new("RGBA", (8, 8), (9, 9, 9, 0)).save(tmp_path / "clear.png")
    assert read_image(tmp_path / "clear.png", _look=Look("black")).frames.max() == 0
    assert read_image(tmp_path / "clear.png", _look=Look("white")).frames.min() == 255
    assert pickle.loads(pickle.dumps(read_image)) is read_image


def test_a_class_with_renamed_fields_is_todays_class():
    class Own(vidmem.corpus.reading.Wanted):
        pass

    assert vidmem.corpus.reading.Wanted is Wanted
    wanted = Own(4, (8, 8), 8, "crop", _with_frames=False)
    assert (wanted._with_frames, wanted.with_frames) == (False, False)
    assert replace(wanted, _with_frames=True) == Own(4, (8, 8), 8, "crop")


def test_a_class_with_slots_keeps_its_released_field():
    from vidmem.corpus.item import Item, Place

    item = Item("a", "own", "folder", Place("a.png", ""), _read_as=("frames",))
    assert pickle.loads(pickle.dumps(replace(item, caption="a cat")))._read_as == ("frames",)
    released_fields = Item.__slots__[: Item.__slots__.index("read_as") + 1]
    assert unpickled("vidmem.corpus.item", "Item", [getattr(item, name) for name in released_fields]) == item


def test_a_pickle_of_a_release_loads():
    state = {"frames": 4, "size": (8, 8), "fps": 8, "fit": "crop", "_with_frames": False}
    assert unpickled("vidmem.corpus.reading", "Wanted", state) == Wanted(4, (8, 8), 8, "crop", with_frames=False)


def test_the_word_compensated_still_chooses_cofs():
    from vidmem.features.motion_rule import MotionRule

    assert MotionRule(cosine="compensated").encoder is COFS.encoder
    state = {"k": 3, "cosine": "compensated", "pairing": "max", "filter": MotionRule().filter}
    assert unpickled("vidmem.features.motion_rule", "MotionRule", state).encoder is COFS.encoder


def test_a_class_whose_call_has_changed_can_be_subclassed():
    from vidmem.motion import NaturalMotionFilter

    class Strict(NaturalMotionFilter):
        def __init__(self):
            super().__init__(static=0.5)

    assert vars(Strict()) == vars(NaturalMotionFilter(static=0.5))
    assert isinstance(Strict(), NaturalMotionFilter)
    assert not isinstance(NaturalMotionFilter(), Strict)


@pytest.fixture(params=["Window", "read_image", "FormerWindow"])
def names(request, monkeypatch):
    """A former name and today's: one that has only moved, one with a renamed parameter, and a renamed one."""
    monkeypatch.setitem(NAMES, "corpus.decode", {"FormerWindow": "Window"})
    return request.param, request.param.removeprefix("Former")


def test_nested_mocks_reach_todays_code_and_are_undone(names):
    former, today = names
    original = getattr(decode, today)
    with mock.patch(f"vidmem.corpus.decode.{former}") as outer:
        with mock.patch.object(vidmem.corpus.decode, former) as inner:
            assert getattr(decode, today) is inner
        assert getattr(decode, today) is outer
        assert getattr(vidmem.corpus.decode, former) is outer
    assert getattr(decode, today) is original


def test_monkeypatch_leaves_nothing_behind(names, monkeypatch):
    former, today = names
    original = getattr(decode, today)
    with monkeypatch.context() as patch:
        patch.setattr(f"vidmem.corpus.decode.{former}", "replaced")
        assert getattr(decode, today) == "replaced"
    assert getattr(decode, today) is original
    monkeypatch.setattr(decode, today, "replaced today")
    assert getattr(vidmem.corpus.decode, former) == "replaced today"


def test_annotations_are_found_through_a_former_module():
    """The classes of the model families state a former module as their own."""
    own = type("Own", (), {"__module__": vidmem.corpus.decode.__name__, "__annotations__": {"window": "Window"}})
    assert typing.get_type_hints(own) == {"window": decode.Window}


def test_the_console_script_of_an_earlier_install_finds_the_command():
    assert EntryPoint("vidmem", "vidmem.command:main", "console_scripts").load() is main


def test_a_former_module_runs_as_a_program(root, tmp_path):
    run_python(root, "-m", "vidmem.planning.config_reference", str(root / "rules/schemas/config.schema.yaml"), str(tmp_path))
    assert list(tmp_path.rglob("*.md"))
    assert vidmem.__version__ in run_python(root, "-m", "vidmem.command", "--version")


def test_former_modules_of_the_light_install_need_no_torch(root):
    modules = "vidmem.features.metrics, vidmem.base.devices, vidmem.corpus.reading, vidmem.models.families.records"
    assert run_python(root, "-c", f"import sys, {modules}; print('torch' in sys.modules)") == "False\n"


def test_released_tables_of_prompts_call_a_flag_memorised():
    from vidmem.detection.evaluation import metric_case
    from vidmem.scoring.scores import prompt_verdicts

    clips = pd.DataFrame(
        {"clip_id": ["a", "b"], "prompt_id": ["p", "q"], "target": "", "split": "", "copies": 1, "status": "ok"}
    )
    scores = clips.assign(metric="gsscd", value=[0.9, 0.1], verdict=[True, False], natural="")
    verdicts = prompt_verdicts(clips, scores, "gsscd", "any")
    assert verdicts["memorised"].tolist() == [True, False]
    assert metric_case(verdicts).labels.to_dict() == {"p": True, "q": False}
