"""The video paper's three tables and its figures, which an audit writes to its folder `paper`.

Start with protocol.py, which has the paper's thresholds. folder.py makes all files.
"""
