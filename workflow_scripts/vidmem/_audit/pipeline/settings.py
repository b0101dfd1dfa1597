"""Make the settings of the steps from the configuration of an audit, or of one of its jobs."""

from __future__ import annotations

import os
from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Any

import cv2

from ..._base.logs import start_logging
from ..._base.machine.devices import device_of_job
from ..._config.audit import FLOW_FOLLOWS, Audit
from ..._config.coverage import LONGEST_VIDEO_S
from ..._config.first_pass import has_first_pass
from ..extract.indexing import Describer
from .records import Calibration, Flow, Search, Settings


def section_of(record: Any, keys: Mapping[str, Any]) -> Any:
    """A section of the configuration as a Flow, a Search or a Calibration."""
    return record(**{name: keys[name] for name in record._fields if name in keys})


def settings_of(
    audit: Audit, name: str, weights: Path | str = "", flow_weights: Sequence[str] = (), threads: int = 1, device: str = "cpu"
) -> Settings:
    """The settings of an audit for one of its sets, such as 'corpus-films'; see Describer for the other arguments."""
    config = audit.config
    corpus = audit.config["corpora"][audit.corpus_of(name)]
    fits = [source["fit"] for source in corpus["sources"]]
    describer = partial(Describer, weights=weights, threads=threads, device=device, batch=config["descriptors"]["batch"])
    preset = audit.preset_of(name)
    stored_preset = audit.stored_preset_of(name)
    return Settings(
        whole=audit.corpus_of(name) in audit.whole,
        frames=corpus["frames"],
        size=tuple(corpus["size"]),
        fit=max(fits, key=fits.count),
        longest_s=float(config.get("longest_video_s", LONGEST_VIDEO_S)),
        first_pass=has_first_pass(config),
        only_pairs=audit.only_pairs,
        describe=describer(stored_preset),
        describe_fully=describer(preset) if preset != stored_preset else None,
        flow=section_of(Flow, audit.stored_flow),
        flow_weights=Path(flow_weights[0]) if flow_weights else None,
        search=section_of(Search, config["search"]),
        calibration=section_of(Calibration, config["calibration"]),
        metrics={kind: config[kind]["metric"] for kind in audit.kinds},
        thresholds={kind: config[kind]["threshold"] for kind in audit.kinds},
        seed=config["seed"],
        device=device,
        threads=threads,
        shards=len(audit.shards_of(name)),
    )


def _set_of_job(job: Any) -> str:
    """The name of the set of videos that a job works on, such as 'corpus-films'."""
    if job.wildcards.get("set"):
        return job.wildcards.get("set")
    if job.wildcards.get("model"):
        return f"generated-{job.wildcards.get('model')}"
    corpus = job.wildcards.get("corpus") or job.params.corpus
    return f"corpus-{corpus}"


def start_job(job: Any) -> Settings:
    """Start the log of a job, given the object `snakemake` of its script, and return the settings for its set."""
    start_logging(job.log[0], job.scriptdir, job.params)
    # Only optical flow gains from OpenCV's threads. In other jobs they would spin while the network needs the cores.
    cv2.setNumThreads(job.threads if job.output.get("flows") else 1)
    name = _set_of_job(job)
    weights = job.input.get("weights") or ""
    device = device_of_job(job.config["device"], job.resources.get("gpu", 0))
    settings = settings_of(Audit(job.config), name, weights, job.input.get("flow_weights", ()), job.threads, device)
    search = section_of(Search, job.params.get("search", {}))  # a rule may keep it off the GPU
    return replace(settings, search=search, flow_follows=settings.whole and FLOW_FOLLOWS in os.environ)
