"""Detect memorization while a model generates, from the guidance of its first denoising steps.

Start with by_steps.py, the paper's Table 3. evaluation.py compares all detectors, and detectors.py fits those of a guard.
"""
