"""The methods of step 3: test by its pixels whether a pair that the search has found is a copy.

Start with `judge_pair` in copies.py. _pipeline/verify.py chooses the pairs, and runs the step.
"""
