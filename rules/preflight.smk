"""Before a run: what does the audit need, which of it is on this machine, and what will it cost?

Takes: the configuration, the lists that it names, and files and packages on this machine.
Makes: a page on the terminal, and its content as JSON. The rules have no output, so they run whenever somebody asks for them.
"""

import sys

from vidmem._config.first_look import is_of_folders


rule preflight:
    log:
        log_of("preflight"),
    localrule: True
    conda:
        TORCH_ENVIRONMENT
    params:
        config=config,
        command=this_run.command(),
        # If Snakemake makes an environment for each stage, the stages do not use the packages of the present environment.
        packaged=not invocation.deploys_software,
        site=job_sizes.site,
        cluster=lambda wildcards: this_run.cluster_options(),
    script:
        "../workflow_scripts/on_request/preflight.py"


# One real sample of each model, at few steps. A pipeline can pass the preflight, which reads files only, and fail every sample.
rule trial:
    input:
        records=audit.each(paths.MODEL_RECORD, model=audit.asked),
    log:
        log_of("trial"),
    conda:
        TORCH_ENVIRONMENT
    threads: threads_of("trial", share_of_cores(1))
    resources:
        **resources_of("trial"),
    script:
        "../workflow_scripts/on_request/trial.py"


rule estimate:
    log:
        log_of("estimate"),
    localrule: True
    conda:
        TORCH_ENVIRONMENT
    params:
        # The Python that runs Snakemake, because Snakemake counts the jobs and the environment of a stage may not have it.
        python=sys.executable,
        snakefile=invocation.snakefile,
        config=config,
        destination=audit.path(paths.ESTIMATE),
        of_folders=any(map(is_of_folders, invocation.configfiles())),
        on_cluster=invocation.is_for_cluster and invocation.gpu_limit != 0,
    script:
        "../workflow_scripts/on_request/estimate.py"
