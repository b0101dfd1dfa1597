"""The generator of the manual's reference pages and of the verdict's schema. Run `python -m vidmem._reference` in a clone.

Start with `command.py`, which lists the modules that generate files. No audit imports this package.
"""
