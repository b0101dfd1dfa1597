"""Write the answer on content, and where each sample matches, without waiting for motion."""

from typing import Any

from vidmem._audit.pipeline.scans import scans_of
from vidmem._base.logs import start_logging
from vidmem._base.store import save_csv, save_json, save_text
from vidmem._report.content_answer import ContentResults, content_answer

if "snakemake" in globals():
    snakemake: Any
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    settings = snakemake.params.settings
    with scans_of(snakemake):
        lines, matches, answers = content_answer(ContentResults(f"results/{settings['run']}", snakemake.input, settings))
    save_csv(snakemake.output.table, matches)
    save_json(snakemake.output.answers, answers)
    save_text(snakemake.output.text, "\n".join(lines) + "\n")
