"""How similar two clips are, by content (GSSCD) and by motion (OFS-k, COFS).

Start with `gsscd` in content.py. Each metric has a record in the registry, which all other packages read.
"""
