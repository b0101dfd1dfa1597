"""The command `vidmem`.

Start with command.py. It turns a command line into a configuration and a call of Snakemake.
"""
