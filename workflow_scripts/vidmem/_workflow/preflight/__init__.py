"""Check before the first job that a run has the data, models and machine that it needs.

Start with page.py, which collects all needs.
"""
