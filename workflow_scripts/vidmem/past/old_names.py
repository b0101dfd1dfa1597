"""Modules and names of earlier releases, so that programs that import them still run.

`import vidmem` installs OldNames among Python's import hooks. It acts on the modules that MODULES names, and on no other.
"""

from __future__ import annotations

import importlib
import sys
from collections.abc import Iterator, Sequence
from functools import partial
from importlib.machinery import ModuleSpec, PathFinder, SourceFileLoader
from itertools import chain
from types import ModuleType
from typing import Any

MODULES = {
    "analysis.answers": "analysis._released.answers",
    "analysis.baseline": "analysis.rates",
    "analysis.gate": "analysis.results",
    "analysis.verdict": "analysis._released.verdict",
    "approximate": "search.through_index",
    "array_tasks": "base.slurm",
    "attention": "generation.attention",
    "base.formula_text": "base.list_cells",
    "base.list_columns": "base.list_cells",
    "base.list_faults": "base.list_cells",
    "base.named_files": "past.named_files",
    "base.recipes": "base.stale_files",
    "baselines": "generation.baselines generation.readings errors",
    "calibration": "scoring.calibration base.clip_table search.exact_motion",
    "calibration_figures": "exhibits.calibration features.statistics",
    "calibration_table": "exhibits.calibration features.statistics calibration",
    "checksums": "base.checksums",
    "clip_frames": "corpus.clip_frames",
    "clip_table": "base.clip_table",
    "clips": "exhibits.playable_clips",
    "config": "models.families.records corpus.layouts",
    "containers": "corpus.webdataset corpus.cifar10 corpus.parquet",
    "content": "features.content",
    "control_plan": "scoring.control_plan",
    "controller": "base.slurm",
    "controls": "scoring.controls",
    "corpus": "items corpus.decode corpus.frames corpus.listing corpus.reading",
    "corpus.availability": "corpus.decode corpus.parts items",
    "corpus.decode": "corpus.files",
    "corpus.folder_captions": "corpus._captions",
    "corpus.frames": "base.information",
    "corpus.own_layouts": "corpus.layouts corpus._folders",
    "corpus.packet_damage": "corpus.container",
    "corpus.parts": "corpus.webdataset corpus.cifar10 corpus.parquet corpus.decode",
    "corpus.published_layouts": "corpus.item",
    "corpus.reading": "corpus.parts items",
    "corpus.stated_boxes": "corpus.display",
    "corpus.video": "corpus.container",
    "corpus.video_tail": "corpus.container",
    "corpus.webdataset": "",
    "curation": "prompts.curation prompts.captions prompts.near_duplicates",
    "denoiser_calls": "generation.denoiser_calls",
    "descriptors": "features.descriptors",
    "detection": "detection.evaluation features.statistics generation.detector_records",
    "detection_data": "detection.probed_model base.store detectors",
    "detection_plots": "exhibits.detection",
    "detectors": "detection.detectors",
    "devices": "base.devices",
    "elsewhere": "corpus._samples listing",
    "estimate": "planning.estimate",
    "exhibit_data": "exhibits.best_matches",
    "exhibits.answers": "analysis.answers analysis.summary",
    "exhibits.calibration_figures": "exhibits.calibration",
    "exhibits.calibration_table": "exhibits.calibration",
    "exhibits.chance": "analysis.rates",
    "exhibits.clip_index": "exhibits.clips",
    "exhibits.clip_rows": "analysis.clip_rows",
    "exhibits.collection": "analysis.dataset_inference",
    "exhibits.collection_answers": "detection.inquiry exhibits.collection",
    "exhibits.compact_tables": "exhibits.table_files exhibits.validation exhibits.memorization exhibits.detection",
    "exhibits.corpus": "analysis._coverage",
    "exhibits.detection": "detection._tables",
    "exhibits.detection_figures": "exhibits.detection",
    "exhibits.dismissed": "analysis.dismissed",
    "exhibits.doubts": "analysis.sample_quality",
    "exhibits.figures": "exhibits.matches exhibits.regions exhibits.memorization exhibits.score_distributions",
    "exhibits.findings": "analysis._statement",
    "exhibits.found_clips": "",
    "exhibits.gate": "analysis.gate",
    "exhibits.inversion_figures": "exhibits.inversion",
    "exhibits.inversion_samples": "exhibits.inversion",
    "exhibits.memorization": "analysis.rates",
    "exhibits.motion_matches": "exhibits.matches",
    "exhibits.region_places": "exhibits.regions",
    "exhibits.region_table": "exhibits.regions",
    "exhibits.regions": "analysis._region_places",
    "exhibits.score_groups": "exhibits.score_distributions",
    "exhibits.statement": "analysis._statement",
    "exhibits.summary": "analysis.summary",
    "exhibits.table_files": "analysis._text",
    "exhibits.tables": "exhibits.memorization exhibits.validation exhibits.labels exhibits.detection"
    " exhibits.corpus exhibits.prompts",
    "exhibits.training_to_fix": "analysis.training_to_fix",
    "exhibits.verdict": "analysis.verdict",
    "faiss_index": "search.faiss_index",
    "feature_files": "features.writers",
    "features": "features.clip_features base.clip_table",
    "features.borders": "features.natural_motion",
    "features.flow_measures": "features.natural_motion",
    "fetch": "base._weights base.store",
    "figures": "exhibits.figures exhibits.matches exhibits.memorization exhibits.score_distributions",
    "flow": "features.flow",
    "generation": "generation.shard",
    "generation.elsewhere": "corpus._samples",
    "generation.made_clips": "corpus._samples",
    "generation.supplied_clips": "corpus._samples",
    "guidance": "generation.guidance layouts",
    "identity": "base.identity",
    "inventory": "models.saved_files errors",
    "inversion": "inversion.engine inversion.plans inversion.conditioning inversion.objective inversion.sampling"
    " inversion.schedule inversion.acceptance inversion.adapters models.noising models.loading",
    "inversion.adapters": "models.loading models.signatures",
    "inversion.chance": "features.statistics",
    "inversion.engine": "inversion.plans",
    "inversion.objective": "models.noising",
    "inversion.outcome": "features.statistics inversion.engine",
    "inversion.plots": "exhibits.inversion",
    "inversion.presets": "inversion.plans",
    "inversion.schedule": "inversion.plans",
    "items": "corpus.item corpus.layouts corpus.listing base.identity",
    "labels": "scoring.labels features.natural_motion",
    "layouts": "generation.latent_axes",
    "listing": "corpus.listing corpus.layouts corpus._folders containers published items",
    "lists": "base.list_files",
    "logs": "base.logs",
    "matching": "search.matches features.content features.natural_motion features.metrics search.content_search",
    "mitigated": "detection.mitigation",
    "mitigation": "detection.adjustment",
    "models": "",
    "models.adapter": "generation.adapter",
    "models.autoencoder": "models.families.autoencoder",
    "models.convert": "models.families.checkpoints",
    "models.ladder": "models.families.unet_ladder",
    "models.latent_diffusion": "models.families.latent_diffusion",
    "models.latent_video": "models.families.latent_video",
    "models.lavie": "models.families.lavie",
    "models.limits": "generation.limits",
    "models.loading": "models.families.whole models.schedulers",
    "models.official": "models.conversion models.families.records models.lavie models.videocrafter models.ramvid"
    " models.latent_diffusion",
    "models.output": "generation.output",
    "models.ramvid": "models.families.ramvid",
    "models.reference": "models.families.reference",
    "models.training": "models.training_set",
    "models.videocrafter": "models.families.videocrafter",
    "models.weights": "base._weights",
    "motion": "features.motion features.natural_motion",
    "motion_search": "search.exact_motion features.motion features.natural_motion",
    "negatives": "prompts.negatives",
    "past.flows": "past.formats",
    "past.old_calls": "past.old_names",
    "past.records": "past.formats",
    "past.stored_names": "past.formats",
    "past.verdicts": "past.formats",
    "planning.page": "planning.preflight",
    "preflight": "planning.preflight planning.needs",
    "preflight.data": "planning.data_needs planning.needs config listing",
    "preflight.known": "planning.published_sizes models.families.records",
    "preflight.machine": "planning.machine_needs",
    "preflight.models": "planning.model_needs features.descriptors preflight.known",
    "preflight.needs": "planning.needs",
    "preflight.page": "planning.preflight",
    "prompt_card": "exhibits.prompt_card",
    "prompt_lists": "prompts.prompt_lists",
    "prompts": "prompts.audit_prompts",
    "published": "corpus.published_layouts",
    "rates": "planning.rates",
    "references": "search.references base.identity",
    "repositories": "corpus.hub_datasets containers published",
    "scaling": "planning.scaling",
    "scores": "scoring.scores features.content features.motion features.natural_motion",
    "search": "search.exact",
    "search.rescoring": "search.matches",
    "search.sampling": "search.motion_search",
    "search_gpu": "search.exact_gpu",
    "seeding": "base.seeding",
    "serving": "detection.guard",
    "shards": "base.shards",
    "signatures": "models.signatures",
    "sources": "base.code_digest models.saved_files",
    "statistics": "features.statistics",
    "store": "base.store",
    "synthetic": "planning.synthetic",
    "tables": "exhibits.memorization exhibits.validation exhibits.labels exhibits.detection exhibits.corpus exhibits.prompts"
    " exhibits.table_files features.statistics",
    "thresholds": "audit scoring.thresholds",
    "upkeep": "base.stale_files base.code_digest",
    "validation": "scoring.validation features.content control_plan",
    "verdict": "exhibits.verdict",
    "windows": "search.exact_motion",
    "workload": "planning.workload detection",
}
"""Former module -> modules that have its names today, in the order in which a name is looked for; all below `vidmem`.

A module of the table may name another one of it. A module that is still there gets the names that left it.
"""
LATER = ("analysis.", "base.", "exhibits.", "features.", "generation.", "past.", "planning.")
"""Folders that only later releases had: the entries in CHANGED of its names are their own."""


TUPLES = {
    "GuardedOutput": {"output": "output", "flagged": "flagged", "magnitudes": "scores"},
    "Shown": {name: name for name in ("start", "end", "frame", "damaged", "after_damage", "spoils")},
}
"""Class whose objects were named tuples -> fields of the tuple, with their names today."""


class FormerTuple:
    """Base of the classes of TUPLES. Their objects unpack and index as the tuple did, and have the names of its fields."""

    def __iter__(self) -> Iterator[Any]:
        return (getattr(self, today) for today in TUPLES[type(self).__name__].values())

    def __len__(self) -> int:
        return len(TUPLES[type(self).__name__])

    def __getitem__(self, place: int | slice) -> Any:
        return tuple(self)[place]

    def __getattr__(self, name: str) -> Any:
        if (today := TUPLES[type(self).__name__].get(name, name)) != name:
            return getattr(self, today)
        raise AttributeError(f"{type(self).__name__!r} object has no attribute {name!r}")


class OldNames:
    """Import hook that finds the modules of MODULES, and gives them the names that they had."""

    @staticmethod
    def find_spec(name: str, path: Sequence[str] | None = None, target: ModuleType | None = None) -> ModuleSpec | None:
        """Spec of a module of the table; None for any other module, which Python then finds by itself."""
        if not name.startswith("vidmem.") or name[7:] not in MODULES:
            return None
        if spec := PathFinder.find_spec(name, path, target):
            spec.loader = _Loader(name, str(spec.origin))
            return spec
        return ModuleSpec(name, _Loader(name, ""), is_package=any(former.startswith(f"{name[7:]}.") for former in MODULES))


class _Loader(SourceFileLoader):
    """Loads a module of the table: from its file, or without one if it is no file any more."""

    def exec_module(self, module: ModuleType) -> None:
        if self.path:
            super().exec_module(module)
        _add_names(module)


def _add_names(module: ModuleType) -> None:
    """Let a module look for its former names when somebody asks for one, and make the former submodules of `models`.

    diffusers looks for the class of a saved part among the modules that are imported, and nowhere else.
    """
    former = module.__name__[7:]
    vars(module).update(__getattr__=partial(_find, module, former), __dir__=partial(_dir, module, former))
    for name in MODULES if former == "models" else ():
        if name.rpartition(".")[0] == former and not PathFinder.find_spec(f"vidmem.{name}", module.__path__):
            importlib.import_module(f"vidmem.{name}")


def _find(module: ModuleType, former: str, name: str) -> Any:
    """A former name of a module; Python asks for names that the module itself does not have.

    Raises:
        AttributeError: there was no such name, or it is a submodule, which Python then imports.
    """
    special = name.startswith("__") and name != "__all__"
    if special or PathFinder.find_spec(f"{module.__name__}.{name}", getattr(module, "__path__", [])):
        raise AttributeError(f"module {module.__name__!r} has no attribute {name!r}")
    if f"{former}.{name}" in MODULES:
        return importlib.import_module(f"vidmem.{former}.{name}")
    from .old_calls import CHANGED, old_name  # a run of the workflow needs none of them

    if name == "__all__":
        return [known for known in dir(module) if not known.startswith("_")]
    if name in CHANGED.get(former, ()):
        vars(module)[name] = old_name(former, name, _Names(former))
        return vars(module)[name]
    today = getattr(_Names(former), name)
    if former.startswith(LATER):
        return today
    changed = [other for other, names in CHANGED.items() if name in names and getattr(_Names(other), name, None) is today]
    return getattr(importlib.import_module(f"vidmem.{changed[0]}"), name) if changed else today


class _Names:
    """Today's names behind a former module, as attributes."""

    def __init__(self, former: str):
        self.former = former

    def __getattr__(self, name: str) -> Any:
        for place in MODULES[self.former].split():
            if hasattr(module := importlib.import_module(f"vidmem.{place}"), name):
                return getattr(module, name)
        raise AttributeError(f"module 'vidmem.{self.former}' has no attribute {name!r}")


def _dir(module: ModuleType, former: str) -> list[str]:
    """Names of a module, with its former names."""
    from .old_calls import CHANGED

    there = (dir(importlib.import_module(f"vidmem.{place}")) for place in MODULES[former].split())
    return sorted({*vars(module), *chain(*there), *CHANGED.get(former, ())})


sys.meta_path.insert(0, OldNames)
