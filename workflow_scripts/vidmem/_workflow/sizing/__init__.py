"""What follows from the size of each corpus: its shards, and the time and memory of each job.

Start with sharding.py. Every job reads this package with the rules, so importing it must load no heavy library.
"""
