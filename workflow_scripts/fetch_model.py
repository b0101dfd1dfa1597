"""Make sure that a model is on this machine, and record the hash of each of its files."""

from pathlib import Path

from vidmem._base.logs import start_logging
from vidmem._base.store import save_json
from vidmem._config.audit import Audit
from vidmem._config.model_locations import parts_of
from vidmem._models.saved_files import EVERY_VARIANT, VARIANT_MARK


def fetch_model(path: str, revision: str | None, parts: dict, destination: Path, variant: str | None = EVERY_VARIANT) -> None:
    from vidmem._models.download import record_of_files

    record = record_of_files(path, revision, parts, variant)
    save_json(destination, record if variant == EVERY_VARIANT else record | {"variant": variant})


if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    # The parts of the model are no parameter of the rule, because its digest of the files names them, too.
    model = Audit(snakemake.config).model(snakemake.wildcards.model)
    variant = model["variant"] if VARIANT_MARK in snakemake.params.files else EVERY_VARIANT
    fetch_model(snakemake.params.path, snakemake.params.revision, parts_of(model), Path(snakemake.output[0]), variant)
