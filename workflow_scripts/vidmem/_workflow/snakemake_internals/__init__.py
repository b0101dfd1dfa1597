"""All that vidmem uses of Snakemake and its SLURM plugin beyond their documented interfaces.

`invocation.py` and `plan.py` only read: what was asked for, and which jobs will run. We see Snakemake through these two.
`terminal.py` leads to our logger plugin.
`patches/` changes how Snakemake behaves, and every patch is optional. Start with `patching.py`, which turns them on.
"""
