"""What an audit needs of the machine: disk space and packages. Also the memory of its GPUs."""

from __future__ import annotations

import importlib.metadata
import importlib.util
import shutil
import tomllib
from collections.abc import Iterable, Mapping
from itertools import chain
from pathlib import Path

from packaging.requirements import Requirement
from packaging.utils import canonicalize_name
from packaging.version import InvalidVersion, Version

from ..._audit.extract.descriptors import preset_named
from ..._base.code_digest import imported_packages
from ..._base.machine.installed import FOR_MODELS, add_package, full_install, install_command, install_for_cuda_12
from ..._base.needs import Need, in_words
from ..._base.quantities import size_of
from ..._base.spans import Span, total
from ..._config.model_locations import model_places, named_models
from ..._config.schema import Config
from ..._models.saved_files import find_model, sentencepiece_files
from ..._run import paths
from ...errors import VidmemError
from ..estimate.downloads import presets_of
from ..estimate.sizes import size_audit
from ..estimate.storage import audit_storage

DISTRIBUTIONS = {"PIL": "pillow", "ale_py": "ale-py", "cv2": "opencv-python-headless", "faiss": "faiss-cpu",
                 "google": "protobuf", "huggingface_hub": "huggingface-hub", "skimage": "scikit-image",
                 "sklearn": "scikit-learn", "yaml": "pyyaml"}  # fmt: skip
"""Packages whose name for the installation differs from the name for the import."""
ACCELERATED = ("WanPipeline",)
"""Pipelines that diffusers can only load with accelerate, because parts of their networks stay in float32."""


def disk_need(config: Config, results: Path) -> Need:
    """Disk space for the results, as the estimate counts them. Models and corpora need further space."""
    place = next(folder for folder in [results.resolve(), *results.resolve().parents] if folder.is_dir())
    free = shutil.disk_usage(place).free
    try:
        sized = size_audit(config)
    except VidmemError as error:
        told = f"{size_of(Span.of(free))} free; results are not estimated: {in_words(error, False)}"
        return Need("Disk", str(results), "unknown", told)
    needed = total(audit_storage(sized))
    stored = sum(file.stat().st_size for file in paths.SHARD_FILE.find(results / config["run"], ending="npy"))
    told = f"about {size_of(Span.of(needed.high))} needed for results, "
    told += f"{size_of(Span.of(free))} free; models and corpora come on top"
    if needed.low > free + stored:
        remedy = "free disk space, or move results/ to a larger disk:\nmv results /large/disk/ && ln -s /large/disk/results ."
        return Need("Disk", str(results), "missing", told, remedy)
    return Need("Disk", str(results), "here" if needed.high <= free + stored and not sized.unknown else "unknown", told)


def package_needs(config: Config, scripts: Path, cache: Path) -> list[Need]:
    """Packages that jobs of this configuration import, with their versions.

    One row names all installed packages. A package has a row of its own if it is not installed or its version does not fit.

    Args:
        config: completed configuration.
        scripts: folder of the rules' scripts, with the library in it; cache: cache folder of the hub.
    """
    asked = {DISTRIBUTIONS.get(module, module): module for module in _imported(config, scripts, cache)}
    absent = {name: add_package(name) for name, module in asked.items() if importlib.util.find_spec(module) is None}
    absent = dict.fromkeys(absent, full_install()) if absent.keys() >= {*FOR_MODELS} else absent
    versions = ", ".join(f"{name} {version}" for name in asked if (version := _version(name)))
    rows = [Need("Packages", name, "missing", "not installed", remedy) for name, remedy in absent.items()]
    rows += _unfit(asked, stated_versions(scripts.parent / "pyproject.toml"))
    if config["device"] == "cuda" and "+cpu" in _version("torch"):
        remedy = install_for_cuda_12(with_torchvision="torchvision" in asked)
        rows.append(Need("Packages", "torch", "missing", f"{_version('torch')} computes on no GPU", remedy))
    return [*rows, Need("Packages", "installed", "here", versions)]


def stated_versions(path: Path) -> dict[str, Requirement]:
    """Requirements that a pyproject.toml states, including its extras, by normalised name; {} if it cannot be read."""
    try:
        project = tomllib.loads(path.read_text(encoding="utf-8"))["project"]
        lines = [*project["dependencies"], *chain.from_iterable(project.get("optional-dependencies", {}).values())]
        return {canonicalize_name(stated.name): stated for stated in map(Requirement, lines)}
    except OSError, ValueError, KeyError:  # UnicodeDecodeError, TOMLDecodeError and InvalidRequirement are ValueErrors
        return {}


def _unfit(names: Iterable[str], stated: Mapping[str, Requirement]) -> list[Need]:
    """Rows for installed packages whose version does not meet the stated requirement, or cannot be parsed."""
    rows = []
    for name in names:
        demanded, version = stated.get(canonicalize_name(name)), _version(name)
        if demanded is None or not version or fits(version, demanded):
            continue
        remedy = install_command(f'"{demanded.name}{demanded.specifier}"')
        rows.append(Need("Packages", name, "missing", f"{version} is installed, {demanded.specifier} needed", remedy))
    return rows


def fits(version: str, demanded: Requirement) -> bool:
    """Whether a version meets a requirement; False for text that is no version."""
    try:
        return demanded.specifier.contains(Version(version), prereleases=True)  # prereleases: a user's own builds fit, too
    except InvalidVersion:
        return False


def _imported(config: Config, scripts: Path, cache: Path) -> list[str]:
    """Modules that this configuration imports.

    They are the imports of the scripts without those that it never reaches, and modules that diffusers and transformers
    import by themselves.
    """
    sources = [source["kind"] for corpus in config["corpora"].values() for source in corpus["sources"]]
    moved = [m for m in named_models(config).values() if m.get("offload", "none") != "none" or m["pipeline"] in ACCELERATED]
    places = [place[:2] for model in named_models(config).values() for place in model_places(model).values()]
    folders = [folder for place in places if (folder := find_model(*place, cache))]
    asked = {
        "torchvision": config["flow"]["estimator"] != "dis",
        "onnxruntime": any(preset_named(preset).backend == "onnx" for preset in presets_of(config)),
        **dict.fromkeys(("onnx", "google"), any(preset_named(preset).backend == "integers" for preset in presets_of(config))),
        "ale_py": "gameplay" in sources,
        "accelerate": bool(moved),
        "sentencepiece": any(map(sentencepiece_files, folders)),
    }
    if not named_models(config) and all(preset_named(preset).backend == "onnx" for preset in presets_of(config)):
        asked |= dict.fromkeys((*FOR_MODELS, "ftfy", "peft", "tokenizers"), asked["torchvision"])
    found = {name for name in imported_packages(scripts) if asked.get(name, True)}
    return sorted(found | {name for name in ("accelerate", "sentencepiece") if asked[name]})


def _version(distribution: str) -> str:
    try:
        return importlib.metadata.version(distribution)
    except importlib.metadata.PackageNotFoundError:
        return ""
