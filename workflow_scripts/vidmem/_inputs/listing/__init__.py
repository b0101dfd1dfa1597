"""List the items of a training set or a set of samples: which files count, and what their names and lists say about them.

Start with corpus.py. The guesses about a folder are in folders/, roles/, arrays/ and trainers/, and those about samples
in samples/. datasets/ reads the listed items. It does not import this package, so that a change here
repeats no search of unchanged items.
"""
