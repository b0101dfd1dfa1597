"""Optional changes to how Snakemake behaves. Each file says what its patch gains, and what happens without it.

No result may depend on a patch: `_workflow/reruns/safeguards.py` protects a run that lacks one.
A patch stays only while no option, profile or logger plugin can do its work. Snakemake has no hook that changes a plan.
Start with `plan_hooks.py`.
"""
