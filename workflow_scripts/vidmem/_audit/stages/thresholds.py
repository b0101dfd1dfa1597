"""The thresholds in force."""

from __future__ import annotations

import json

from ..._config.descriptors import has_sscd_scale
from ..._run import paths
from ..._run.opened import OpenRun
from ..calibrate.thresholds import choose_in_force, save_in_force
from ..extract.scale import Scale


def write_thresholds(run: OpenRun) -> None:
    """Save the thresholds on every corpus: those that the configuration states, and else those of the calibration."""
    audit, config = run.audit, run.config
    stated = {kind: config[kind]["threshold"] for kind in audit.kinds}
    scale = Scale(has_sscd_scale(config["descriptors"]["preset"]))
    in_force = {}
    for corpus in audit.audited:
        file = run.path(paths.CALIBRATED_THRESHOLDS, corpus=corpus)
        calibrated = json.loads(file.read_text(encoding="utf-8")) if audit.is_calibrated() else {}
        in_force[corpus] = choose_in_force(stated, calibrated, config["calibration"].get("otherwise"), scale)
    save_in_force(run.path(paths.THRESHOLDS), in_force)
