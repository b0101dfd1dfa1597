"""Make sure that a model is on this machine, and record the hash of each of its files."""

from pathlib import Path

from vidmem._base.json_objects import read_object
from vidmem._base.logs import start_logging
from vidmem._base.store import save_json
from vidmem._config.audit import Audit
from vidmem._config.model_locations import hub_repository, parts_of
from vidmem._models.saved_files import earlier_record


def fetch_model(path: str, revision: str | None, parts: dict, destination: Path, variant: str | None = None) -> None:
    from vidmem._models.download import record_of_files

    earlier = read_object(earlier_record(destination))
    record = record_of_files(path, revision, parts, variant, earlier)
    if hub_repository(path):
        record["variant"] = variant
    save_json(destination, record)
    earlier_record(destination).unlink(missing_ok=True)


if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    # The parts of the model are no parameter of the rule, because its digest of the files names them, too.
    model = Audit(snakemake.config).model(snakemake.wildcards.model)
    fetch_model(snakemake.params.path, snakemake.params.revision, parts_of(model), Path(snakemake.output[0]), model["variant"])
