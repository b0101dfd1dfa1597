"""What the Snakemake rules need around the jobs: setting up, checking and estimating a run, and showing its progress.

Start with the Snakefile: its `onstart` lists what happens before the first job.
"""
