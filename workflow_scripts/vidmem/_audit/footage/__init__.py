"""Compare two real files: which footage they share, and which is the better version.

Start with shared_footage.py, then read versions.py.
"""
