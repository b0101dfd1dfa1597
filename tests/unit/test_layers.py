"""The library's packages are layered: each imports only from lower layers, and no module comes back to itself.

Imports inside functions count, too: they would only hide a dependency.
"""

import ast
import re
import subprocess
import sys
from functools import cache
from pathlib import Path

import pytest

from syntax import nodes_of
from vidmem._base.code_digest import imported_modules

LAYERS = (
    ("_run/paths",),
    ("errors", "_records"),
    ("_upgrade/caches", "_upgrade/layout"),
    ("_base",),
    ("_upgrade",),
    ("_config",),
    ("_run",),
    ("_weights", "_inputs", "_inputs/video"),
    ("_video_paper/method",),
    ("_inputs/datasets", "_metrics"),
    ("_inputs/listing",),
    ("_models",),
    ("_audit/align",),
    ("_audit/extract",),
    ("_audit/search",),
    ("_audit/verify",),
    ("_audit/footage",),
    ("_audit/sources", "_invmm"),
    ("_audit/calibrate",),
    ("_audit/decide",),
    ("_audit/keeping",),
    ("_audit/pipeline",),
    ("_audit/stages", "_models/stages"),
    ("_audit", "_video_paper/detection"),
    ("_report",),
    ("_video_paper", "_invmm/exhibits", "_upgrade/matches"),
    ("_tools",),
    ("_inputs/setup",),
    ("_api",),
    ("_tools/follow", "_tools/watch", "_invmm/call"),
    ("_workflow",),
    ("_cli", "extend", "metrics"),
    ("__init__", "__main__"),
)
"""Packages from the bottom up. Those of one layer do not import each other. A module belongs to the longest name that fits."""
PACKAGES = [package for layer in LAYERS for package in layer]


def modules_of(library: Path) -> dict[str, Path]:
    return {path.relative_to(library).with_suffix("").as_posix(): path for path in library.rglob("*.py")}


@cache
def arrows_of(library: Path) -> set[tuple[str, str]]:
    """Pairs of a module and a module that it imports, anywhere in it."""
    modules, found = modules_of(library), set()
    for module, path in modules.items():
        for node in nodes_of(path):
            if isinstance(node, ast.ImportFrom) and node.level:
                base = path.parent.joinpath(*[".."] * (node.level - 1), *(node.module or "").split(".")).resolve()
                for place in (base, *(base / alias.name for alias in node.names)):
                    name = place.relative_to(library.resolve()).as_posix()
                    found |= {(module, name)} if name in modules else set()
    return found


def package_of(module: str) -> str:
    fitting = [name for name in PACKAGES if f"{module}/".startswith(f"{name}/")]
    return max(fitting, key=len, default=module)


def upward(arrows: set[tuple[str, str]]) -> list[tuple[str, str]]:
    """Imports of a package on the same layer or above."""
    layer = {package: number for number, packages in enumerate(LAYERS) for package in packages}
    return sorted(
        (one, other)
        for one, other in arrows
        if package_of(one) != package_of(other) and layer[package_of(other)] >= layer[package_of(one)]
    )


def circles(arrows: set[tuple[str, str]]) -> set[str]:
    """Modules that import themselves in the end: those that are left when modules without imports are taken away."""
    left = set(arrows)
    while True:
        importing = {one for one, _ in left}
        kept = {(one, other) for one, other in left if other in importing}
        if kept == left:
            return importing
        left = kept


def test_every_module_lies_in_a_package(root):
    modules = modules_of(root / "workflow_scripts/vidmem")
    assert {module for module in modules if package_of(module) not in PACKAGES} == set()


def test_imports_run_downwards(root):
    assert upward(arrows_of(root / "workflow_scripts/vidmem")) == []


def test_no_module_imports_itself_in_the_end(root):
    assert circles(arrows_of(root / "workflow_scripts/vidmem")) == set()


def test_no_two_folders_import_each_other(root):
    pairs = {(Path(one).parent, Path(other).parent) for one, other in arrows_of(root / "workflow_scripts/vidmem")}
    between = {(str(one), str(other)) for one, other in pairs if one != other and one.parts[:1] == other.parts[:1]}
    assert circles(between) == set()


def test_contributors_are_shown_every_package(root):
    table = (root / "CONTRIBUTING.md").read_text().partition("### The packages")[2].partition("###")[0]
    shown = {name for cell in re.findall(r"^\|[^|]*\| (`.*?) \|", table, re.MULTILINE) for name in re.findall(r"`(\w+)`", cell)}
    assert shown == {package.partition("/")[0] for layer in LAYERS[:-1] for package in layer}


def test_the_audit_and_the_papers_import_no_tool(root):
    """Not by way of another package either."""
    library = root / "workflow_scripts/vidmem"
    modules = [name for name in modules_of(library) if name.startswith(("_audit", "_report", "_video_paper", "_invmm/method"))]
    assert [name for name in imported_modules(library, modules) if name.startswith("_tools")] == []


def test_only_the_command_imports_the_workflow(root):
    arrows = arrows_of(root / "workflow_scripts/vidmem")
    assert {one.partition("/")[0] for one, other in arrows if other.startswith("_workflow")} == {"_workflow", "_cli"}


def test_only_the_command_makes_a_namespace_of_options(root):
    """Other code that imitates a command line breaks unnoticed when an option is added. It passes typed arguments."""
    makers = {
        path.parent.name
        for path in (root / "workflow_scripts").rglob("*.py")
        for node in nodes_of(path)
        if isinstance(node, ast.Call) and getattr(node.func, "attr", getattr(node.func, "id", "")) == "Namespace"
    }
    assert makers <= {"_cli"}


def test_the_library_imports_itself_by_relative_names(root):
    """Else an installed copy would answer for a module of the checkout, and the tests above would not see the arrow."""
    for path in modules_of(root / "workflow_scripts/vidmem").values():
        for node in nodes_of(path):
            names = [node.module] if isinstance(node, ast.ImportFrom) and not node.level else []
            names += [alias.name for alias in node.names] if isinstance(node, ast.Import) else []
            assert not [name for name in names if name.partition(".")[0] == "vidmem"], path


def test_folders_export_nothing(root):
    """A digest follows modules: what a folder hands on, it would not find."""
    empty = [path for path in (root / "workflow_scripts/vidmem").rglob("__init__.py") if path.parent.name != "vidmem"]
    assert {path.parent for path in empty} == {path.parent for path in (root / "workflow_scripts/vidmem").glob("*/**/*.py")}
    assert [path for path in empty if len(ast.parse(path.read_text()).body) > 1] == []


@pytest.mark.parametrize(
    ("files", "up", "round_about"),
    [
        ({"_base/a.py": "from .._audit.search import b\n", "_audit/search/b.py": ""}, [("_base/a", "_audit/search/b")], set()),
        (
            {"_inputs/datasets/a.py": "def f():\n    from ..._models.b import c\n", "_models/b.py": ""},
            [("_inputs/datasets/a", "_models/b")],
            set(),
        ),
        ({"_base/a.py": "from .b import c\n", "_base/b.py": "def f():\n    from . import a\n"}, [], {"_base/a", "_base/b"}),
        ({"_base/a.py": "from ..errors import c\n", "errors.py": ""}, [], set()),
    ],
    ids=["an upward arrow", "a lazy arrow to the next package", "a lazy circle", "a downward arrow"],
)
def test_what_is_wrong_is_found(tmp_path, files, up, round_about):
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    arrows = arrows_of(tmp_path)
    assert (upward(arrows), circles(arrows)) == (up, round_about)


def test_only_families_listings_and_exhibits_are_imported_by_name(root):
    """An import by name is no arrow that is seen above."""
    library = root / "workflow_scripts/vidmem"
    named = {name for name, path in modules_of(library).items() if "import_module" in path.read_text(encoding="utf-8")}
    assert named == {
        "_base/lazy_names",
        "_inputs/datasets/listing_calls",
        "_models/families/records",
        "_models/pipeline_classes",
        "_report/stages/exhibits",
        "_upgrade/models",
    }


RELEASE = re.compile(
    r"(?<![=\d.])0\.[1-9]\.0\b(?!\.)|\b(?:vidmem|release|version) 0\.\d"
    r"|\b(?:earlier|older|former|first) releases?\b|\bReleases\b"
    r"|\b(?:c2f3d33|653d54d|b8fa1d5|17c07a6|22ea0ed|4ce4cb46|7ca08d91|fb8af33a|6e8024d6|c2e243a0|a71a3c05)"
)
"""The version or the commit of a release, or words on what releases did. A pin such as `==0.1.0` is another package's."""


def test_only_the_package_of_upgrades_names_a_release(root):
    files = [root / "Snakefile", root / "config.yaml"]
    for folder in ("workflow_scripts", "rules", "profiles", "configs"):
        files += [path for path in (root / folder).rglob("*") if path.suffix in (".py", ".smk", ".yaml", ".js", ".j2")]
    naming = {path.relative_to(root).as_posix() for path in files if RELEASE.search(path.read_text(encoding="utf-8"))}
    assert {name.rpartition("/")[0] for name in naming} == {"workflow_scripts/vidmem/_upgrade"}, naming


def test_what_benchmarks_take_from_the_library_is_there(root):
    """Benchmarks run by hand: a name that is gone would be noticed when somebody needs the number."""
    library, missing = root / "workflow_scripts/vidmem", []
    for path in (root / "benchmarks").glob("*.py"):
        for node in nodes_of(path):
            if isinstance(node, ast.ImportFrom) and (node.module or "").startswith("vidmem."):
                place = library.joinpath(*node.module.split(".")[1:])
                missing += [f"{path.name}: {node.module}.{one.name}" for one in node.names if not has(place, one.name)]
    assert missing == []


def has(place: Path, name: str) -> bool:
    """Whether a module defines or imports a name, or a folder has a module of that name."""
    file = place.with_suffix(".py")
    found = rf"^(def|class) {name}\b|^(\w+, )*{name}\b.*=|import .*\b{name}\b"
    return (place / f"{name}.py").is_file() or (file.is_file() and bool(re.search(found, file.read_text(), re.MULTILINE)))


def test_decisions_load_no_plotting_library(root):
    names = [
        f"vidmem.{package.replace('/', '.')}.{path.stem}"
        for package in ("_audit/decide", "_report")
        for path in (root / "workflow_scripts/vidmem" / package).glob("*.py")
    ]
    program = f"import sys, {', '.join(names)}; print('matplotlib' in sys.modules)"
    ended = subprocess.run([sys.executable, "-c", program], cwd=root / "workflow_scripts", capture_output=True, text=True)
    assert ended.stdout == "False\n", ended.stderr
