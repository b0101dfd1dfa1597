"""Estimate the jobs, hours and storage of a run before it starts.

Start with cost.py. It multiplies the counts of workload.py by the measured rates of rates.yaml.
"""
