"""The record of one video or image before it is read, and what all listings share.

Start with item.py. places.py says how an item inside an archive, an array or a table is addressed.
"""
