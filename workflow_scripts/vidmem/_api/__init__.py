"""The Python calls that `vidmem` exports, and what they return.

Start with calls.py, which has `compare` and `scan`. They turn their arguments into files and run the steps of _audit.
"""
