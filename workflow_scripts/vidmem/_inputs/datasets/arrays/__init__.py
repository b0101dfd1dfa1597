"""Images and videos that are stored as arrays or tensors.

Start with layout.py. `containers` reads the file formats, and _inputs/listing/arrays decides which arrays of a file are items.
"""
