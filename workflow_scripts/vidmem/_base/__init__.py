"""What every package needs: stored files, the feature cache, logs, seeds and statistics.

Start with store.py, which writes arrays and tables atomically, and clip_table.py, the table that all stages share.
"""
