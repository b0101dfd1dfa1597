"""Write paper.tex, the LaTeX document that shows the papers' tables and figures."""

from typing import Any

from vidmem._base.logs import start_logging
from vidmem._base.store import save_text
from vidmem._report.exhibits.paper_document import document_of

if "snakemake" in globals():
    snakemake: Any
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    save_text(snakemake.output[0], document_of(snakemake.params.files))
