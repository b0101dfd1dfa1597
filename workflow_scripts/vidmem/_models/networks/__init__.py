"""The weights of a single network: loading all of them, their names, and their number formats.

Start with strict_loading.py.
"""
