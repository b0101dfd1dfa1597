"""A researcher's own denoiser as a diffusers pipeline, so that everything that takes a pipeline takes it, too.

Start with `wrap` in call.py.
"""
