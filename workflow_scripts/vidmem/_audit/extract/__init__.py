"""The methods of step 1: compute SSCD descriptors and optical flow from frames, and store them.

Start with indexing.py, which gives the features of a whole video. _audit/pipeline/extract.py runs the step.
"""
