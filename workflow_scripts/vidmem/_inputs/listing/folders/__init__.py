"""Understand a folder as a trainer leaves it: which files are footage, captions, masks or frames of one video.

Start with folder.py.
"""
