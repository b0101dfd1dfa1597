"""The metrics that an audit may use: those of the video paper (_video_paper/method), and our own, such as COFS.

Start with registry.py. Each metric has a record there, which all other packages read.
"""
