"""Split a set into a training side and a held-out side that share no footage.

Start with choice.py, which chooses the items. sides.py writes the two folders.
"""
