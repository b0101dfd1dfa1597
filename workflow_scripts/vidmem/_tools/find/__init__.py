"""Is this file in there? Look one file up in the training data and the samples of a finished audit.

Start with found_file.py, which searches. found_clips.py gives the answer.
"""
