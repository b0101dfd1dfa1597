"""Which of several files with the same footage is the one to keep.

Start with choice.py. An audit asks it about the training files that were memorized, and `vidmem duplicates` about all files.
"""
