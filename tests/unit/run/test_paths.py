"""The path of a working file is stated once, in _run/paths.py. A second spelling would stay behind when the file moves."""

import ast
import io
import re
import tokenize
from collections.abc import Iterable, Iterator

import pytest

from vidmem._run import paths

NAMES = [path.name for path in vars(paths).values() if isinstance(path, paths.RunPath)]
IN_WORK = {name.split("/")[1] for name in NAMES if name.startswith("work/")}
ONLY_IN_WORK = IN_WORK - {name.split("/")[0] for name in NAMES}


def one_of(names: Iterable[str]) -> str:
    return "(" + "|".join(map(re.escape, sorted(names))) + ")"


SPELLED = re.compile(
    rf"(?<![\w-])work/{one_of(IN_WORK)}"  # with the folder of all working files
    rf"|(^|\}}/){one_of(name for name in ONLY_IN_WORK if '.' in name)}$"  # a file at its top
    rf"|(^|\}}/){one_of(ONLY_IN_WORK)}/(?!chunk-)\S*(\*|\.\w+)$"  # in one of its folders; data/chunk-* is of LeRobot
)


def literals(source: str) -> Iterator[tuple[int, str]]:
    """The line and the text of each string but docstrings, with {} for a field. Tokens serve for rules, too."""
    formatted: list[str] = []
    for token in tokenize.generate_tokens(io.StringIO(source).readline):
        if token.type == tokenize.FSTRING_START:
            formatted.append("")
        elif token.type == tokenize.FSTRING_END:
            yield token.start[0], formatted.pop()
        elif formatted and (token.type == tokenize.FSTRING_MIDDLE or token.string in ("{", "}")):
            formatted[-1] += token.string
        elif token.type == tokenize.STRING and not token.string.startswith(('"""', 'r"""')):
            yield token.start[0], str(ast.literal_eval(token.string))


def spelled_paths(source: str) -> list[tuple[int, str]]:
    return [(line, text) for line, text in literals(source) if SPELLED.search(text)]


def test_no_literal_spells_the_path_of_a_working_file(root):
    library = root / "workflow_scripts/vidmem"
    files = [root / "Snakefile", *root.glob("rules/**/*.smk"), *root.glob("workflow_scripts/**/*.py")]
    files = [file for file in files if file != library / "_run/paths.py" and library / "_upgrade" not in file.parents]
    found = {file.relative_to(root).as_posix(): spelled_paths(file.read_text(encoding="utf-8")) for file in files}
    assert {file: texts for file, texts in found.items() if texts} == {}


@pytest.mark.parametrize(
    ("source", "is_found"),
    [
        ('root / "work/logs"', True),
        ('root / "thresholds.json"', True),
        ('folder.glob("inversions/*")', True),
        ('rule a:\n    input:\n        f"{root}/scores/{name}.parquet",\n', True),
        ('"""Reads work/logs."""', False),
        ('config["models"]', False),
        ('lookup("train/models/{kind}")', False),
    ],
)
def test_a_spelled_path_is_found(source, is_found):
    assert bool(spelled_paths(source)) == is_found
