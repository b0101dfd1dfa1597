"""Decode one video or image into frames, and crop, resize or choose among these frames.

Start with decode.py. Which files belong to a data set is the job of datasets/.
"""
