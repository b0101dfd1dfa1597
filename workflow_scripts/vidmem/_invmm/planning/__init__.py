"""What is asked about an inversion before it runs: whether the model allows it, and how long it takes.

Start with needs.py.
"""
