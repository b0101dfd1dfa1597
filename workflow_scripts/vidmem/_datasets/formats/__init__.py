"""Formats of data sets, such as archives, Parquet, WebDataset and LeRobot, with one module for each.

Start with cifar10.py, a short example.
"""
