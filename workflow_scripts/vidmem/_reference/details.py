"""The pages of docs/reference/details/, which show the special cases and the constants of the library, by topic.

They come from the source text, so no module is imported. A constant is shown if it is public, numeric, and has a docstring.
"""

from __future__ import annotations

import ast
import re
import textwrap
from collections.abc import Iterator, Mapping, Sequence
from itertools import groupby
from typing import NamedTuple

from .constants import constants_of
from .pages import code, page, prose, summary, table
from .source import Module, library_modules

FOLDER = "docs/reference/details"
SOURCE = "the docstrings in `workflow_scripts/vidmem`"
HEADING = re.compile(r"^ *Special cases:", re.MULTILINE)
SECTION = re.compile(r"^Special cases:\n((?: +\S.*\n?|\n)+)", re.MULTILINE)
"""A section of special cases in a docstring, with its indented lines."""


class Topic(NamedTuple):
    """A page of details.

    Attributes:
        title: what the page is about.
        packages: the packages and modules that it shows, in this order. A module belongs to the longest name that fits.
    """

    title: str
    packages: tuple[str, ...]


TOPICS = {
    "inputs": Topic("Listing and reading the inputs", ("_listing", "_datasets", "_video", "_base/lists")),
    "search": Topic("Features and search", ("_audit/extract", "_audit/search", "_audit/pipeline", "_audit")),
    "verification": Topic("Verification", ("_audit/verify", "_audit/align")),
    "decision": Topic(
        "Thresholds, sources and the answer",
        (
            "_audit/calibrate",
            "_audit/decide",
            "_audit/sources",
            "_audit/footage",
            "_audit/keeping",
            "_audit/report",
            "_records",
        ),
    ),
    "papers": Topic("The papers' methods, and the metrics", ("_video_paper", "_invmm", "_metrics", "metrics")),
    "models": Topic("Models and weights", ("_models", "_weights")),
    "tools": Topic("Tools and Python calls", ("_tools", "_api", "extend", "__init__")),
    "running": Topic("Running an audit", ("_run", "_workflow", "_base", "_cli", "_config", "_compat", "errors", "__main__")),
}
"""The name of each page -> its topic."""
INTRODUCTION = """
These pages are for looking something up, such as why a file was left out, or from which value a limit applies.
They show each module's special cases and numeric constants. Search them for a word of the message or the format in question.

The constants are not settings, and may change in any release. The [configuration](../configuration.md) has what you can set.
"""


def package_of(module: str) -> str:
    """The entry of TOPICS that a module belongs to.

    Raises:
        ValueError: no topic has the module.
    """
    fitting = [name for topic in TOPICS.values() for name in topic.packages if f"{module}/".startswith(f"{name}/")]
    if not fitting:
        raise ValueError(f"Expected a topic for the module {module}. Add its package to TOPICS in _reference/details.py.")
    return max(fitting, key=len)


def special_cases(module: Module) -> list[str]:
    """The special cases of a module, and then those of its classes and functions, as blocks of Markdown.

    Raises:
        ValueError: a section would not be shown, because of its form or its place.
    """
    if not (n_headings := len(HEADING.findall(module.text))):
        return []
    blocks = [f"Special cases:\n\n{cases}" for cases in _sections(module.tree)]
    for name, definition in _definitions(module.tree.body):
        introduction = f"{code(name)}: {summary(definition)} Special cases:"
        blocks += [f"{introduction}\n\n{cases}" for cases in _sections(definition)]
    if len(blocks) != n_headings:
        raise ValueError(
            f"Expected each 'Special cases:' of {module.name}.py on its own line in the docstring of a module, class or "
            f"function, with indented bullets below it. Only {len(blocks)} of {n_headings} are."
        )
    return blocks


Definition = ast.ClassDef | ast.FunctionDef | ast.AsyncFunctionDef


def _definitions(body: Sequence[ast.stmt], prefix: str = "") -> Iterator[tuple[str, Definition]]:
    """Yield each class, function and method with its dotted name."""
    for node in body:
        if isinstance(node, Definition):
            yield prefix + node.name, node
            yield from _definitions(node.body, f"{prefix}{node.name}.")


def _sections(node: ast.Module | Definition) -> list[str]:
    return [prose(textwrap.dedent(lines).strip()) for lines in SECTION.findall(ast.get_docstring(node) or "")]


def _module_blocks(module: Module, modules: Mapping[str, Module]) -> list[str]:
    """The special cases and the table of constants of a module; none if it has neither."""
    rows = [(code(name), code(value), prose(meaning)) for name, value, meaning in constants_of(module, modules)]
    return [*special_cases(module), *([table(("constant", "value", "meaning"), rows)] if rows else [])]


def _topic_blocks(topic: Topic, modules: Mapping[str, Module]) -> Iterator[str]:
    """Yield a section for each folder, and in it one for each module that has something to show."""
    chosen = [module for module in modules.values() if package_of(module.name) in topic.packages]
    chosen.sort(key=lambda module: (topic.packages.index(package_of(module.name)), module.folder, module.name))
    shown = [(module, blocks) for module in chosen if (blocks := _module_blocks(module, modules))]
    for folder, members in groupby(shown, key=lambda member: member[0].folder):
        yield f"## {code(f'{folder}/' if folder else 'vidmem/')}"
        yield summary(modules[f"{folder}/__init__".lstrip("/")].tree)
        for module, blocks in members:
            yield f"### {code(module.name.rpartition('/')[2] + '.py')}"
            yield "" if module.name.endswith("__init__") else summary(module.tree)
            yield from blocks


def _index() -> str:
    rows = [(f"[{topic.title}]({name}.md)", ", ".join(map(code, topic.packages))) for name, topic in TOPICS.items()]
    toctree = "\n".join(["```{toctree}", ":hidden:", "", *TOPICS, "```"])
    return page("Special cases and constants", SOURCE, INTRODUCTION, table(("topic", "code"), rows), toctree)


def generated_files() -> Iterator[tuple[str, str]]:
    """Yield the path in the repository and the text of the index, and of each topic's page."""
    modules = {name: module for name, module in library_modules().items() if not name.startswith("_reference/")}
    yield f"{FOLDER}/index.md", _index()
    for name, topic in TOPICS.items():
        lead = "This page has [special cases and constants](index.md) for looking up, by folder and module of the library."
        yield f"{FOLDER}/{name}.md", page(f"{topic.title}: details", SOURCE, lead, *_topic_blocks(topic, modules))
