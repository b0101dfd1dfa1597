"""The pages of a TIFF. Start with pages.py, which lists them; extraction.py makes a file of each.

Pillow walks all earlier pages to reach one, ends a damaged chain silently, and knows neither volumes nor ImageJ's large stacks.
"""
