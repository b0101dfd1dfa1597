"""Was a whole collection of clips in the training data? The clips are tested together, against clips that no model saw.

Start with inquiry.py. It measures each clip by measured_clips.py, and tests them by evidence.py.
"""
