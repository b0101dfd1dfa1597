"""The modular pipelines of diffusers, which are made of blocks and name their components in modular_model_index.json.

Start with classic_form.py, by which all other code can treat such a pipeline like any other. modular_loading.py, one folder up,
loads its files.
"""
