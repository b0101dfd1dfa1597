"""Find, download and check the weights of the networks that the metrics use.

Start with fetch.py. pinned.py lists the files, with their sources and hashes.
"""
