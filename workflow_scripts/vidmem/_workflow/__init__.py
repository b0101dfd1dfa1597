"""What the Snakemake rules need around the jobs: checking and estimating a run, and showing its progress.

Start with `hooks/lifecycle.py`, which lists what happens before the first job and after the last.
"""
