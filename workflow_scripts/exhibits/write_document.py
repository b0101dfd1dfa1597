"""Write paper.tex, the LaTeX document that shows the papers' tables and figures."""

from typing import Any

from vidmem._report.stages.document import write_document
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    write_document(open_run(snakemake), snakemake.params.files)
