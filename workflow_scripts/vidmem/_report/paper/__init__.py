"""The tables and figures of the video paper (Chen et al. 2410.21669), by its protocol and whatever an audit configures.

Start with protocol.py. _report/exhibits/paper.py saves them, and docs/reference/methods/pairs.md has the method.
"""
