"""Preflight: what does the configured audit need, and which of it is on this machine?

Takes: the configuration, and files and packages on this machine. It reads no result of the audit and runs none of its jobs.
Makes: a page at the end of the run, and its content as JSON.
"""


# The rule has no output, so that a preflight runs whenever somebody asks for it, and no rule depends on it.
rule preflight:
    log:
        f"{audit.root}/logs/preflight.log",
    localrule: True
    conda:
        TORCH_ENVIRONMENT
    params:
        config=config,
        command=called_as(),
        # If Snakemake makes an environment for each stage, the stages do not use the packages of the present environment.
        packaged=not invocation.deploys_software,
        site=site_of_jobs,
    script:
        "../workflow_scripts/preflight.py"


# One real sample of each model, at few steps. A pipeline can pass the preflight, which reads files only, and fail every sample.
rule trial:
    input:
        records=below(*(f"models/{name}.json" for name in audit.asked)),
    log:
        f"{audit.root}/logs/trial.log",
    conda:
        TORCH_ENVIRONMENT
    threads: threads_of("trial", share_of_cores(1))
    resources:
        **resources_of("trial"),
    script:
        "../workflow_scripts/trial.py"
