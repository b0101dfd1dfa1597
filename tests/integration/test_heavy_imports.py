"""What a script loads when it starts: a package that takes a second or more, only where the script computes with it."""

import ast
import re
import sys
from functools import cache
from importlib.metadata import packages_distributions, requires
from pathlib import Path

from packaging.requirements import Requirement
from packaging.utils import canonicalize_name

from syntax import nodes_of, tree_of
from vidmem._base.code_digest import script_files
from workflow_helpers import ROOT

SCRIPTS = ROOT / "workflow_scripts"
HEAVY = ("torch", "diffusers", "transformers", "seaborn", "sklearn", "datasets", "scipy.stats")
"""`import scipy` loads none of its parts before they are used."""


def at_once(nodes):
    """Import statements that run when a module is loaded: not those in functions or for type checkers."""
    for node in nodes:
        if isinstance(node, ast.Import | ast.ImportFrom):
            yield node
        elif isinstance(node, ast.Try | ast.With | ast.ClassDef):
            yield from at_once(node.body)


@cache
def loads(path: Path, later: bool = False) -> frozenset[str]:
    """Packages that a file loads at once, itself or through the library; with `later`, also in its own functions."""
    found, tree = set[str](), tree_of(path)
    imports = (node for node in nodes_of(path) if isinstance(node, ast.Import | ast.ImportFrom))
    for node in imports if later else at_once(tree.body):
        if isinstance(node, ast.Import):
            found |= {alias.name for alias in node.names}
            continue
        folder = path.parents[node.level - 1] if node.level else SCRIPTS
        inner = folder.joinpath(*(node.module or "").split("."))
        own = [inner.with_suffix(".py"), *(inner / f"{alias.name}.py" for alias in node.names)]
        if library := [file for file in own if file.is_file()]:
            found = found.union(*(loads(file) for file in library))
        elif not node.level:
            found.add(node.module or "")
    return frozenset(found)


def heavy(script: Path, later: bool = False) -> set[str]:
    names = [f"{name}." for name in loads(script, later)]
    return {package for package in HEAVY if any(name.startswith(f"{package}.") for name in names)}


def test_no_script_loads_a_heavy_package_at_once():
    """The function that computes with one loads it."""
    found = {script.stem: heavy(script) for script in script_files(SCRIPTS)}
    assert len(found) > 35
    assert {name: packages for name, packages in found.items() if packages} == {}


def test_the_plan_of_a_run_loads_no_heavy_package():
    """The process that plans a run checks and estimates it. What it loads, it holds in memory beside all jobs."""
    planning = {file: heavy(file, later=True) for file in (SCRIPTS / "vidmem/_workflow").rglob("*.py")}
    rules = "\n".join(file.read_text() for file in [ROOT / "Snakefile", *ROOT.glob("rules/**/*.smk")])
    named = {name.replace(".", "/") for name in re.findall(r"^ *from (vidmem[\w.]*) import", rules, re.MULTILINE)}
    planning |= {file: heavy(file) for name in named if (file := SCRIPTS / f"{name}.py").is_file()}
    assert len(planning) > 30
    assert not {file.stem: packages for file, packages in planning.items() if packages}


def test_folders_and_samples_are_listed_with_the_standard_library():
    """The workflow lists them at every start."""
    for name in ("_inputs/listing/samples/listing", "_inputs/listing/corpus", "_inputs/setup/sides"):
        assert {package.partition(".")[0] for package in loads(SCRIPTS / f"vidmem/{name}.py")} - sys.stdlib_module_names == (
            {"yaml"} if name == "_inputs/setup/sides" else set()
        )


def test_an_import_through_the_library_is_seen():
    assert "torch" in heavy(SCRIPTS / "vidmem/_invmm/method/repeats.py")
    assert "seaborn" in heavy(SCRIPTS / "vidmem/_invmm/exhibits/scores.py", later=True)


def test_the_conda_environments_have_what_the_rules_and_the_metrics_load():
    """test_conda.py runs only on request, so it would notice a new dependency late."""
    rules = "\n".join(file.read_text() for file in [ROOT / "Snakefile", *ROOT.glob("rules/**/*.smk")])
    of_rules = [name.replace(".", "/") for name in re.findall(r"^from (vidmem[\w.]*) import", rules, re.MULTILINE)]
    distributions = packages_distributions()
    for environment in (ROOT / "envs").glob("*.yaml"):
        files = [SCRIPTS / f"{name}.py" for name in (of_rules if environment.stem == "main" else ["vidmem/_metrics/registry"])]
        loaded = {name.partition(".")[0] for file in files if file.is_file() for name in loads(file)}
        needed = {canonicalize_name(distributions[name][0]) for name in loaded - sys.stdlib_module_names - {"vidmem"}}
        listed = [
            *re.findall(r"([\w-]+)==", environment.read_text()),
            *(Requirement(one).name for one in requires("snakemake")),
        ]
        assert "numpy" in needed
        assert needed - set(map(canonicalize_name, listed)) == set(), environment.name
