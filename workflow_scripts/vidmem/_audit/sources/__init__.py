"""Which real items are the same: versions, overlaps, takes and look-alikes, and the training sources that they form.

Start with relations.py, which compares two items. versions.py grows the group around one, and table.py names the sources.
"""
