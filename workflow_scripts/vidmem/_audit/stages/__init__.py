"""The stages of an audit: functions that read files of a run, and write others. ../steps.py lists them in their order.

A stage opens its inputs with opening.py, and leaves the computing to ../pipeline. Its argument `clips` names a set.
A rule reruns when a module behind its stage changes, so each subject has a module of its own.
"""
