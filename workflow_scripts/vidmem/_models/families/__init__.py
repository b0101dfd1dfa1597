"""Models that diffusers does not have: their networks, pipelines and converters.

Start with records.py, which has one record for each family.
"""
