"""`vidmem duplicates`: find the duplicates and leaks of a training set, and list the files to keep.

Start with search.py, which finds the pairs. _audit/keeping then chooses which examples are kept, and answer.py tells it.
"""
