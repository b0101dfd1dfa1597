"""List the declared API of the library at a commit, so that a test can hold every later state to them.

    python tests/museum/list_names.py COMMIT

writes names/<commit>.json beside this file: module -> name -> its parameters. They are '(a, b=1)' for a function, a class or a
method (Class.method), 'tuple(a, b)' for a named tuple, and '' for any other name. A default of '...' is no literal.

The declared API is the `__all__` of vidmem and of its public modules. The old code is read, never run.

The files of the releases up to 0.3.0 have every name without an underscore, because those had promised as much. So a file that
is there is never written again.
"""

from __future__ import annotations

import ast
import io
import json
import subprocess
import sys
import tarfile
from collections.abc import Iterator
from pathlib import Path

HERE = Path(__file__).resolve().parent


def read_library(commit: str) -> dict[str, ast.Module]:
    """Syntax trees of the library by the names of its modules, such as vidmem.errors or vidmem.corpus.__init__."""
    command = ["git", "archive", commit, "workflow_scripts/vidmem"]
    archive = subprocess.run(command, cwd=HERE.parents[1], capture_output=True, check=True).stdout
    with tarfile.open(fileobj=io.BytesIO(archive)) as files:
        texts = {file.name: files.extractfile(file).read() for file in files if file.name.endswith(".py")}
    return {name[len("workflow_scripts/") : -len(".py")].replace("/", "."): ast.parse(text) for name, text in texts.items()}


class Library:
    """Names in the syntax trees of a library."""

    def __init__(self, trees: dict[str, ast.Module]):
        self.places = {module: dict(places(module, tree)) for module, tree in trees.items()}

    def names(self) -> dict[str, dict[str, str]]:
        """Public module -> name in its `__all__` -> its parameters. A leading underscore makes a package private."""
        found = {}
        for module, defined in sorted(self.places.items()):
            public = module.removesuffix(".__init__")
            if "._" not in public and "__all__" in defined:
                found[public] = {}
                for name in ast.literal_eval(defined["__all__"]):
                    found[public].update(self.described(name, *self.find(module, name)))
        return found

    def described(self, name: str, module: str, node: ast.AST | None) -> Iterator[tuple[str, str]]:
        if isinstance(node, ast.FunctionDef):
            yield name, f"({', '.join(self.parameters(module, node.args))})"
        elif isinstance(node, ast.ClassDef):
            yield name, self.construction(module, node)
            yield from ((f"{name}.{part}", text) for part, text in self.members(module, node))
        else:
            yield name, ""

    def members(self, module: str, node: ast.ClassDef) -> Iterator[tuple[str, str]]:
        """Public methods and properties of a class, and what calls its objects."""
        for part in node.body:
            if isinstance(part, ast.FunctionDef) and (part.name == "__call__" or not part.name.startswith("_")):
                kinds = {ast.unparse(one) for one in part.decorator_list}
                taken = self.parameters(module, part.args)["classmethod" in kinds :]
                yield part.name, "" if kinds & {"property", "cached_property"} else f"({', '.join(taken)})"

    def construction(self, module: str, node: ast.ClassDef) -> str:
        """Parameters of a class: those of its __init__, its fields, or those of its base in the library; '' if it has none."""
        for part in node.body:
            if isinstance(part, ast.FunctionDef) and part.name == "__init__":
                return f"({', '.join(self.parameters(module, part.args)[1:])})"
        named = "NamedTuple" in map(ast.unparse, node.bases)
        if named or any("dataclass" in ast.unparse(one) for one in node.decorator_list):
            return f"{'tuple' if named else ''}({', '.join(self.fields(module, node))})"
        return next((self.construction(*base) for base in self.bases(module, node)), "")

    def fields(self, module: str, node: ast.ClassDef) -> list[str]:
        inherited = [field for base in self.bases(module, node) for field in self.fields(*base)]
        own = [part for part in node.body if isinstance(part, ast.AnnAssign)]
        return inherited + [f"{ast.unparse(part.target)}{self.default(module, part.value)}" for part in own]

    def bases(self, module: str, node: ast.ClassDef) -> Iterator[tuple[str, ast.ClassDef]]:
        found = [self.find(module, ast.unparse(base)) for base in node.bases]
        return ((place, base) for place, base in found if isinstance(base, ast.ClassDef))

    def parameters(self, module: str, args: ast.arguments) -> list[str]:
        plain = [*args.posonlyargs, *args.args]
        defaults = [None] * (len(plain) - len(args.defaults)) + args.defaults
        told = [one.arg + self.default(module, value) for one, value in zip(plain, defaults)]
        told += [f"*{args.vararg.arg}"] if args.vararg else ["*"] if args.kwonlyargs else []
        told += [one.arg + self.default(module, value) for one, value in zip(args.kwonlyargs, args.kw_defaults)]
        return told + ([f"**{args.kwarg.arg}"] if args.kwarg else [])

    def default(self, module: str, node: ast.expr | None) -> str:
        """'=' and the value of a literal or a constant, or '=...'; '' without a default."""
        while isinstance(node, ast.Name):
            module, node = self.find(module, node.id)
            if node is None:  # a builtin, or a name of another package
                return "=..."
        if isinstance(node, ast.Call) and ast.unparse(node.func) == "field":  # of a dataclass
            return "=..." if any("default" in str(one.arg) for one in node.keywords) else ""
        try:
            return "" if node is None else f"={ast.literal_eval(node)!r}"
        except ValueError:
            return "=..."

    def find(self, module: str, name: str) -> tuple[str, ast.AST | None]:
        """The module that defines a name, and the definition or the value of a constant there."""
        node = self.places.get(module, {}).get(name)
        if isinstance(node, str):
            return self.find(*node.rsplit(".", 1))
        return module, node


def places(module: str, tree: ast.Module | ast.If) -> Iterator[tuple[str, ast.AST | str]]:
    """Names of a module, each with its definition, the value of a constant, or the full name of what is imported."""
    for node in tree.body:
        if isinstance(node, ast.If) and ast.unparse(node.test) == "TYPE_CHECKING":  # names that are imported on first use
            yield from places(module, node)
        elif isinstance(node, ast.FunctionDef | ast.ClassDef):
            yield node.name, node
        elif isinstance(node, ast.ImportFrom) and node.level:
            base = ".".join([*module.split(".")[: -node.level], *filter(None, [node.module])])
            yield from ((alias.asname or alias.name, f"{base}.{alias.name}") for alias in node.names)
        elif isinstance(node, ast.Assign | ast.AnnAssign):
            for target in node.targets if isinstance(node, ast.Assign) else [node.target]:
                names, values = getattr(target, "elts", [target]), getattr(node.value, "elts", [])
                values = values if isinstance(target, ast.Tuple) and len(values) == len(names) else [node.value] * len(names)
                yield from ((name.id, value) for name, value in zip(names, values) if isinstance(name, ast.Name))


if __name__ == "__main__":
    commit = sys.argv[1]
    file = HERE / f"names/{commit}.json"
    if file.exists():
        sys.exit(f"{file} is already recorded, and what a release has promised does not change.")
    rows = [f"{json.dumps(module)}: {json.dumps(names)}" for module, names in Library(read_library(commit)).names().items()]
    file.write_text("{\n" + ",\n".join(rows) + "\n}\n", encoding="utf-8")
