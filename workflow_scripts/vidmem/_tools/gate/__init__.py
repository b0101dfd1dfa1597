"""The gate: is a model that was audited now worse than one that was audited before, or worse than a limit?

Start with comparison.py, which compares two verdicts. limits.py checks a single one.
"""
