"""The folder of a run.

paths.py    every path of a run
door.py     checks that a folder is a run's own, upgrades it, and locks it
opened.py   a run as a stage sees it, in a job of the workflow or in this process
"""
