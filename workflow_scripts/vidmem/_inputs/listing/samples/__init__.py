"""Samples that were generated elsewhere, for example by a closed model.

Start with listing.py, which finds them in a list or a folder. reading.py turns them into frames.
inputs.py finds the images that an image-to-video model was given.
"""
