"""Tell the result of an audit: the verdict, the summary in the terminal, the gate, pages, tables and figures.

Start with verdict.py. Only the packages below this one import matplotlib.
"""
