"""Which costly stages run again after an edit of a plugin: those that call its code in this audit.

Cheap stages carry the digests of all plugins, see digest_script. A layout enters the digests of its corpus's shards.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from .._base.plugins import DETECTOR_GROUP, FAMILY_GROUP, METRIC_GROUP, digest_plugin
from .._config.audit import RECIPES
from .._models.families.records import FAMILIES
from .._models.generation.detector_records import asked, need_attention, of_every_step

INDEX_STAGES = ("fit_background", "train_index", "fill_index", "merge_index")
GENERATION_STAGES = ("generate_clips", "mitigate_clips")
MODEL_STAGES = ("convert_model", *GENERATION_STAGES, "probe_guidance", "invert_images", "probe_model")


def recipes_with_plugins(config: Mapping[str, Any]) -> dict[str, int | str]:
    """RECIPES for a completed configuration. A stage that calls a plugin has that plugin's digest appended."""
    recipes = dict(RECIPES)
    for group, name, stages in _used_records(config):
        if digest := digest_plugin(group, name):
            recipes |= {stage: f"{recipes[stage]}+{digest}" for stage in stages}
    return recipes


def _used_records(config: Mapping[str, Any]) -> Iterator[tuple[str, str, tuple[str, ...]]]:
    """Group and name of each record that the audit uses, with the costly stages that call it."""
    yield METRIC_GROUP, config["motion"]["metric"], INDEX_STAGES

    detectors = asked(config["detection"]["baselines"])
    for detector in detectors:
        yield DETECTOR_GROUP, detector.name, ("probe_guidance", "fit_detectors")
    if need_attention(detectors):
        for detector in of_every_step():
            yield DETECTOR_GROUP, detector.name, GENERATION_STAGES

    models = [*config["models"].values(), *config["inversions"].values()]
    pipelines = {model.get("pipeline") for model in models}
    for family in FAMILIES.values():
        if family.pipeline in pipelines:
            yield FAMILY_GROUP, family.name, MODEL_STAGES
