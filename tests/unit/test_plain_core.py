"""The core has one statement a line: the steps, the verifier with its alignment, and the decision."""

import ast
import re

import pytest

CORE = ("_audit/pipeline", "_audit/verify", "_audit/align", "_audit/decide")
FORMATTER_OFF = re.compile(r"#\s*fmt:\s*(skip|off)")


def assigns_several_values(node: ast.AST) -> bool:
    """Whether a node is like `a, b = x, y` or `a = b = x`. Unpacking one value, as in `a, b = pair`, is plain."""
    if not isinstance(node, ast.Assign):
        return False
    if len(node.targets) > 1:
        return True
    return isinstance(node.targets[0], ast.Tuple | ast.List) and isinstance(node.value, ast.Tuple | ast.List)


def packed_lines(code: str) -> list[int]:
    """Numbers of the lines that assign several values at once, or that switch the formatter off."""
    assignments = {node.lineno for node in ast.walk(ast.parse(code)) if assigns_several_values(node)}
    unformatted = {number for number, line in enumerate(code.splitlines(), 1) if FORMATTER_OFF.search(line)}
    return sorted(assignments | unformatted)


@pytest.mark.parametrize("package", CORE)
def test_the_core_packs_no_lines(root, package):
    paths = sorted((root / "workflow_scripts/vidmem" / package).rglob("*.py"))
    assert paths
    packed = [f"{path.name}:{number}" for path in paths for number in packed_lines(path.read_text(encoding="utf-8"))]
    assert packed == []


@pytest.mark.parametrize(
    ("code", "expected"),
    [
        ("a, b = 1, 2", [1]),
        ("a = b = 0", [1]),
        ("def f():\n    (a, b), c = g(), 0", [2]),
        ("a = [1,\n  2]  # fmt: skip", [2]),
        ("# fmt: off\na = 1", [1]),
        ("a, b = f()", []),
        ("size = 1, 2", []),
    ],
)
def test_packed_lines_are_found(code, expected):
    assert packed_lines(code) == expected
