"""Read listed items as clips, from files, archives, tables and arrays.

Start with items/item.py, the record of one item. reading.py turns items into frames, and recording.py reads a whole video.
Which items a folder has is decided in listing/, one layer up.
"""
