"""Write the thresholds in force on every corpus, from the configuration or from the calibration."""

import json
from pathlib import Path

from vidmem._audit.calibrate.thresholds import choose_in_force, save_in_force
from vidmem._audit.extract.scale import Scale
from vidmem._base.logs import start_logging


def write_thresholds(
    calibrated: list[str],
    corpora: list[str],
    stated: dict[str, float | str],
    destination,
    otherwise: float | None = None,
    has_scale: bool = True,
) -> None:
    chosen = [json.loads(Path(path).read_text(encoding="utf-8")) for path in calibrated] or [{}] * len(corpora)
    in_force = {
        name: choose_in_force(stated, own, otherwise, Scale(has_scale)) for name, own in zip(corpora, chosen, strict=True)
    }
    save_in_force(destination, in_force)


if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    params = snakemake.params
    write_thresholds(
        snakemake.input.calibrated, params.corpora, params.stated, snakemake.output[0], params.otherwise, params.has_scale
    )
