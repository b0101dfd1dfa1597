"""The checked and completed configuration, and helpers that the stages share. Standard library only: every job reads this."""

import functools
import json
import os
import re
import sys
from pathlib import Path

from vidmem._config.audit import LISTED_SHARDS, MODEL_RULES, PLAYED, Audit, generation_keys, inversion_keys, probe_keys
from vidmem._config.audit import audited_keys
from vidmem._datasets.listing_files import KEPT_LISTS
from vidmem._config.typed_settings import type_settings
from vidmem._base.machine.allocation import keep_freed_memory
from vidmem._base.code_digest import PLANNED, digest_files, digest_script
from vidmem._config.paths import Origin, keep_typed, resolve_paths
from vidmem._base.machine.gpu_driver import visible_gpus
from vidmem._workflow.plugin_recipes import recipes_with_plugins
from vidmem._config.strict_yaml import read_strictly
from vidmem._config.coverage import why_not_whole
from vidmem._config.completion import complete_config, conversion_of, preset_notices
from vidmem._config.schema import load_schema
from vidmem._config.sharding import MINIATURE
from vidmem.errors import VidmemError
from vidmem._report.exhibits import catalogue as exhibits
from vidmem._models.families.records import official_call
from vidmem._models.trainer_outputs import loose_notices, place_trainings
from vidmem._compat.conversions import find_conversions, read_object
from vidmem._compat.settings import translate
from vidmem._workflow.sizing import gpus as gpu_layout
from vidmem._workflow.setup import sides as _sides
from vidmem._workflow.sizing.costs import CostModel
from vidmem._workflow.sizing.requests import Requests
from vidmem._workflow.sizing.sharding import keep_sharding, shard_audit
from vidmem._models.prompts.sample_prompts import n_changed

keep_freed_memory(os.environ)


def _allowed_gpus():
    """Number of the GPUs of this machine that the run may use."""
    present = len(visible_gpus())
    return present if invocation.gpu_limit is None else min(present, invocation.gpu_limit)


def _given_gpus():
    """Number of the GPUs of this machine that the run may use, on which torch computes, and that have free memory."""
    from vidmem._base.machine.devices import hide_unusable_or_full

    if not invocation.is_main_process or not invocation.is_local:
        return 0
    if visible_gpus() and (fault := hide_unusable_or_full()):
        print(f"This audit is laid out without a GPU that is here, because {fault}", file=sys.stderr)
    return _allowed_gpus()


names, families, user_files, said = {}, {}, [], []
if invocation.is_main_process:  # the process of a job reads a configuration that the main process has checked
    from vidmem._models.families.records import family_pipelines
    from vidmem._workflow.registries import registered_names

    try:
        names, families = registered_names(), family_pipelines()
    except VidmemError as error:
        raise WorkflowError(f"A plugin is broken.\n{error}") from None
    user_files = sorted(Path(HOME, "profiles").glob("*/*.yaml"))
try:
    for file in user_files:
        read_strictly(file)
    # Snakemake has read them already, and told nobody of a key that stands twice, or which file set a path.
    given = [Origin(Path(file).absolute(), read_strictly(file) or {}) for file in invocation.configfiles()]
    keep_typed(config, invocation.config_words, ("clip", "clip_levels", "against", "collection", "unseen"))
    schema = load_schema(HOME / "rules/schemas/config.schema.yaml", names)
    type_settings(config, invocation.config_values, schema)
    notices = resolve_paths(config, [*given, Origin(None, invocation.config_values)], Path.cwd())
    notices += translate(config)
    # The jobs of a run take the checkpoints that its start found, though the training may go on.
    CHECKPOINTS = Path(".snakemake/checkpoints", f"{config.get('run')}.json")
    trainings = place_trainings(config, {} if invocation.is_main_process else read_object(CHECKPOINTS))
    notices += trainings.notices
    _GPUS = gpu_layout.spread(config, _given_gpus)
    # A start that has jobs keeps what it said there, so that later starts of the run do not repeat it.
    NOTICES = Path(".snakemake/notices", f"{config.get('run')}.txt")
    if invocation.is_main_process:
        said = NOTICES.read_text(encoding="utf-8").splitlines() if NOTICES.is_file() else []
        print(*(f"{notice}\n" for notice in notices if notice not in said), sep="", end="", file=sys.stderr)
    # The dictionary is changed in place, because Snakemake passes this object to the scripts.
    completed = complete_config(config, schema, families, official_call)
    os.environ[KEPT_LISTS] = os.path.abspath(f"results/{completed['run']}/lists")
    if invocation.is_main_process and (late := loose_notices(completed)):
        print(*(f"{notice}\n" for notice in late if notice not in said), sep="", end="", file=sys.stderr)
        notices += late
    if invocation.is_main_process and (departures := preset_notices(completed, schema)):
        print(*departures, file=sys.stderr)  # at every start: the name of the preset promises other values
    if invocation.is_main_process and (unmet := why_not_whole(completed)):
        print(f"The {unmet}.", file=sys.stderr)
    # As with checkpoints, the jobs of a run take what its start found.
    FOLDERS = Path(".snakemake/folders", f"{config.get('run')}.json")
    folder_keys, _left_out = _sides.settle(completed) if invocation.is_main_process else (read_object(FOLDERS), [])
    _sides.add_keys(completed, folder_keys)
    print(*(f"{notice}\n" for notice in _left_out), sep="", end="", file=sys.stderr)
    find_conversions(completed, [origin.content for origin in given], conversion_of)
    shard_audit(completed, config, _GPUS, is_job=not invocation.is_main_process)
    completed |= json.loads(os.environ.get(MINIATURE) or "{}")
    config.clear()
    config.update(completed)
    RECIPES = recipes_with_plugins(config)
except VidmemError as error:
    raise WorkflowError(f"The configuration does not hold.\n{error}") from None

audit = Audit(config)
AUDITED = audited_keys(config)
# Every job finds the feature cache by these variables. They are no parameters, because the cache changes no result.
_cache = config.get("cache", {})
_cache_variables = {
    "VIDMEM_CACHE": _cache.get("path") if _cache.get("use", True) else "off",
    "VIDMEM_CACHE_GB": _cache.get("limit_gb"),
}
os.environ.update({name: str(value) for name, value in _cache_variables.items() if value})
# Path of an input -> `content`, a digest of it, and `since`, the time from which it has had that content. The file lies among the
# results, so that a copy of them has it.
CONTENTS = Path(audit.root, "inputs.json")
CLIP_RANKS = range(1, PLAYED + 1)
# Where no job can get a GPU, `--sdm conda` installs torch without CUDA. The nodes of a cluster may have GPUs.
ON_THIS_MACHINE = invocation.is_local and not invocation.is_cluster_job
NO_GPU = config["device"] == "cpu" or (ON_THIS_MACHINE and not visible_gpus())
TORCH_ENVIRONMENT = "../envs/torch-cpu.yaml" if NO_GPU else "../envs/torch.yaml"
DESCRIPTOR_ENVIRONMENT = TORCH_ENVIRONMENT if audit.descriptor_gpus else "../envs/media.yaml"  # ONNX needs no torch
EMPTY_FIGURES = exhibits.why_empty(audit)  # explain_figure makes them if they are asked for
INVERSION_TABLES = [name for name, entry in exhibits.TABLES.items() if entry.subject == "inversion"] if audit.inversions else []
INVERSION_FIGURES, FIGURES = (
    [
        name
        for name, entry in exhibits.FIGURES.items()
        if (entry.subject == "inversion") == inverted and name not in EMPTY_FIGURES
    ]
    for inverted in (True, False)
)
LEFT_OUT = {"inversion", *([] if audit.mitigations else ["mitigation"]), *([] if audit.region_shards else ["regions"])}
TABLES = [name for name, entry in exhibits.TABLES.items() if entry.subject not in LEFT_OUT]


def one_of(names):
    """Regular expression that matches exactly these names; without names it matches nothing."""
    return "|".join(re.escape(name) for name in names) or "(?!)"


def none_of(names):
    """Regular expression that matches the name of every set of clips except these."""
    return f"(?!({one_of(names)})/)(corpus|controls|generated|mitigated)-[a-z0-9-]+"


wildcard_constraints:
    run=re.escape(audit.run),
    corpus=one_of(config["corpora"]),
    model=one_of(audit.models),
    mitigation=one_of(audit.mitigations),
    set="(corpus|controls|generated|mitigated)-[a-z0-9-]+",
    shard=r"\d+",
    part=r"\d+",
    slice=r"\d+",
    kind="[a-z-]+",


def share_of_cores(jobs=config["shards"], gpus=0):
    """Threads of each of `jobs` jobs that fill the machine together; by default there is one job for each shard.

    Jobs that decode for a network on a GPU state their `gpus`. Only one of them runs on each GPU, so fewer share the cores.
    """
    cores = invocation.cores or 1
    if gpus and config["device"] in ("auto", "cuda") and (allowed := _allowed_gpus()):
        jobs = min(jobs, allowed // gpus)
    return max(1, cores // max(1, jobs))


_requests = Requests(CostModel(audit, own_environments=invocation.deploys_software), invocation.default_resources())


def threads_of(rule_name, locally=None):
    """Threads of a rule's jobs: on a cluster those that their work needs, and else `locally`.

    Without `locally`, a job gets the same here as on a cluster, as far as --cores allows.
    """
    return lambda wildcards: locally if locally and not invocation.is_for_cluster else _requests.threads(rule_name, wildcards)


def resources_of(rule_name):
    """GPUs, memory and time of a rule's jobs. They follow from its row in vidmem/_workflow/sizing/costs.yaml."""
    return _requests.resources(rule_name)


def site_of_jobs(wildcards):
    """Where the jobs will run, and with which limits: the fields of the preflight's Site."""
    return {
        "executor": "" if invocation.is_local else invocation.executor,
        "default_resources": invocation.default_resources(),
        "rule_settings": invocation.rule_settings(),
        "limits": invocation.limits(),
        "deploys_software": invocation.deploys_software,
    }


def keep_layout():
    """Record the sharding of a run that makes results, and once it makes data, the number of GPUs that it was sharded for."""
    made = [path for job in plan.due() for path in job.output if path.startswith(f"{audit.root}/")]
    if made:
        makes_data = any(path.startswith(f"{audit.root}/data/") for path in made)
        keep_sharding(config, _GPUS if makes_data else 0)


def here(paths):
    """The given files that exist. An audit can be planned without its files; check_needs stops a run that lacks them."""
    return [path for path in paths if Path(path).exists()]


def user_inputs(paths):
    """The user's files as inputs of a rule, which has their digest among its parameters.

    A path is left out if Snakemake would read a part of it as a wildcard or a variable, or could not record it.
    """
    return [path for path in here(paths) if path.isprintable() and not re.search(r"[{}]|<\w+>", path)]


def outlived_figures():
    """Paths of figures that another configuration of this run left, and that show nothing now. They are made again."""
    return here(f"{audit.root}/figures/{name}.png" for name in EMPTY_FIGURES)


def digest_of(script, *modules):
    """Digest of a script and of all library modules that it imports, or that are named. A cheap stage carries it and reruns when it changes.

    Only the main process computes the digest, for its plan. The process of a job on a cluster takes PLANNED instead.
    """
    return digest_script(SCRIPTS, script, *modules) if invocation.is_main_process else PLANNED


def digest_prompt_files(paths, columns=None):
    """Digest of lists of prompts. It tells those whose comments and options releases took for prompts."""
    return digest_files(*paths) + "-options" * any(n_changed(path, columns) for path in paths)


@functools.cache
def chosen_weights(name):
    """The weights of a name that this run takes; see vidmem/_weights/of_run.py."""
    from vidmem._weights.of_run import weights_of_run

    return weights_of_run(config, name)


def weights_of(name):
    """Path of fetched weights. The jobs of a run take the file that its start chose and noted."""
    if invocation.is_main_process:
        return chosen_weights(name).file.as_posix()
    usual = f"results/weights/{name}"
    return next((path for path in read_object(CONTENTS) if path.startswith(f"{usual}-")), usual)


def corpus_records(wildcards):
    """Paths of the records of the data sets that the fetch stage downloads for a corpus."""
    return audit.fetched_sources(wildcards.corpus)


def region_lists(role):
    """Path of the list of the regions of a corpus or of its controls; none where regions are not looked up."""
    return [f"{audit.root}/data/{role}-{{corpus}}/shards-regions.json"] if "regions" in audit.kinds else []


def corpus_captions(wildcards):
    """Path of the list of the clip tables of a model's corpus."""
    return audit.corpus_list("clips", config["models"][wildcards.model]["corpus"])


def corpus_of_set(wildcards):
    """Name of the corpus that a set of clips is compared with."""
    return audit.corpus_of(wildcards.set)


def inverted_frames(wildcards):
    """Path of the list of the clip tables and frames of the corpus whose images are inverted."""
    return audit.corpus_list("frames", config["inversions"][wildcards.inversion]["corpus"])
