"""Write the configuration of a run from the folders and options of a command.

Start with folder_audit.py.
"""
