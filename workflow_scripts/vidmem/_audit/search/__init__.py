"""The methods of step 2: nearest-neighbour search among the training videos, exactly or through a FAISS index.

Start with content_search.py or motion_search.py. _audit/pipeline/search.py runs the step.
"""
