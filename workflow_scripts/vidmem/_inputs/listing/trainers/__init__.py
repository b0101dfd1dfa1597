"""What trainers write while they train: samples that are named by their step, and the weights of each checkpoint.

Start with sample_names.py. See docs/reference/trainers.md.
"""
