"""File formats that hold arrays, read without torch and without running pickled code. They know nothing of images.

Start with `opening.py`, which recognizes a format and calls its reader. `stored.py` has what a reader returns.
"""
