"""`vidmem audit --follow`: an audit that stays in one process, and grows with the folder that a trainer writes samples to.

Start with loop.py. It waits for complete files (arrivals.py), audits them (growing_audit.py), and reports (outputs.py).
"""
