"""The prompts that a model is audited with: captions of the training set, lists, and unrelated prompts.

Start with audit_prompts.py. _audit/pipeline/curation ranks the captions of a large corpus.
"""
