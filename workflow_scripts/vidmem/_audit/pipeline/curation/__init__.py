"""Curation of a corpus that no job can hold or compare with itself.

Clips and captions are cut into blocks, and one job compares a pair of blocks, a *tile*. No result depends on their number.
Start with signals.py, which merges the tiles of links.py and caption_tiles.py.
"""
