"""The modules of the library as source text, which the generators read without importing it."""

from __future__ import annotations

import ast
from dataclasses import dataclass
from functools import cached_property

from .pages import LIBRARY


@dataclass(frozen=True)
class Module:
    """The source of a module.

    Attributes:
        name: its path in the library, without the ending, such as '_audit/verify/copies'.
        text: its source.
    """

    name: str
    text: str

    @property
    def folder(self) -> str:
        """The path of its folder in the library; '' for a module of the top level."""
        return self.name.rpartition("/")[0]

    @cached_property
    def tree(self) -> ast.Module:
        """Its syntax tree."""
        return ast.parse(self.text, f"{self.name}.py")

    def written(self, node: ast.expr) -> str:
        """An expression as its author wrote it, on one line. ast.unparse would turn 1e-6 into 1e-06."""
        lines = self._lines[node.lineno - 1 : node.end_lineno]
        lines[-1] = lines[-1][: node.end_col_offset]
        lines[0] = lines[0][node.col_offset :]
        return " ".join(b" ".join(line.partition(b"  #")[0] for line in lines).decode().split())

    @cached_property
    def _lines(self) -> list[bytes]:
        """The tree counts columns in bytes, and ast.get_source_segment splits the whole text at every call."""
        return self.text.encode().splitlines()


def library_modules(folder: str = "") -> dict[str, Module]:
    """The modules below a folder of the library, by their sorted names."""
    paths = {path.relative_to(LIBRARY).with_suffix("").as_posix(): path for path in (LIBRARY / folder).rglob("*.py")}
    return {name: Module(name, paths[name].read_text(encoding="utf-8")) for name in sorted(paths)}
