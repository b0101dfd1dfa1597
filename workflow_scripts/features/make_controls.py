"""Make one shard of the controls of a corpus. Every control names the clip it was made from."""

from vidmem._audit.calibrate.control_plan import CONTROL_COLUMNS
from vidmem._audit.calibrate.control_sets import controls_of
from vidmem._base.clip_table import clip_table
from vidmem._base.logs import progress, start_logging
from vidmem._base.store import ArrayWriter, save_table


def make_controls(inputs, corpus, name, controls, parts: int, seed: int, shard: int, shards: int, output, whole=None) -> None:
    """See controls_of."""
    made, rows = controls_of(inputs.frames, inputs.motion, corpus, name, controls, parts, seed, (shard, shards), whole), []
    with ArrayWriter(output.frames, (*corpus["size"], 3), "uint8") as writer:
        for row, clip in progress(made, "controls", unit="clip"):
            writer.append(clip)
            rows.append(row)
    save_table(output.clips, clip_table(rows, CONTROL_COLUMNS))


if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    params, wildcards = snakemake.params, snakemake.wildcards
    about = params.corpus, wildcards.corpus, params.controls, params.parts, params.seed, int(wildcards.shard), params.shards
    make_controls(snakemake.input, *about, snakemake.output, params.whole)
