from vidmem._cli.command import snakemake_call
