"""All that vidmem knows of what earlier releases stored. No other module names a release.

Start with runs.py, which the door to a run calls: a run of 0.8.0 goes on, and an older one is refused.
moved_run.py brings the working files of such a run to their places of today, and layout.py says where they lay.
A verdict, its matches, a detector and a saved model may travel alone, so their readers call verdicts.py, matches.py,
detectors.py and models.py. These work in memory: no stored result is rewritten, and a value that a release did not store is
null. inversions.py keeps the identity of checkpoints, and caches.py deletes the frames that releases left in the user's cache.
defaults.py has the defaults that a stored run keeps, and exhibits.py the former names of its tables and figures.
removed_names.py says what replaces a name that a configuration can no longer state.
"""
