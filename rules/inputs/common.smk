"""The names that the rules of all stages use. docs/reference/workflow.md explains them."""

from vidmem._base.code_digest import PLANNED, digest_files
from vidmem._config.audit import FEATURES, audited_keys, shown_keys
from vidmem._run import paths
from vidmem._upgrade.wrapped_samplers import inversion_recipe, samples_recipe
from vidmem._workflow.run.devices import may_get_gpu, search_settings
from vidmem._workflow.run.job_sizes import JobSizes
from vidmem._workflow.run.priorities import FOR_CONTENT, FOR_PAGE, FOR_VERDICT, by_set
from vidmem._workflow.run.user_files import digest_prompt_files, user_inputs
from vidmem._workflow.run.wildcards import ANY_SET, none_of, one_of
from vidmem._workflow.snakemake_internals.patching import SWITCH, are_switched_off
from vidmem.errors import VidmemError

invocation = this_run.invocation
digest_of = this_run.digest_of
weights_of = this_run.weights_of
RECIPES = this_run.recipes

job_sizes = JobSizes(audit, invocation)
resources_of = job_sizes.resources_of
threads_of = job_sizes.threads_of
share_of_cores = job_sizes.share_of_cores

AUDITED = audited_keys(config)
SEARCH = search_settings(this_run)

TORCH_ENVIRONMENT = "../envs/torch.yaml" if may_get_gpu(this_run) else "../envs/torch-cpu.yaml"
DESCRIPTOR_ENVIRONMENT = TORCH_ENVIRONMENT if audit.descriptor_gpus else "../envs/media.yaml"  # ONNX needs no torch
SEARCH_ENVIRONMENT = "../envs/search-gpu.yaml" if config["search"]["gpu"] else "../envs/search-cpu.yaml"


def log_of(job):
    """Path of the log of a job, such as 'decide' or 'score_clips/{set}'."""
    return audit.path(paths.LOG, job=job)


def benchmark_of(job):
    """Path of the time and memory of a job, named as its log is."""
    return audit.path(paths.BENCHMARK, job=job)


wildcard_constraints:
    run=one_of([audit.run]),
    corpus=one_of(config["corpora"]),
    model=one_of(audit.models),
    mitigation=one_of(audit.mitigations),
    set=ANY_SET,
    shard=r"\d+",
    part=r"\d+",
    slice=r"\d+",
    kind="[a-z-]+",


# Not every executor hands the whole environment to its jobs.
if are_switched_off():

    envvars:
        SWITCH,


include: "corpus.smk"
include: "videos.smk"
