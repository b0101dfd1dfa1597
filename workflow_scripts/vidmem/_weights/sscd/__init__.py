"""Convert the published SSCD network to 8-bit integers, without torch.

Start with network.py.
"""
