"""Split a set into a training side and a held-out side that share no footage.

Start with choice.py, which chooses the items, with the scenes of scenes.py. sides.py writes the two folders.
"""
