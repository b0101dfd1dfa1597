"""Make the tables and figures of one subject, such as memorization: its module says what they show."""

from importlib import import_module

from vidmem._audit.pipeline.scans import scans_of
from vidmem._base.logs import start_logging
from vidmem._report.exhibits.catalogue import module_of
from vidmem._report.exhibits.run import Run

if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    params = snakemake.params
    run = Run(f"results/{snakemake.config['run']}", snakemake.input, snakemake.output, params.settings)
    with scans_of(snakemake):
        import_module("vidmem." + module_of(params.subject).replace("/", ".")).make(run)
