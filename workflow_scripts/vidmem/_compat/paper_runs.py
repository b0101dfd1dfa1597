"""Stored runs of configs/paper-video.yaml, paper-video-part.yaml and video-dit.yaml from releases up to 0.6.0.

These files now have other prompts, models and searches, which would replace thousands of GPU hours. So a run that a release
began goes on with the former values. Such a run has data, but no record of its protocol. Any start that makes data writes the
record before its first job, so that cluster jobs and later starts decide in the same way.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from contextlib import suppress
from copy import deepcopy
from pathlib import Path
from typing import Any

from ..errors import VidmemError
from .conversions import read_object
from .settings import section

_SHIPPED = ("paper-video", "paper-video-part")
_CORPUS = "webvid-laion"
_CHANGED_MODELS = ("lavie-laion", "videocrafter-laion", "videocrafter1")
_RAMVID_SAMPLES = 1000
_FORMER_RAMVID_SAMPLES = 2000


def protocol_file(run: str) -> Path:
    """The record of a run's protocol. It lies among the data, so that it is copied and deleted with them."""
    return Path("results", run, "data", "protocol.json")


def protocol_of(config: Mapping[str, Any], files: Iterable[tuple[Path | None, Mapping[str, Any]]]) -> dict[str, Any]:
    """The record of a run's protocol; {} for an audit that has nothing to do with the shipped files.

    Args:
        config: merged configuration, not yet checked.
        files: path and content of each of its files. A shipped one is known by its name or by its key `run`.

    Returns:
        `released`: whether a release began the run. If so, also which of the changed `models` it has, and its `ramvid_samples`.
        For video-dit.yaml only `untiled` counts: whether a release has decoded CogVideoX's samples without tiling.

    Raises:
        VidmemError: the record is damaged.
    """
    names = [config.get("run"), *(name for path, content in files for name in (path and path.stem, content.get("run")))]
    file = protocol_file(str(config.get("run")))
    if "video-dit" in names:
        return read_object(file) or {"released": False, "untiled": _has_untiled_samples(file.parent / "generated-cogvideox")}
    if not any(name in _SHIPPED for name in names):
        return {"released": False} if _ranked_by_duplicates(config) else {}
    if recorded := read_object(file):
        return recorded
    if file.exists():  # a guess could replace all samples
        hint = 'if 0.6.0 or an earlier release began this run, delete the file; else write {"released": false} into it'
        raise VidmemError("the record of the run's protocol", "a file that cannot be read", str(file), hint)
    if not any(file.parent.glob("*/*")) or any(file.parent.glob("*/paired-*")):  # no release had such shards
        return {"released": False}
    root = file.parents[1]
    planned = section(read_object(root / "sharding.json"), "corpora", _CORPUS, "samples")
    models = [name for name in _CHANGED_MODELS if name in planned or (root / f"prompts/{name}.parquet").exists()]
    return {"released": True, "models": models, "ramvid_samples": _stored_samples(root / "prompts/ramvid.parquet")}


def keep_released_protocol(config: dict[str, Any], protocol: Mapping[str, Any]) -> list[str]:
    """Give the configuration of a release's run its former values, in place. Return a notice if that changes anything."""
    if protocol.get("untiled") and section(config, "models", "cogvideox", "vae") == {"tiling": True}:
        del config["models"]["cogvideox"]["vae"]
        return [
            f"An earlier release began results/{config['run']}, so CogVideoX keeps its samples, and decodes without tiling."
        ]
    if not protocol.get("released"):
        return []
    kept = []
    if ranked := _ranked_by_duplicates(config):
        kept.append("its prompts (rank: curated)")
        for prompts in ranked:
            prompts["rank"] = "curated"
    ramvid = section(config, "models", "ramvid")
    if ramvid.get("unconditional") == _RAMVID_SAMPLES != protocol["ramvid_samples"]:
        ramvid["unconditional"] = protocol["ramvid_samples"]
        kept.append(f"its {ramvid['unconditional']:,} samples of RaMViD")
    if section(config, "motion").get("search") == "pairs":
        del config["motion"]["search"]
        kept.append("its search of the corpus by motion")
    if not kept:  # the file of a release, whose models are the user's choice
        return []
    models = _former_models(section(config, "models"), protocol["models"])
    if models.keys() != section(config, "models").keys():
        config["models"] = models
        kept.append("its models")
    return [
        f"An earlier release began results/{config['run']}, so this run keeps {', '.join(kept)}. "
        f"For the paper's protocol, start another run: --config run={config['run']}-2"
    ]


def _ranked_by_duplicates(config: Mapping[str, Any]) -> list[dict[str, Any]]:
    """The sections `prompts` with a rank that no release had."""
    prompts = (section(model, "prompts") for model in section(config, "models").values())
    return [keys for keys in prompts if keys.get("rank") == "duplicates"]


def _former_models(models: Mapping[str, Any], stored: list[str]) -> dict[str, Any]:
    """The models without the one that was added, and with those on LAION's prompts. Other models would repeat the searches."""
    laion = section(models, "modelscope-laion", "prompts")
    former = {}
    for name, model in models.items():
        is_shipped = section(model).get("corpus") == _CORPUS
        if is_shipped and name == "videocrafter1" and name not in stored:
            continue
        former[name] = model
        if is_shipped and laion and f"{name}-laion" in stored:
            on_laion = model | {"label": f"{model.get('label', name)}, LAION prompts", "prompts": laion}
            former.setdefault(f"{name}-laion", deepcopy(on_laion))
    return former


def _has_untiled_samples(folder: Path) -> bool:
    for table in folder.glob("*.clips.parquet"):
        from pyarrow import parquet

        with suppress(OSError, ValueError):  # the checks of the results report damage
            if rows := parquet.read_table(table, columns=["provenance"]).column(0).to_pylist():
                return not any('"tiling": true' in row for row in rows)
    return False


def _stored_samples(prompts: Path) -> int:
    """The number of RaMViD's samples in a stored run, whose user may have changed it."""
    from pyarrow import parquet

    try:
        return int(parquet.read_metadata(prompts).num_rows)
    except (FileNotFoundError, ValueError):  # not made yet; or damaged, which the checks of the results report
        return _FORMER_RAMVID_SAMPLES
