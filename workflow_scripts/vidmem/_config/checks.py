"""Checks of a configuration that its schema cannot express, such as references from one key to another."""

from __future__ import annotations

import difflib
import importlib.util
import math
import re
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from .._base.levels import checked_levels
from .._base.where import ConfigKey
from .._run import paths
from ..errors import VidmemError
from .coverage import is_whole
from .model_locations import check_addresses
from .schema import Config

REGION_PIXELS = 64
"""Smallest side of a region in pixels."""
ADJUSTABLE = ("TextToVideoSDPipeline", "StableDiffusionPipeline")
"""Pipelines whose text embedding can be adjusted. They have one text encoder and a U-Net, and take prompt_embeds."""


def check_keys(value: Any, where: str) -> None:
    """Raise VidmemError for a key that YAML did not read as text, such as 1 or yes."""
    for key, inner in value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ():
        if isinstance(value, dict) and not isinstance(key, str):
            raise VidmemError("keys that are text", repr(key), ConfigKey(where or "(top level)"), "put it in quotes")
        check_keys(inner, f"{where}.{key}".lstrip("."))


def check_finite(value: Any, where: str) -> None:
    """Raise VidmemError for .nan and .inf, which pass every bound of a schema."""
    for key, inner in value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ():
        if isinstance(inner, float) and not math.isfinite(inner):
            raise VidmemError("a finite number", inner, ConfigKey(f"{where}.{key}".removeprefix(".")))
        check_finite(inner, f"{where}.{key}".lstrip("."))


def check_against(config: Config) -> None:
    """The gate must not compare an audit with itself, whose older verdict it would overwrite."""
    own = paths.VERDICT.below(paths.run_folder(config["run"]))
    if config["against"] and Path(config["against"]).resolve() == own.resolve():
        hint = "audit the new model under another name: run: NAME"
        raise VidmemError("the verdict of another run", config["against"], ConfigKey("against"), hint)


def _check_estimate(config: Config, corpora: list[str]) -> None:
    """Sizes are stated by corpus. One under the name of a source would be ignored."""
    sources = {source["name"] for corpus in config["corpora"].values() for source in corpus["sources"]}
    for key in ("heldout", "video_size"):
        for name in config["estimate"].get(key, {}).keys() & sources - {*corpora, *config["models"]}:
            raise VidmemError(f"a corpus of {corpora}", f"the source {name!r}", ConfigKey(f"estimate.{key}"))


def check_references(config: Config, schema: Config, families: Mapping[str, str]) -> None:
    corpora = sorted(config["corpora"])
    if config.get("duplicates", corpora[0]) not in corpora:
        raise VidmemError(f"a corpus of {corpora}", repr(config["duplicates"]), ConfigKey("duplicates"))
    _check_estimate(config, corpora)
    for name, model in config["models"].items():
        if model["corpus"] not in corpora:
            raise VidmemError(f"a corpus of {corpora}", repr(model["corpus"]), ConfigKey(f"models.{name}.corpus"))
        if model["kind"] == "diffusers":
            _check_pipeline("models", name, model, families)
            _check_prompts(name, model["prompts"])
    compared: dict[str, str] = {}
    for name, inversion in config["inversions"].items():
        if name in config["models"]:
            raise VidmemError("a name that no model has", repr(name), ConfigKey(f"inversions.{name}"))
        if inversion["corpus"] not in corpora:
            raise VidmemError(f"a corpus of {corpora}", repr(inversion["corpus"]), ConfigKey(f"inversions.{name}.corpus"))
        _check_pipeline("inversions", name, inversion, families)
        _check_inversion(name, inversion)
        _check_targets(ConfigKey(f"inversions.{name}"), inversion, config["corpora"][inversion["corpus"]])
        factor, own = inversion["study"].get("factor", ""), inversion["descriptor"]
        if factor and compared.setdefault(factor, own) != own:
            expected = f"one preset of SSCD for all levels of the study {factor}: {compared[factor]}"
            where = ConfigKey(f"inversions.{name}.descriptor")
            raise VidmemError(expected, own, where, "scores of two presets do not compare")
    for name, mitigation in config["mitigations"].items():
        _check_mitigation(ConfigKey(f"mitigations.{name}"), mitigation, config["models"])
    if config["regions"]["use"]:
        _check_regions(config)
    if config["curation"]["by"] == "regions" and config["regions"]["use"] != "both":
        where = ConfigKey("curation.by: regions")
        raise VidmemError("regions.use: both, as near-duplicates are training items", config["regions"]["use"] or "off", where)
    motion = config["motion"]
    for kind in ("corpora", "models"):
        for name, entry in config[kind].items():
            dropped = entry.get("drop_frames", 0)
            if entry["frames"] <= dropped:
                raise VidmemError(f"frames > drop_frames = {dropped}", entry["frames"], ConfigKey(f"{kind}.{name}.frames"))
            if 1 < entry["frames"] - dropped <= motion["k"]:
                expected = f"frames > motion.k = {motion['k']}" + f" and the {dropped} dropped" * (dropped > 0)
                hint = f"a window of {motion['k']} frame pairs needs one frame more; or lower motion.k"
                raise VidmemError(expected, entry["frames"], ConfigKey(f"{kind}.{name}.frames"), hint)
    if config["search"]["method"] == "index" and (motion["pairing"], motion["filter"]["sides"]) != ("max", "either"):
        got = {"pairing": motion["pairing"], "sides": motion["filter"]["sides"]}
        raise VidmemError("pairing max and sides either", got, ConfigKey("search.method: index"), "use method: exact")
    if motion["filter"]["sides"] == "both" and (name := motion["metric"]) in schema["$defs"]["aligning"].get("enum", ()):
        raise VidmemError(f"either, query or reference with motion.metric: {name}", "both", ConfigKey("motion.filter.sides"))
    if config["flow"]["grid"] % config["search"]["motion_grid"]:
        got, hint = config["search"]["motion_grid"], "as large as flow.grid at most"
        raise VidmemError(f"a divisor of flow.grid = {config['flow']['grid']}", got, ConfigKey("search.motion_grid"), hint)
    for name, corpus in config["corpora"].items():
        names = [source["name"] for source in corpus["sources"]]
        if len(set(names)) < len(names):
            raise VidmemError("sources of different names", names, ConfigKey(f"corpora.{name}.sources"))
    lists = [entry["name"] for entry in config["curation"]["lists"]]
    if len(set(lists)) < len(lists) or any(name.startswith("corpus-") for name in lists):
        raise VidmemError("lists of different names, none of them corpus-...", lists, ConfigKey("curation.lists"))
    if config["train"]["models"] and config["train"]["corpus"] not in corpora:
        raise VidmemError(f"a corpus of {corpora}", repr(config["train"]["corpus"]), ConfigKey("train.corpus"))
    if config["train"]["models"] and not is_whole(config) and not config["corpora"][config["train"]["corpus"]]["keep_frames"]:
        hint = "train on a corpus with keep_frames: true, or leave train out: an audit needs none"
        raise VidmemError("a corpus that keeps its frames", "keep_frames: false", ConfigKey("train.corpus"), hint)


def _check_regions(config: Config) -> None:
    """Check that regions are large enough to be described, and that the frames are there that they are cut from."""
    regions = config["regions"]
    smallest = min(0.5, *regions["scales"])  # the halves are regions, too
    for kind in ("corpora", "models"):
        for name, entry in config[kind].items():
            if kind == "corpora" and not any(model["corpus"] == name for model in config["models"].values()):
                continue  # it is only inverted or trained on
            side = min(entry["size"])
            if smallest * side < REGION_PIXELS:
                where = ConfigKey(f"regions.scales, frames of {kind}.{name}")
                hint = "frames of at least 160 pixels for a scale of 0.4, larger scales, or use: off"
                expected = f"regions of at least {REGION_PIXELS} pixels a side: smaller ones all look alike"
                raise VidmemError(expected, f"{smallest:g} of {side} pixels", where, hint)
            if regions["use"] == "both" and not entry.get("keep_frames", True):
                hint = "use: queries, or keep_frames: true"
                raise VidmemError("a corpus that keeps its frames", "keep_frames: false", ConfigKey("regions.use: both"), hint)


HINTS = {
    "root": "paths of a list are those of its own folder; a folder is its own root",
    "recover": "its files have no listed hash",
    "repeated_captions": "fraction reads a random part of any source",
}
"""Keys that only some kinds of sources take -> hint of the error for other kinds."""


def check_sources(config: Config, schema: Config) -> None:
    kinds = {key: schema["$defs"]["source"]["properties"][key].get("kinds") for key in HINTS}
    for name, corpus in config["corpora"].items():
        for source in corpus["sources"]:
            where = ConfigKey(f"corpora.{name}.sources ({source['name']})")
            _check_repository(source, where)
            _check_part(source, where)
            for key, known in kinds.items():
                if source.get(key) and isinstance(known, list) and source["kind"] not in known:
                    raise VidmemError(f"{key} with a kind of {', '.join(known)}", source["kind"], where, HINTS[key])


OF_FOLDERS = (
    "sequences",
    "axes",
    "frame_rate",
    "every_frame",
    "caption_lines",
    "caption_extension",
    "repeats",
    "max_unpacked_gb",
    "include",
    "exclude",
    "only",
)
"""Keys of a source that only say how a folder is listed."""


def check_reading(config: Config) -> None:
    named = {
        f"corpora.{name}.sources ({one['name']})": one for name, own in config["corpora"].items() for one in own["sources"]
    }
    for name, keys in (named | {f"models.{name}": model for name, model in config["models"].items()}).items():
        if keys["kind"] not in ("folder", "images", "files") and (stated := [key for key in OF_FOLDERS if key in keys]):
            raise VidmemError(f"{stated[0]} with a kind of folder, images", keys["kind"], ConfigKey(name))
        checked_levels(keys.get("levels", "auto"), ConfigKey(f"{name}.levels"))


def _check_part(source: Config, where: str) -> None:
    if "repeated_captions" not in source:
        return
    if stated := [key for key in ("fraction", "fraction_seed") if key in source]:
        raise VidmemError("one way to choose a part", f"repeated_captions and {stated[0]}", where, "remove one of them")
    if source["split"] == "heldout":
        hint = "use fraction, because a baseline needs a random sample"
        raise VidmemError("repeated_captions for training data", "split: heldout", where, hint)


def _check_repository(source: Config, where: str) -> None:
    if bool(source["repository"]) != bool(source["revision"]):
        hint = "give both: a commit hash pins what is fetched"
        got = {key: source[key] for key in ("repository", "revision")}
        raise VidmemError("a repository with a pinned revision", got, where, hint)
    if source["fetch"] and not source["repository"]:
        raise VidmemError("a repository to fetch from", f"fetch: {source['fetch']}", where)
    if source["repository"] and (source["path"].startswith("/") or ".." in Path(source["path"]).parts):
        raise VidmemError("a path in the repository", source["path"], where, "relative, without ..")


def _check_prompts(name: str, prompts: Config) -> None:
    where = ConfigKey(f"models.{name}.prompts")
    if prompts["file"] and prompts["rank"] != "copies":
        expected = f"rank: {prompts['rank']} for captions of the corpus"
        raise VidmemError(expected, f"file: {prompts['file']}", where, "give one of both")
    if prompts["columns"] and not prompts["file"]:
        raise VidmemError("a file that has these columns", prompts["columns"], where.inner("columns"))


def _check_mitigation(where: ConfigKey, mitigation: Config, models: Config) -> None:
    adjustable = sorted(name for name, model in models.items() if model.get("pipeline") in ADJUSTABLE)
    if mitigation["model"] not in adjustable:
        hint = "its pipeline must be one of " + ", ".join(ADJUSTABLE)
        raise VidmemError(f"a model of {adjustable}", repr(mitigation["model"]), where.inner("model"), hint)
    model = models[mitigation["model"]]
    for key in ("unconditional", "first_frame"):
        if model[key]:
            where_model = ConfigKey(f"models.{mitigation['model']}.{key}")
            raise VidmemError(
                "a model that generates from prompts alone, because a mitigation changes it", model[key], where_model
            )
    if mitigation["objective"] == "motion" and model["pipeline"] == "StableDiffusionPipeline":
        raise VidmemError("objective: content for a model of images", "motion", where.inner("objective"))
    if mitigation["samples"] > model["samples"]:
        expected = f"at most {model['samples']} samples, as the model generates without mitigation"
        raise VidmemError(expected, mitigation["samples"], where.inner("samples"))


def _check_inversion(name: str, inversion: Config) -> None:
    where, study = ConfigKey(f"inversions.{name}"), inversion["study"]
    if study.get("factor") == "training_steps" and not (isinstance(study["level"], (int, float)) and study["level"] > 0):
        raise VidmemError("a number of steps > 0", repr(study["level"]), where.inner("study.level"))
    if inversion["plan"].get("sampler", "pipeline") != "pipeline":
        _check_class(inversion["plan"]["sampler"], diffusers_classes("Scheduler"), where.inner("plan.sampler"))
    if inversion["mode"] == "none" and "scales" in inversion["plan"] and not inversion.get("first_frame"):
        raise VidmemError("no guidance scales in mode none", inversion["plan"]["scales"], where.inner("plan.scales"))
    if "fixed_weight" in inversion["plan"] and (adaptive := inversion["plan"].keys() & {"start", "delta", "stall"}):
        raise VidmemError(
            f"either fixed_weight or {min(adaptive)}", "both", where.inner("plan"), "a fixed weight does not adapt"
        )


def _check_targets(where: ConfigKey, inversion: Config, corpus: Config) -> None:
    """Check that the frames of a corpus are what an inversion takes as its targets."""
    if inversion["size"] != corpus["size"]:
        expected = f"the size of the corpus {inversion['corpus']}, whose frames are inverted: {corpus['size']}"
        raise VidmemError(expected, inversion["size"], where.inner("size"), "a corpus of that size, from the same sources")
    if inversion["frames"] > corpus["frames"]:
        expected = f"at most the frames of the corpus {inversion['corpus']}: {corpus['frames']}"
        raise VidmemError(expected, inversion["frames"], where.inner("frames"))
    if isinstance(groups := inversion.get("groups"), dict):
        sources = [source["name"] for source in corpus["sources"]]
        for name, group in groups.items():
            if "source" in group and group["source"] not in sources:
                raise VidmemError(f"a source of {sources}", repr(group["source"]), where.inner(f"groups.{name}.source"))


def diffusers_classes(ending: str) -> list[str]:
    """Names of the classes of the installed diffusers with an ending; empty where diffusers is not installed.

    They are read from the text of the package's __init__.py, because importing diffusers takes seconds.
    """
    found = importlib.util.find_spec("diffusers")
    if found is None or found.origin is None:
        return []
    contents = Path(found.origin).read_text(encoding="utf-8")
    return sorted(set(re.findall(rf'"([A-Z][A-Za-z0-9_]*{ending})"', contents)))


def _check_class(wanted: str, known: list[str], where: str, otherwise: str = "") -> None:
    if known and wanted not in known:
        near = difflib.get_close_matches(wanted, known, n=1, cutoff=0.75)
        raise VidmemError("a class of diffusers", repr(wanted), where, f"did you mean {near[0]!r}?" if near else otherwise)


def _check_pipeline(kind: str, name: str, model: Config, families: Mapping[str, str]) -> None:
    check_addresses(ConfigKey(f"{kind}.{name}"), model)
    if families and not model["trust_remote_code"] and "function" not in model:
        known = diffusers_classes("Pipeline")
        known += list(families.values()) if known else []
        otherwise = "a class of the repository's own needs trust_remote_code: true"
        _check_class(model["pipeline"], known, ConfigKey(f"{kind}.{name}.pipeline"), otherwise)
    if model.get("scheduler"):
        _check_class(model["scheduler"], diffusers_classes("Scheduler"), ConfigKey(f"{kind}.{name}.scheduler"))
    if model.get("given_frames") and not model["first_frame"]:
        raise VidmemError("first_frame: target with given_frames", "none", ConfigKey(f"{kind}.{name}.first_frame"))
    if model.get("device_map") and model["offload"] != "none":
        raise VidmemError("offload: none with a device_map", model["offload"], ConfigKey(f"{kind}.{name}.offload"))
    if model.get("first_frame") and model.get("unconditional"):
        raise VidmemError(
            "unconditional: 0 with a first frame", model["unconditional"], ConfigKey(f"{kind}.{name}.unconditional")
        )
    if model["frames"] < 1:
        raise VidmemError("frames >= 1", model["frames"], ConfigKey(f"{kind}.{name}.frames"))
