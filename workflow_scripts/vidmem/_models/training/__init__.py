"""Train the small reference models, whose training data is known.

Start with train.py.
"""
