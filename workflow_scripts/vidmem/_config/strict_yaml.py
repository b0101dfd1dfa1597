"""YAML and JSON files of users. A key that stands twice is an error: their usual readers drop all values but the last."""

from __future__ import annotations

import json
import math
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import yaml

from .._base.lists.text_encoding import unicode_codec
from .._base.where import InFile
from ..errors import VidmemError
from .schema import SafeLoader

MOST_VALUES = 1_000_000
"""Values that a file may stand for. An alias counts as all that it repeats."""
DEEPEST = 100
"""Lists and mappings inside one another, also through aliases. Some thousand would end the process."""
BLANKS = {"\t": "a tab", "\xa0": "a no-break space"}
PLAIN = ("tag:yaml.org,2002:merge", "tag:yaml.org,2002:value")
"""Tags of the keys `<<` and `=`, which stand for themselves."""


def read_strictly(path: Path | str) -> Any:
    """Content of a YAML file that a user wrote. A JSON file is read as YAML, too.

    A mapping may override what a merge key (`<<`) brings in.

    Raises:
        VidmemError: the file cannot be read; or keys of one mapping are equal, such as `a` and `"a"`, or 1 and 1.0.
    """
    try:
        text = _text_of(Path(path))
        _check_extent(text, path)
        loader = SafeLoader(text)
        node = loader.get_single_node()
        if node is not None and (count := _count(node, {})) > MOST_VALUES:
            raise VidmemError(
                f"at most {MOST_VALUES:,} values", f"{count:,.3g}", str(path), "aliases repeat what they stand for"
            )
        twice = [] if node is None else list(_repeated_keys(loader, node, "", set()))
        content = None if node is None else loader.construct_document(node)
    except VidmemError:
        raise
    except yaml.MarkedYAMLError as error:
        raise _at_its_line(error, path) from error
    except (yaml.YAMLError, ValueError, OSError) as error:
        raise VidmemError("a file in YAML or JSON", " ".join(str(error).split())[:300], str(path)) from error
    if twice:
        hint = "only the last value would count: keep one, or rename the others"
        raise VidmemError("each key once", "; ".join(twice), str(path), hint)
    return content


def _check_extent(text: str, path: Path | str) -> None:
    """Refuse a file of more values or levels than a configuration can have, before anything is made of them."""
    values = 0
    levels: dict[str | None, float] = {}  # of what an anchor names; an alias inside that would go on for ever
    anchors: list[str | None] = []
    deepest = [0.0]  # for the document and each open collection, the deepest level that was reached in it
    for event in yaml.parse(text, Loader=SafeLoader):
        if isinstance(event, yaml.CollectionStartEvent):
            anchors.append(event.anchor)
            levels[event.anchor] = math.inf
            deepest.append(len(anchors))
        elif isinstance(event, yaml.CollectionEndEvent):
            reached, anchor = deepest.pop(), anchors.pop()
            levels[anchor] = reached - len(anchors)
            deepest[-1] = max(deepest[-1], reached)
        elif isinstance(event, yaml.AliasEvent):
            deepest[-1] = max(deepest[-1], len(anchors) + levels.get(event.anchor, 0))
        values += isinstance(event, yaml.ScalarEvent)
        if deepest[-1] > DEEPEST or values > MOST_VALUES:
            got, line = "more levels" if deepest[-1] > DEEPEST else "more values", event.start_mark.line + 1
            raise VidmemError(f"at most {MOST_VALUES:,} values and {DEEPEST} levels", got, InFile(path, f"line {line}"))


def _at_its_line(error: yaml.MarkedYAMLError, path: Path | str) -> VidmemError:
    """What is wrong with a file, with its line. Tabs and no-break spaces are named, because nobody sees them."""
    mark = error.problem_mark or error.context_mark
    if mark and "nesting depth" in str(error.problem):  # newer builds of libyaml notice it before _check_extent does
        return VidmemError(f"at most {DEEPEST} levels", "more levels", InFile(path, f"line {mark.line + 1}"))
    if mark is None:
        return VidmemError("a file in YAML or JSON", " ".join(str(error).split())[:300], str(path))
    lines = Path(path).read_text(encoding="utf-8").splitlines()
    around = [number for number in (mark.line + 1, mark.line) if 0 < number <= len(lines)]
    unseen = [(number, name) for number in around for blank, name in BLANKS.items() if blank in lines[number - 1]]
    line, got = unseen[0] if unseen else (mark.line + 1, f"{error.context or ''} {error.problem or ''}".strip())
    hint = "write plain spaces" if unseen else ""
    return VidmemError("a file in YAML or JSON", got, InFile(path, f"line {line}"), hint)


def _count(node: yaml.Node, known: dict[int, int]) -> int:
    """Values that a node stands for. `known` has those of other nodes by their ids."""
    if isinstance(node, yaml.ScalarNode):
        return 1
    if id(node) not in known:
        inner = (one for entry in node.value for one in (entry if isinstance(entry, tuple) else [entry]))
        known[id(node)] = 1 + sum(_count(one, known) for one in inner)
    return known[id(node)]


def _decoded(path: Path) -> str:
    """Text of a file in UTF-8. No other encoding is guessed, because Snakemake reads the file again, and only as UTF-8."""
    content = path.read_bytes()
    hint = "save the file as UTF-8; Notepad has that under Save as, Encoding"
    if not (codec := unicode_codec(content)).startswith("utf-8"):
        raise VidmemError("text in UTF-8", codec.upper(), str(path), hint)
    try:
        return content.decode("utf-8")
    except UnicodeDecodeError as error:
        line = content.count(b"\n", 0, error.start) + 1
        raise VidmemError(
            "text in UTF-8", "another encoding, such as Windows-1252", InFile(path, f"line {line}"), hint
        ) from error


def _text_of(path: Path) -> str:
    """Text of the file. JSON may be indented with tabs, but not every YAML reader takes them."""
    text = _decoded(path)
    try:
        json.loads(text)
    except ValueError, RecursionError:
        return text
    return text.replace("\t", " ")


def _repeated_keys(loader: SafeLoader, node: yaml.Node, where: str, seen: set[int]) -> Iterator[str]:
    """Keys at any depth that an earlier key of the same mapping equals: path of the key, and the lines of both.

    Args:
        node: what the file holds at the path `where`.
        seen: ids of the nodes that were searched; aliases lead to a node again.
    """
    if id(node) in seen or isinstance(node, yaml.ScalarNode):
        return
    seen.add(id(node))
    lines: dict[Any, int] = {}
    for place, inner in enumerate(node.value):
        path = f"{where}.{place}".lstrip(".")
        if isinstance(node, yaml.MappingNode):
            key, inner = inner
            if isinstance(key, yaml.ScalarNode):  # another kind of key is refused where the content is made
                path = f"{where}.{key.value}".lstrip(".")
                value, line = key.value if key.tag in PLAIN else loader.construct_object(key), key.start_mark.line + 1
                if value in lines:
                    yield f"{path} in lines {lines[value]} and {line}"
                lines.setdefault(value, line)
        yield from _repeated_keys(loader, inner, path, seen)
