"""All that vidmem knows of what earlier releases stored. No other module names a release.

Start with runs.py, which the door to a run calls: a run of 0.9.0 goes on, and an older one is refused.
layout.py says where the working files of such an older run lie, so that it still opens.
A verdict, its matches, a detector and a saved model may travel alone, so their readers call verdicts.py, matches.py,
detectors.py and models.py. These work in memory: no stored result is rewritten, and a value that a release did not store is
null. caches.py deletes the frames that releases left in the user's cache.
A run that 0.9.0 took over from 0.8.0 goes on, too. It keeps the defaults of defaults.py, and its samples and checkpoints
keep the identities of wrapped_samplers.py and inversions.py.
"""
