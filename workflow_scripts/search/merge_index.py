"""Merge the parts of a FAISS index of a corpus. The inverted lists go to a file of their own."""

from vidmem._audit.search.faiss_index import merge_indexes, open_index
from vidmem._audit.search.index_vectors import index_grid
from vidmem._audit.search.references import ReferenceShards
from vidmem._base.logs import start_logging
from vidmem._base.store import save_json
from vidmem._metrics.motion_comparison import configured_rule


def merge(inputs, search: dict, motion: dict, flow_grid: int, output) -> None:
    trained = open_index(inputs.trained, search["parameters"])
    about = {"factory": search["index"], "parameters": search["parameters"], "dimension": trained.d}
    about["count"] = merge_indexes(trained, inputs.parts, output.index)
    about["computed_by"] = ReferenceShards.listed(inputs.references, "motion" if motion else "content").provenance
    grid = index_grid(configured_rule(motion, inputs.background), search)
    full = not motion or grid == flow_grid
    about |= {"exact": search["index"] == "Flat" and full, "windows_of": motion.get("k", 0)}
    save_json(output.about, about | ({"grid": grid} if motion else {}))


if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    params = snakemake.params
    merge(snakemake.input, params.search, params.motion, params.flow_grid, snakemake.output)
