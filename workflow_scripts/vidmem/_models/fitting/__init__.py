"""How a model is loaded: its number format, offload and tiling, and the device that they must fit.

Start with `choice.py`, which decides that for `audit`, `invert`, `trial` and the jobs of the workflow.
"""
