"""What the workflow asks about an inversion before it runs: whether the model allows it, and how long it takes.

Start with needs.py. These modules belong to the layer of _workflow, whose helpers they use.
"""
