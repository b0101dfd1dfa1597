"""Align a sample with a training video, so that their pixels can be compared.

Start with in_time.py, which finds the frames that correspond. in_space.py then lays one frame over the other.
"""
