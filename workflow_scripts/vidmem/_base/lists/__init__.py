"""Read the lists that people give us, such as CSV, JSON Lines and Excel files.

Start with list_files.py, the one reader for all of them.
"""
