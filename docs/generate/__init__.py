"""The generator of the manual's reference pages and of the verdict's schema.

Run `python -m docs.generate` in the root of a clone. Start with `command.py`, which lists the modules that generate files.
"""
