"""Installed packages add records through entry points, and an edit of their code invalidates what it made."""

import importlib
import sys

import pytest

from plugin_packages import write_plugin
from vidmem._base import cache, plugins
from vidmem._base.code_digest import digest_script
from vidmem._config.audit import RECIPES
from vidmem._inputs.datasets.layouts import LAYOUTS
from vidmem._inputs.datasets.reading import content_key
from vidmem._inputs.listing.kept_listing import KeptListing
from vidmem._metrics.registry import METRICS
from vidmem._models.families.records import FAMILIES
from vidmem._models.generation.detector_records import DETECTORS
from vidmem._workflow.plugin_recipes import recipes_with_plugins
from vidmem._workflow.registries import registered_names
from vidmem.errors import VidmemError

CODE = """
from vidmem.extend import Container, DetectorRecord, Layout, Metric, ModelFamily, make_item, ofs_by_rule

METRIC = Metric("toy", "motion", ofs_by_rule, "windows", "Toy")
DETECTOR = DetectorRecord("toy", "toy", ("toy",), reader=lambda scheduler: None)
FAMILY = ModelFamily("toy", "ToyPipeline", "toy_networks", "convert")
TAPE = Container(".tape", lambda path, part: b"before", lambda part: True)
LAYOUT = Layout("toy", lambda source: [make_item(source, "one", source["path"], part="0")], container=TAPE)
"""
EDITED = CODE.replace("before", "after")
ENTRY_POINTS = {
    "vidmem.metrics": {"toy": "toy_plugin:METRIC"},
    "vidmem.detectors": {"toy": "toy_plugin:DETECTOR"},
    "vidmem.families": {"toy": "toy_plugin:FAMILY"},
    "vidmem.layouts": {"toy": "toy_plugin:LAYOUT"},
}
CONFIG = {"motion": {"metric": "cofs"}, "detection": {"baselines": []}, "models": {}, "inversions": {}}


def forget_plugins():
    """Bring this process to the state of a new one."""
    importlib.invalidate_caches()
    sys.modules.pop("toy_plugin", None)
    plugins.installed_plugins.cache_clear()
    plugins._digest_code.cache_clear()
    for registry in (METRICS, DETECTORS, FAMILIES, LAYOUTS):
        vars(registry).pop("data", {}).pop("toy", None)


@pytest.fixture
def install(tmp_path, monkeypatch):
    def install(code=CODE, entry_points=ENTRY_POINTS):
        write_plugin(tmp_path / "site", "toy_plugin", code, entry_points)
        forget_plugins()

    monkeypatch.syspath_prepend(tmp_path / "site")
    yield install
    forget_plugins()


def test_the_configuration_may_name_each_kind_of_record(install):
    install()
    knowing = {registry for registry, names in registered_names().items() if "toy" in names}
    assert knowing == {"motion_metrics", "baselines", "model_families", "source_kinds"}


def test_a_plugin_is_imported_only_by_its_own_registry(install):
    install(CODE, {"vidmem.families": ENTRY_POINTS["vidmem.families"]})
    assert "toy" not in METRICS
    assert plugins.digest_all_plugins()
    assert "toy_plugin" not in sys.modules
    assert "toy" in FAMILIES


@pytest.mark.parametrize(
    ("code", "name", "message"),
    [
        ("import no_such_module", "toy", "No module named 'no_such_module'"),
        ("def (", "toy", "SyntaxError"),
        ("", "toy", "has no attribute 'METRIC'"),
        ("METRIC = 3", "toy", "Expected a vidmem.extend.Metric"),
        (CODE, "other", "a record named other"),
        (CODE.replace('"toy"', '"cofs"'), "cofs", "a metric of a new name"),
    ],
    ids=["import", "syntax", "no record", "wrong type", "wrong name", "taken name"],
)
def test_a_broken_plugin_is_named_at_every_use(install, code, name, message):
    install(code, {"vidmem.metrics": {name: "toy_plugin:METRIC"}})
    for _ in range(2):
        with pytest.raises(VidmemError, match=f"(?s){message}.*uninstall the package toy_plugin"):
            registered_names()


def test_an_edit_repeats_cheap_stages_and_no_costly_stage_that_does_not_use_it(install, root):
    install()
    before = digest_script(root / "workflow_scripts", "search_motion")
    install(EDITED)
    assert digest_script(root / "workflow_scripts", "search_motion") != before
    assert recipes_with_plugins(CONFIG) == RECIPES


@pytest.mark.parametrize(
    ("keys", "stages"),
    [
        ({"motion": {"metric": "toy"}}, "fit_background train_index fill_index merge_index"),
        ({"detection": {"baselines": ["toy"]}}, "probe_guidance fit_detectors"),
        (
            {"models": {"mine": {"pipeline": "ToyPipeline"}}},
            "convert_model generate_clips mitigate_clips probe_guidance invert_images probe_model",
        ),
    ],
    ids=["metric", "detector", "family"],
)
def test_an_edit_repeats_the_costly_stages_that_use_it(install, keys, stages):
    install()
    before = recipes_with_plugins(CONFIG | keys)
    install(EDITED)
    after = recipes_with_plugins(CONFIG | keys)
    assert {stage for stage in RECIPES if before[stage] != after[stage]} == set(stages.split())


def test_an_edited_layout_reads_its_corpus_again_and_not_from_the_cache(install, tmp_path, monkeypatch):
    monkeypatch.setattr(cache, "SETTLED_S", -1)  # else the hash of a new file is never remembered
    (tmp_path / "a.tape").touch()
    source = {"name": "tape", "kind": "toy", "path": str(tmp_path / "a.tape"), "split": "member"}
    digests = set()
    keys = set()
    for code in (CODE, CODE, EDITED):
        install(code)
        (item,) = LAYOUTS["toy"].items(source)
        digests.update(KeptListing(tmp_path / "lists", [source], 1).digests())
        keys.add(content_key("toy", item.place, None))
    assert len(digests) == len(keys) == 2
