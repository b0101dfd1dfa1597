"""Make the settings of the steps from the configuration of an audit."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import partial
from pathlib import Path
from typing import Any

from ..._config.audit import Audit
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
