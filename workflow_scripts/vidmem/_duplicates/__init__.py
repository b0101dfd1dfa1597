"""Clean a training set: find duplicates and leaks, choose what stays, and hold data out.

Start with _pipeline/duplicates.py, which finds the pairs. keeping.py then chooses which examples are kept.
"""
