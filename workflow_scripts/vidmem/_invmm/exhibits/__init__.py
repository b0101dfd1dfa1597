"""The tables, the figures and the page of InvMM.

Start with paper.py, which has the paper's experiments. scores.py has our further ones, and makes all files of an audit.
"""
