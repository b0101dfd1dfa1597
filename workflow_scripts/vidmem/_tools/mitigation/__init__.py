"""Keep a model from copying while it generates, and measure whether the copies are gone or only hidden.

Start with adjustment.py, the method. guard.py applies it for people who serve a model.
"""
