"""What is checked before the first job: the configured index, the folder of the results, and all that the jobs will need.

A dry run, or a run with nothing to be done, checks only the index and the folder. So it changes no file, not even a date.
"""

import importlib.util
import json
from pathlib import Path

from vidmem._video.resizing import loss_of_resizing
from vidmem._config.model_locations import check_pinned, check_there
from vidmem.errors import VidmemError, fetch_command
from vidmem._models.saved_files import find_model, hub_cache, lost_files, with_commits

# READING: stages that read footage. LISTING: stages that read lists of the user.
# SHOWING: stages that read footage again if a corpus keeps no frames.
# All other stages only cite the records of models and data sets.
READING = ("read_corpus", "read_features", "read_videos", "read_training_frames")
SAMPLE_READING = ("read_generated", "read_samples")
LOADING = (*MODEL_RULES, *READING)
LISTING = ("list_prompts", "list_negatives", "show_labels", "curate_prompts")
# COUNTING: stages that end in an error if the corpus lists too little, or not the targets that a list names.
COUNTING = ("list_prompts", *SAMPLE_READING, "mitigate_clips", "invert_images", "probe_model", "calibrate", "train_index",
            "fit_background", "show_labels", "calibrate_videos")  # fmt: skip
SHOWING = ("describe_regions", "sharpen_regions", "save_clips", "show_inversion", "show_matches", "show_regions",
           "write_report", "show_memorization")  # fmt: skip


def check_index():
    """Stop the planning if FAISS does not know the configured index or its parameters. Without FAISS here, a job finds out."""
    search, plain = config["search"], {"index": "Flat", "parameters": ""}
    if search | plain == search or not invocation.is_main_process or not importlib.util.find_spec("faiss"):
        return
    from vidmem._search.faiss_index import check_factory

    try:
        check_factory(512, search["index"], search["parameters"])
    except VidmemError as error:
        raise WorkflowError(f"The configuration does not hold.\n{error}") from None


check_index()


def check_folder():
    """Stop the planning if a file stands where the folder of the results must be. Snakemake itself would end in a traceback."""
    for folder in (Path("results"), Path(audit.root)):
        if invocation.is_main_process and folder.is_file():
            error = VidmemError("a folder for results", "a file", str(folder), "move it, or change config key run")
            raise WorkflowError(f"The results cannot be written.\n{error}")


check_folder()


def check_needs():
    """Check before the first job that the run has all it needs: the user's files, pinned commits, and fetched files."""
    from vidmem._base.cache import chosen_cache, using

    made = {path for job in plan.jobs() for path in job.output}
    due = plan.due()
    records = {path for job in due for path in records_of(job)} - {path for job in due for path in job.output}
    errors = lost_records(records) | missing_subject(due) | empty_collection(due)
    for job in due:
        errors |= missing_files(job) | missing_model(job, made) | missing_sources(job)
    errors |= unfit_models({named for job in due for named in models_of(job)}) | missing_gpu(due)
    try:
        cache = chosen_cache()
    except VidmemError as error:
        cache = None
        errors["cache"] = error
    with using(cache):  # it remembers the hashes of weights
        errors |= unfit_weights(due)
    errors |= unreadable_lists(due)
    errors |= wrong_corpora(due, errors)
    errors |= {} if errors else too_little(due)  # it reads the lists and sources
    if errors:
        told = "\n".join(str(errors[name]) for name in sorted(errors))
        raise WorkflowError(f"What the run needs is not there; for everything see {called_as()} preflight\n{told}")


def check_installed():
    """Stop a run before its first job if it needs what the light install lacks. With conda, jobs bring their own."""
    from vidmem._base.machine.installed import require

    due = plan.due_rules()
    if invocation.deploys_software:
        return
    kinds = {source["kind"] for name in audit.read for source in config["corpora"][name]["sources"]}
    try:
        if due & {*MODEL_RULES, "convert_model", "train_model", "train_autoencoder", "trial", "collection", "hidden"}:
            require("this run loads a model; an audit of --training and --generated does not")
        if due & {*READING, *SAMPLE_READING, "find"}:
            require("config key descriptors.preset", ("torch",) * bool(audit.descriptor_gpus))
            require("config key flow.estimator", ("torch",) * bool(audit.flow_weights))
        if due & {*READING, *SAMPLE_READING, "find", "estimate"}:
            require("a source of the kind gameplay, as in the built-in example", ("ale_py",) * ("gameplay" in kinds))
        require("config key search.gpu", ("torch",) * config["search"]["gpu"])
    except VidmemError as error:
        raise WorkflowError(f"What the run needs is not there.\n{error}") from None


def check_name_pattern():
    """Stop a run before its first job if the pattern for the names of samples is malformed, or matches none."""
    if "sample_names" in config:
        from vidmem._workflow.setup.training_steps import check_sample_names

        try:
            check_sample_names(config)
        except VidmemError as error:
            raise WorkflowError(f"The configuration does not hold.\n{error}") from None


def show_inventory():
    """Say what was understood of the user's folders and prompts, if a job is to read them or a preflight is asked for."""
    reads_names = "sample_names" in config and "write_verdict" in plan.due_rules()
    if reads_names or plan.due_rules() & {*READING, *SAMPLE_READING, "list_prompts", "preflight"}:
        from vidmem._workflow.setup.inventory import inventory

        print(*(f"{line}\n" for line in inventory(config)), sep="", end="", file=sys.stderr)


def records_of(job):
    """Paths of the records of the fetch stage whose files a job reads."""
    if job.rule_name in SHOWING:
        return [record for name in audit.read if name in audit.streamed for record in audit.fetched_sources(name)]
    folders = (f"{audit.root}/models/", f"{audit.root}/corpora/")
    return [str(path) for path in job.input if path.startswith(folders)] if job.rule_name in LOADING else []


def lost_records(records):
    """An error for each record whose files are gone: Snakemake sees the record only, so it would not fetch them again."""
    errors = {}
    for path in here(records):
        if lost := lost_files(json.loads(Path(path).read_text(encoding="utf-8")), hub_cache()):
            got = f"{len(lost)} gone, such as {lost[0]}"
            errors[path] = VidmemError("the files of a record of the fetch stage", got, path, fetch_command(called_as(), path))
    return errors


def missing_files(job):
    """An error for each file of the user that a job reads and that does not exist."""
    files = audit.user_files(job.rule_name, dict(job.wildcards.items()))
    missing = [path for path in files if not Path(path).exists()]
    return {path: VidmemError("a file that the configuration names", "nothing there", path) for path in missing}


def missing_subject(due):
    """An error if a question is asked without the file or the folder that it is about."""
    asked = {job.rule_name for job in due}
    if "hidden" in asked and not audit.mitigations:
        hint = "docs/how-to/mitigate.md has an example"
        return {"mitigations": VidmemError("a mitigation to look behind", "none", "config key mitigations", hint)}
    return {
        key: VidmemError(what, "none", f"config key {key}", f"--config {key}=PATH -- {target}")
        for target, key, what in (("find", "clip", "the file to look up"), ("collection", "collection", "a folder of clips"))
        if target in asked and not config[key]
    }


def empty_collection(due):
    """An error for a collection in which nothing might be a clip."""
    if "collection" not in {job.rule_name for job in due}:
        return {}
    from vidmem._datasets.own_clips import listed_clips

    errors = {}
    for path in here(audit.collections):
        try:
            listed_clips(Path(path))
        except VidmemError as error:
            errors[path] = error
    return errors


def missing_model(job, made):
    """An error if the model of a job of the fetch stage has no pinned commit, or if its files do not exist."""
    if job.rule_name not in ("fetch_model", "convert_model"):
        return {}
    from vidmem._models.kept_conversions import kept_record

    name = audit.conversions[job.wildcards.conversion] if job.rule_name == "convert_model" else job.wildcards.model
    model = audit.model(name)
    if "checkpoint" in model and (job.rule_name == "fetch_model" or kept_record(model["checkpoint"], Path(model["path"]))):
        model = {key: value for key, value in model.items() if key != "checkpoint"}  # only a conversion reads it
    try:
        check_pinned(name, model)
        check_there(name, model, made)
    except VidmemError as error:
        return {name: error}
    return {}


def models_of(job):
    """Names of the models that a job loads."""
    if job.rule_name not in MODEL_RULES:
        return []
    named = {key: getattr(job.wildcards, key) for key in ("model", "inversion", "mitigation") if hasattr(job.wildcards, key)}
    return [config["mitigations"][name]["model"] if key == "mitigation" else name for key, name in named.items()]


def errors_of(needs, expected):
    """An error for each need that only the user can meet; `expected` where its row does not say what is."""
    from vidmem._workflow.preflight.needs import as_error

    return {need.name: as_error(need, expected) for need in needs if need.state == "missing"}


def unfit_models(names):
    """An error for each setting of a model that its jobs would refuse, and for each saved model that cannot be loaded.

    Number formats are those of this machine. On a cluster the jobs check them, because another machine runs them.
    """
    if not names:
        return {}
    from vidmem._workflow.preflight.inversion_needs import inversion_needs
    from vidmem._workflow.preflight.model_needs import model_needs, setting_needs

    models = {name: with_commits(audit.model(name), f"{audit.root}/models/{name}.json") for name in sorted(names)}
    here = {name: find_model(model["path"], model["revision"], hub_cache()) for name, model in models.items()}
    made = (*audit.converted, *audit.trained)
    saved = {name: model for name, model in models.items() if here[name] and name not in made}
    needs = [*model_needs(config, saved, hub_cache(), called_as()), *setting_needs(config, models, hub_cache())]
    needs += inversion_needs({name: model for name, model in models.items() if name in config["inversions"]}, hub_cache())
    if not invocation.is_local:
        needs = [need for need in needs if not need.name.endswith(".dtype")]
    return errors_of(needs, "a model that can be used")


def unfit_weights(due):
    """An error for weights that would not be what the configuration says: the user's file, or an earlier copy of another."""
    made = {path for job in due if job.rule_name == "fetch_weights" for path in job.output}
    used = made | {path for job in due for path in job.input if path.startswith("results/weights/")}
    if not used:
        return {}
    from vidmem._workflow.preflight.model_needs import weight_needs

    needs = [need for need in weight_needs(config, Path("results"), called_as()) if need.name not in made]
    return errors_of((need for need in needs if _file_of_need(need) in used), "weights as configured")


def _file_of_need(need):
    """Path of the weights of a need, which has their name, or that path itself."""
    return weights_of(need.name) if need.name in audit.all_weights else Path(need.name).as_posix()


def too_little(due):
    """An error for each stage that the corpora give too few clips, and for targets that they do not list."""
    if not {job.rule_name for job in due} & set(COUNTING):
        return {}
    from vidmem._workflow.preflight.amount_needs import amount_needs

    takes_ids = any(job.rule_name in ("list_prompts", "show_labels", *SAMPLE_READING) for job in due)
    return errors_of(amount_needs(config, takes_ids), "enough clips, and targets that are listed")


def unreadable_lists(due):
    """An error for each list of the user that a job reads and that is not as it must be."""
    rules = {job.rule_name for job in due}
    if not rules & {*LISTING, *SAMPLE_READING}:
        return {}
    from vidmem._workflow.preflight.data_needs import list_needs, made_needs

    needs = list_needs(config) if rules & set(LISTING) else []
    needs += made_needs(config) if rules & set(SAMPLE_READING) else []
    return errors_of((need for need in needs if need.found != "not there"), "a list that can be read")  # see missing_files


def wrong_corpora(due, errors):
    """An error for each corpus that a job reads and whose lists hold mistakes; none for sources that have an error already."""
    from vidmem._datasets.hub_datasets import FETCHED

    read = {job.wildcards.corpus for job in due if job.rule_name in READING}
    known = {name for name in read if errors.keys() & {source["path"] for source in config["corpora"][name]["sources"]}}
    found = {name: digests_of(name)[1] for name in sorted(read - known)}
    return {f"corpus {name}": error for name, error in found.items() if error and error.expected != FETCHED}


def check_gpus():
    """Hide the GPUs that are full or of no use to torch from the jobs of a local run, and say why. Other jobs ask for themselves."""
    from vidmem._base.machine.devices import hide_unusable_or_full

    if config["device"] == "cpu" or not invocation.is_local or invocation.deploys_software:
        return
    due = plan.due() if visible_gpus() else []
    computes = any(job.resources.get("gpu", 0) for job in due)
    if not (computes or any(job.rule_name in ("preflight", "estimate") for job in due)):
        return
    if fault := hide_unusable_or_full():
        if computes and config["device"] == "cuda" and not visible_gpus():
            error = VidmemError("a GPU, as device: cuda asks", fault, "config key device", "device: auto takes the CPU")
            raise WorkflowError(f"What the run needs is not there.\n{error}")
        taken = "the other GPUs" if visible_gpus() else "the CPU" if config["device"] == "auto" else "no GPU"
        invocation.warn(f"This run takes {taken}, because {fault}")


def missing_gpu(due):
    """An error if device: cuda asks for a GPU that this machine lacks, and the jobs run here."""
    from vidmem._base.machine.gpu_driver import gpu_memory

    if config["device"] == "mps" and sys.platform != "darwin" and any(map(models_of, due)):
        return {"device": VidmemError("a Mac, as device: mps asks", sys.platform, "config key device", "device: auto")}
    if config["device"] != "cuda" or not invocation.is_local or gpu_memory():
        return {}
    users = sorted({job.rule_name for job in due if models_of(job)})
    return {"device": VidmemError("a GPU, as device: cuda asks", "none here", f"config key device ({', '.join(users)})",
                                  "device: cpu or auto")} if users else {}  # fmt: skip


def missing_sources(job):
    """An error for each source of a corpus that a job reads and that does not exist."""
    if job.rule_name == "part":
        return {path: error for corpus in audit.read for path, error in _missing_sources_of(corpus, {}).items()}
    model = config["models"][job.wildcards.model] if job.rule_name in ("generate_clips", "probe_guidance") else {}
    if job.rule_name not in READING and not model.get("first_frame"):
        return {}
    return _missing_sources_of(model.get("corpus") or job.wildcards.corpus, model)


def _missing_sources_of(corpus, model):
    """The same for one corpus. `model` is the one that takes its first frames from there, or {}."""
    errors = {}
    size = config["corpora"][corpus]["size"]
    for source in config["corpora"][corpus]["sources"]:
        if model and corpus not in audit.streamed and not loss_of_resizing(size, source["fit"], model["size"]):
            continue  # the stored frames serve as first frames
        if not source["repository"] and not here([source["path"]]):
            where = f"{source['path']} (source {source['name']} of corpus {corpus})"
            errors[source["path"]] = VidmemError("a list or a folder", "nothing there", where)
    return errors
