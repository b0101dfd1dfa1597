"""Read samples that were generated elsewhere, from a list or a folder. Samples that cannot be read get a row, too."""

from pathlib import Path

from vidmem._audit.pipeline.files import extract_shard
from vidmem._audit.pipeline.listed_videos import sample_videos
from vidmem._audit.pipeline.records import Settings
from vidmem._audit.pipeline.settings import start_job
from vidmem._base.clip_shards import ClipShards
from vidmem._base.identity import shard_of
from vidmem._base.logs import LOGGER
from vidmem._inputs.listing.samples.listing import list_made, stray_files
from vidmem._inputs.listing.samples.reading import with_targets


def read_generated(corpus: str, model: str, spec: dict, shard: int, shards: int, output, settings=None) -> None:
    listed = list(list_made(model, spec))
    targets = ClipShards.listed(corpus).rows(one.target for one in listed)
    made = with_targets(listed, targets.set_index("clip_id"), Path(corpus).parent)
    if stray := stray_files(model, spec):
        names = ", ".join(stray[:100]) + f" and {len(stray) - 100} more" * (len(stray) > 100)
        LOGGER.warning("%d files are no clips. They are left out and not counted: %s", len(stray), names)
    work, settings = [one for one in made if shard_of(one[0].prompt_id, shards) == shard], settings or Settings()
    paths = {name: getattr(output, name, None) for name in ("clips", "guidance", "frames", "descriptors", "rows")}
    extract_shard(sample_videos(model, spec, work, settings.whole), settings, paths, spec["size"])


if "snakemake" in globals():
    settings, params, wildcards = start_job(snakemake), snakemake.params, snakemake.wildcards
    shard = int(wildcards.shard), params.shards
    read_generated(snakemake.input.corpus, wildcards.model, params.model, *shard, snakemake.output, settings)
