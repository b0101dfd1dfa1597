"""In place of a figure that would show nothing: a picture that says why."""

from vidmem._base.logs import start_logging

if "snakemake" in globals():
    from vidmem._report.exhibits.column_figures import words_figure
    from vidmem._report.exhibits.figures import save_figure

    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    save_figure(words_figure("Nothing to show", snakemake.params.reason), snakemake.output[0])
