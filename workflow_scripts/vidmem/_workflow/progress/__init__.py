"""Show how far a run is, and how long it will still take.

Start with run_display.py.
"""
