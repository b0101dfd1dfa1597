"""The methods of step 4: measure what real videos and controls score, and derive the thresholds from that.

Start with calibration.py. margins.py says when a sample counts as memorized. _audit/pipeline/calibrate.py runs the step.
"""
