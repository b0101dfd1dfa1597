"""InvMM: measure memorization by searching for a distribution of initial noise that reproduces a training item.

Start with objective.py, the loss. engine.py minimizes it.
"""
