"""Estimate the jobs, hours and storage of a run before it starts.

Start with cost.py. It prices network evaluations by model_rates.py, and all other work by the cost model of `sizing`.
"""
