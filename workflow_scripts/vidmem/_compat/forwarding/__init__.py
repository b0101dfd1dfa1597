"""Keeps the Python names of releases up to 0.3.0 importable, which had no private packages. Start with hook.py.

If you change what tests/museum/names lists, add a line to one of three tables:

    you moved or split a module                     old_modules.py
    you renamed a name, a parameter or a field      renamed.py
    you changed what a call takes or returns        old_calls.py

Code that only old programs use lies here, too, and is named in old_modules.py. It may import any package.
"""
