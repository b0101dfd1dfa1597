"""Load diffusion models, and generate, invert or train with them. This needs the full install, with torch.

Start with loading.py. Modules that only read a model's saved files import no torch, because the workflow plans with them.
"""
