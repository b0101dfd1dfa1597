"""The files, columns and keys of every output but verdict.json and matches.csv, each with its meaning.

Start with layout.py. The reference pages are generated from these modules, and the tests compare written files with them.
No search or verification imports this folder, so that a new wording repeats neither.
"""
