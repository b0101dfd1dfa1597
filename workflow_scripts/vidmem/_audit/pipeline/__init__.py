"""Run the five steps of an audit over a set of videos, and save what they give.

Each step has a module of its name here, and a package beside this one that holds its methods. Start with ../steps.py.
"""
