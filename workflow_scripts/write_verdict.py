"""Write the machine-readable verdict of the audit after a check against its schema."""

from pathlib import Path

from vidmem.analysis.rates import shares
from vidmem.analysis.results import Results
from vidmem.analysis.verdict import check_verdict, verdict_of
from vidmem.base.code_digest import workflow_folder
from vidmem.base.logs import start_logging
from vidmem.base.store import save_json, save_text
from vidmem.exhibits.statement import asked_with, copies_of, statement_of

if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    settings = snakemake.params.settings
    run = Results(Path(snakemake.output[0]).parent, snakemake.input, settings)
    verdict = verdict_of(run)
    check_verdict(verdict, workflow_folder() / "rules/schemas/verdict.schema.yaml")
    save_text(snakemake.output[1], statement_of(verdict, settings, copies_of(run), asked_with(run, shares(run))))
    save_json(snakemake.output[0], verdict)
