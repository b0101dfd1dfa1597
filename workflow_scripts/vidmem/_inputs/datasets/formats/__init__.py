"""Formats of data sets, such as archives, Parquet and WebDataset, with one module for each.

Start with cifar10.py, a short example. What is recognized inside a folder, such as a LeRobot data set,
is in _inputs/listing/folders.
"""
