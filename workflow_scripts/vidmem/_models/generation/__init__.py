"""Generate samples with any diffusers pipeline, and record its guidance for the detectors.

Start with adapter.py.
"""
