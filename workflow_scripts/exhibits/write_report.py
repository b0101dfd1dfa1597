"""Write the report page of the audit: one HTML file with the answer, playing pairs, all prompts, all clips, and figures."""

from vidmem._base.logs import start_logging
from vidmem._report.exhibits.run import Run
from vidmem._report.pages.audit_page import write_report

if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    output, params = snakemake.output, snakemake.params
    run = Run(f"results/{params.settings['run']}", snakemake.input, output, params.settings)
    write_report(run, output[0], output[1] if len(output) > 1 else "", snakemake.threads)
