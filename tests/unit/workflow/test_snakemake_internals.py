"""Snakemake's internals are used in one package, which declares them and notices when they change."""

import importlib
import pkgutil
import re
from pathlib import Path

import pytest
import snakemake.api  # noqa: F401 (Snakemake's modules import each other, and load only in this order)

from vidmem._workflow.snakemake_internals import invocation, patches, plan, versions
from vidmem._workflow.snakemake_internals.names import first_lacking
from vidmem._workflow.snakemake_internals.patches.scheduler_timer import pace_scheduler
from vidmem._workflow.snakemake_internals.patches.slurm_arrays import submit_job_arrays
from vidmem._workflow.snakemake_internals.patching import Patch, why_unfit

PACKAGE = Path(plan.__file__).parent
MODULES = [importlib.import_module(f"{patches.__name__}.{found.name}") for found in pkgutil.iter_modules(patches.__path__)]
DOCUMENTED = {
    "workflow": "deployment_settings execution_settings executor_plugin group_settings main_snakefile persistence scheduler",
    "dag": "finished job_dependencies needrun_jobs",
    "scheduler": "executor_error_callback",
    "original": "input log name output resources rule",
}
"""Object of Snakemake, as the package calls it -> what the interfaces for executor and scheduler plugins promise of it."""


def patches_of(*modules):
    return [value for module in modules for value in vars(module).values() if isinstance(value, Patch)]


def test_the_rules_use_only_documented_interfaces(root):
    """They hand `workflow` to the package, and take no object of Snakemake back."""
    uses = (
        r"^ *(?:from|import) snakemake.*|\b(?:workflow|logger)\.(?!md)\w+|\w+\(workflow\b|\.original\b|(?<!vidmem)\._workflow"
    )
    files = [root / "Snakefile", *root.glob("rules/**/*.smk")]
    found = {use for file in files for use in re.findall(uses, file.read_text(), re.M)}
    assert found == {"from snakemake.utils import min_version", "Invocation(workflow", "read_run(workflow"}


def test_no_other_module_imports_snakemake(root):
    others = [path for path in (root / "workflow_scripts").rglob("*.py") if PACKAGE not in path.parents]
    others.remove(root / "workflow_scripts/snakemake_logger_plugin_vidmem/__init__.py")
    imports = re.compile(r"^\s*(import|from) snakemake(?!_logger_plugin_vidmem)", re.M)
    assert [path for path in others if imports.search(path.read_text())] == []


@pytest.mark.parametrize("module", [invocation, plan, *MODULES], ids=lambda module: module.__name__.rpartition(".")[2])
def test_a_module_declares_the_internals_that_it_uses(module):
    tables = [invocation.READS, plan.READS, *(patch.uses for patch in patches_of(module))]
    declared = {re.sub(r"^async |\(.*", "", name) for table in tables for names in table.values() for name in names}
    owners = "workflow|dag|records|persistence|scheduler|script|PythonScript|benchmark|original"
    used = re.findall(rf"\b(?<!snakemake\.)_?({owners})\.(?=(\w+))", Path(module.__file__).read_text())
    assert {name for owner, name in used if name not in DOCUMENTED.get(owner, "").split()} <= declared


@pytest.mark.parametrize("patch", patches_of(*MODULES), ids=lambda patch: patch.change.__name__)
def test_a_patch_fits_the_installed_version_and_is_documented(root, patch):
    assert first_lacking(patch.uses) == ""
    assert f"`{patch.change.__name__}`" in (root / "docs/reference/patches.md").read_text()


def test_the_tested_versions_are_those_of_the_lock_and_the_manual(root):
    for package, version in versions.TESTED.items():
        assert f"\n{package}=={version}." in (root / "requirements.txt").read_text()
        assert f"| `{package}` | {version} |" in (root / "docs/reference/patches.md").read_text()
    assert f'"{versions.TESTED[versions.SLURM_PLUGIN]}."' in (root / "profiles/slurm/profile.yaml").read_text()


@pytest.mark.parametrize(
    "names",
    [
        {"asyncio.gone": []},
        {"asyncio:Gone": []},
        {"asyncio:Queue": ["gone"]},
        {"asyncio:Queue": ["gone(...)"]},
        {"asyncio:Queue": ["async put(self)"]},
        {"asyncio:Queue": ["put(self, item)"]},
        {"asyncio:Queue": ["async put_nowait(...)"]},
    ],
)
def test_a_lost_name_and_a_changed_signature_are_noticed(names):
    assert first_lacking({"asyncio:Queue": ["async put(self, item)", "put_nowait(...)", "maxsize"]}) == ""
    assert "asyncio" in first_lacking(names)


def test_an_untested_version_turns_job_arrays_off_but_not_the_other_patches(monkeypatch):
    for package in versions.TESTED:
        monkeypatch.setitem(versions.TESTED, package, "0.1")
    assert "was not tested with" in why_unfit(submit_job_arrays)
    assert why_unfit(pace_scheduler) == ""
