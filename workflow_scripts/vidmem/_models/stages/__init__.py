"""The stages that fetch, prompt, run and train models; see _run/opened.py.

A stage imports torch and the hub inside its function, because its job must first claim a `device` and go offline.
"""
