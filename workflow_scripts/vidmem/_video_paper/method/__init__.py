"""The equations of the video paper, as functions of arrays.

Read content.py (Equations 1 and 2), motion.py (3 and 4), natural_motion.py (5) and magnitudes.py (6 to 8), in this order.
_metrics/registry.py offers the first three to an audit, beside our own metrics.
"""
