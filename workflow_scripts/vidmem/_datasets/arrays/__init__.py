"""Images and videos that are stored as arrays or tensors.

Start with batches.py. `containers` reads the file formats, and ../folders/array_files.py lists the items.
"""
