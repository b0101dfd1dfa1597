"""Files of sample prompts as kohya's scripts and musubi-tuner read them. Standard library only."""

from __future__ import annotations

import re
import tomllib
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from pathlib import Path

from ..._base.lists.delimited import Fits, Rows
from ..._base.lists.list_files import open_list
from ...errors import VidmemError

OPTIONS = frozenset("w h d s l n g f i v ss fs cn ci ei of ct am mk glt rcm ctr".split())
"""Options behind a prompt: size, seed, steps, guidance, negative prompt, frames, inputs, and so on."""
OPTION = re.compile(r"\s--([a-z]+)(?=\s|$)")
COMMENT = re.compile(r"#(#|\s|$)")


def without_options(line: str) -> str:
    """A line without its options. It stays whole if one is no trainer's: a caption may end in those of an image service.

    >>> without_options("a cat --n blurry --w 512 --d 1"), without_options("a cat --ar 16:9 --v 5")
    ('a cat', 'a cat --ar 16:9 --v 5')
    """
    found = list(OPTION.finditer(line))
    return line[: found[0].start()].rstrip() if found and {one[1] for one in found} <= OPTIONS else line


def read_sample_prompts(path: Path, fits: Fits | None = None) -> tuple[list[str], Callable[[Sequence[str]], Rows]]:
    """Open a text or a TOML file of prompts; see open_list. Comments and options are left out.

    In a file without options, a line such as '#sunset at the pier' is a prompt.
    """
    return ["prompt"], lambda _: _of_toml(path) if path.suffix.lower() == ".toml" else _of_text(path)


def _lines(path: Path) -> Iterator[tuple[int, str]]:
    return ((line, str(row["prompt"])) for line, row in open_list(path)[1](["prompt"]))


def _of_text(path: Path) -> Rows:
    of_trainer = any(without_options(text) != text for _, text in _lines(path))
    for line, text in _lines(path):
        start = text.lstrip()
        if not (COMMENT.match(start) or (of_trainer and start[:1] in ("#", ""))):
            yield line, {"prompt": without_options(text)}


def _of_toml(path: Path) -> Rows:
    try:
        section = tomllib.loads(path.read_text(encoding="utf-8-sig"))["prompt"]
        prompts = [(section | subset)["prompt"] for subset in section["subset"]]
    except (ValueError, KeyError, TypeError) as error:
        raise VidmemError("tables [[prompt.subset]] with the key prompt", repr(error)[:200], str(path)) from error
    yield from ((number, {"prompt": prompt}) for number, prompt in enumerate(prompts, 1))


def n_changed(path: Path | str | None, columns: object = None) -> int:
    """Lines of a text of prompts that are comments or have options; 0 for another list, or one that has `columns` stated."""
    if path and not columns and Path(path).suffix.lower() == ".txt":
        with suppress(VidmemError):  # its job says what is wrong with it
            kept = {line: row["prompt"] for line, row in _of_text(Path(path))}
            return sum(kept.get(line) != text for line, text in _lines(Path(path)))
    return 0
