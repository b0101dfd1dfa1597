"""Which arrays of a file hold images or videos, and which hold other data or repeat another array.

Start with batches.py. ../folders/array_files.py lists the items.
"""
