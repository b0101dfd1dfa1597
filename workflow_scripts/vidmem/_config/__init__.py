"""The configuration: reading it, checking it against the schema, and what follows from it.

Start with completion.py. audit.py derives the sets of clips and the files of a run from a checked configuration.
"""
