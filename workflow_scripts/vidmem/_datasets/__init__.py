"""List the items of a training set or a set of samples, and read them as clips.

Start with items/item.py. listing.py turns a configured source into items, and reading.py turns items into frames. Each part
builds on those before it: items/, roles/, formats/, folders/, the modules of this folder, samples/.
"""
