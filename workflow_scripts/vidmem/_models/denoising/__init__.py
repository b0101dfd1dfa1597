"""Call the denoiser of any pipeline as the pipeline itself does, but with latents and timesteps of our choice.

Start with called_model.py. What it knows of a pipeline is observed in the dry runs of dry_runs.py, and not listed by class.
"""
