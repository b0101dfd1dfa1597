"""Detect and mitigate memorization while a model generates or trains, and test whether it saw a collection.

Start with guard.py or watch.py. These join a model to the steps of _pipeline, so they lie above _models.
"""
