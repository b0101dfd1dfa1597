"""Every public name of a release is still there under its path of that time, and takes the calls that it took.

For the next release, run `python tests/museum/list_names.py COMMIT`.
"""

import ast
import json
from functools import cache, reduce
from importlib import import_module
from inspect import Parameter, Signature, signature
from pathlib import Path

import pytest

from museum.list_names import Library
from vidmem._compat.forwarding.old_calls import CALLS, CHANGED, UNKEPT, VALUES
from vidmem._compat.forwarding.old_modules import MODULES, MOVED

RELEASES = {path.stem: json.loads(path.read_text()) for path in sorted((Path(__file__).parent / "names").glob("*.json"))}
COLLECTED = (Parameter.VAR_POSITIONAL, Parameter.VAR_KEYWORD)


def read_signature(text: str) -> Signature:
    """The parameters that list_names.py wrote: '(a, b=1)'. A default that is no literal is Ellipsis."""
    args = ast.parse(f"lambda {text[1:-1]}: 0", mode="eval").body.args
    defaults = [None] * (len(args.args) - len(args.defaults)) + args.defaults
    told = [(one, Parameter.POSITIONAL_OR_KEYWORD, default) for one, default in zip(args.args, defaults)]
    told += [(args.vararg, Parameter.VAR_POSITIONAL, None)] if args.vararg else []
    told += [(one, Parameter.KEYWORD_ONLY, default) for one, default in zip(args.kwonlyargs, args.kw_defaults)]
    told += [(args.kwarg, Parameter.VAR_KEYWORD, None)] if args.kwarg else []
    values = (Parameter.empty if default is None else ast.literal_eval(default) for _, _, default in told)
    return Signature([Parameter(one.arg, kind, default=value) for (one, kind, _), value in zip(told, values)])


def difference(text: str, today: object) -> str:
    """What an old call meets today; '' if it means the same.

    Args:
        text: the parameters of that time; for a named tuple 'tuple' stands before them.
    """
    then, now = read_signature(text.removeprefix("tuple")), signature(today)
    renames = getattr(today.__init__ if isinstance(today, type) else today, "old_keywords", {})
    then = Signature([one.replace(name=renames.get(name, name)) for name, one in then.parameters.items()])
    own = {name: one for name, one in then.parameters.items() if one.kind not in COLLECTED}
    placed = [name for name, one in own.items() if one.kind == Parameter.POSITIONAL_OR_KEYWORD]
    try:
        by_place = now.bind(*placed, **{name: name for name in own if name not in placed}).arguments
        by_name = now.bind(**{name: name for name in own}).arguments
        now.bind(**{name: name for name, one in own.items() if one.default is Parameter.empty})
    except TypeError as error:
        return str(error)
    if by_place != by_name and not any(one.kind in COLLECTED for one in now.parameters.values()):
        return f"another order: {now}"
    if text.startswith("tuple") and getattr(today, "_fields", (*own,)) != (*own,):
        return f"unpacks to {today._fields}"
    stated = {name: one.default for name, one in own.items() if one.default not in (Parameter.empty, ...)}
    return ", ".join(f"another default of {name}" for name, value in stated.items()
                     if name in now.parameters and now.parameters[name].default != value)  # fmt: skip


@cache
def faults(release: str) -> dict[str, str]:
    """Old names that are gone, or that take other calls: name -> what differs."""
    found, names = {}, RELEASES[release]
    for module, name, text in ((module, name, text) for module, known in names.items() for name, text in known.items()):
        try:
            today = reduce(getattr, name.split("."), import_module(module))
            found[f"{module}.{name}"] = difference(text, today) if text else ""
        except AttributeError as error:
            found[f"{module}.{name}"] = str(error)
    return {name: fault for name, fault in found.items() if fault}


UNKEPT_NAMES = {f"vidmem.{name}" for names in UNKEPT.values() for name in names}
FOUND = {
    "vidmem.split",
    "vidmem.detection.detectors.load_detector",
    *(f"vidmem.{module}.{name}" for module in ("lists", "base.list_files") for name in ("read_header", "read_list")),
}
"""Calls whose default now follows from the files. A stored file or split keeps the former one."""
NAMESAKES = {
    ("region_sentence", "old_summary"),
    ("COLUMNS", "calibration"),
    ("COLUMNS", "listing"),
    ("COLUMNS", "validation"),
    ("FILE", "old_rates"),
    ("load_rates", "old_rates"),
    ("rates_by_class", "old_rates"),
    ("Row", "published_layouts"),
    ("WORDS", "validation"),
    ("copies_found", "table_summaries"),
    ("percent", "table_files"),
}
"""Names that several modules behind a former one have with different values, each with the module whose value is right."""


@pytest.mark.parametrize("release", RELEASES)
def test_names_and_calls_of_a_release_are_valid(release):
    assert {name: fault for name, fault in faults(release).items() if name not in UNKEPT_NAMES | FOUND} == {}


def test_no_name_that_is_kept_is_in_the_list_of_the_others():
    assert UNKEPT_NAMES <= {name for release in RELEASES for name in faults(release)}


def test_the_tables_of_the_past_name_what_was_there():
    """An entry that no release had is a slip of the pen."""
    known = {f"{module}.{name}" for names in RELEASES.values() for module, own in names.items() for name in own}
    assert {f"vidmem.{module}" for module in MODULES} <= known | {module for names in RELEASES.values() for module in names}
    assert {f"vidmem.{name}" for name in (*CALLS, *VALUES)} <= known


def holders(former: str, name: str) -> list:
    """Today's modules behind a former one that have a name, in the order in which they are searched."""
    homes = [import_module(f"vidmem.{home}") for home in MOVED.get(former, "").split()]
    further = [home for other in MODULES.get(former, "").split() for home in holders(other, name)]
    return [home for home in homes if hasattr(home, name)] + further


def test_no_released_name_is_hidden_by_a_namesake():
    """A new name or import in one of today's modules could hide the value that a later one holds."""
    ambiguous = set()
    for module, name in {(module, name) for names in RELEASES.values() for module, own in names.items() for name in own}:
        former = module.removeprefix("vidmem.")
        found = holders(former, name)
        if name not in CHANGED.get(former, ()) and len({id(getattr(home, name)) for home in found}) > 1:
            ambiguous.add((name, Path(found[0].__file__).stem))
    assert ambiguous - NAMESAKES == set()


def test_only_the_declared_api_of_a_new_release_is_recorded():
    sources = {
        "vidmem.__init__": "if TYPE_CHECKING:\n    from ._a.b import scan\n__all__ = ['scan']\ndef helper(): ...",
        "vidmem.errors": "__all__ = ['Error']\nOTHER = 1\nclass Error:\n    def hint(self): ...",
        "vidmem._a.b": "__all__ = ['scan']\nFPS = 8\ndef scan(folder, fps=FPS): ...",
    }
    assert Library({module: ast.parse(text) for module, text in sources.items()}).names() == {
        "vidmem": {"scan": "(folder, fps=8)"},
        "vidmem.errors": {"Error": "", "Error.hint": "(self)"},
    }


@pytest.mark.parametrize(
    ("text", "today", "fault"),
    [
        ("(a, b=1)", lambda a, b=1, c=2: 0, ""),
        ("(a, b=1)", lambda a, *, b=1: 0, "too many positional arguments"),
        ("(a, b=1)", lambda a, b=2: 0, "another default of b"),
        ("(a, b=1)", lambda b=1, a=0: 0, "another order: (b=1, a=0)"),
        ("(a, b=1)", lambda a, c=1: 0, "got an unexpected keyword argument 'b'"),
        ("(a)", lambda a, b: 0, "missing a required argument: 'b'"),
        ("(a, **more)", lambda a, **others: 0, ""),
    ],
)
def test_what_an_old_call_meets_is_found(text, today, fault):
    assert difference(text, today) == fault
