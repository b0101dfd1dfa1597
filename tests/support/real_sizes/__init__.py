"""Jobs with models of the published sizes, without weights and without a GPU. Start with jobs.py."""
