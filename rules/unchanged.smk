"""Inputs that count by their content, not by their date: weights, and the captions of a shard that is read again.

Snakemake runs a job again if an input is newer, or will be made again. But weights with the same hash give the same descriptors.
And a shard that is read again lists the same captions, so that its prompts and their samples stay. Such an edge of the graph is
hidden while Snakemake decides what runs, and is there again when it orders the jobs.
"""

import functools
import math
import time

_new_contents = {}
_CAPTIONED = ("list_prompts", "list_negatives", *SAMPLE_READING)  # they take of a corpus only what its lists say


def _known_contents():
    """What earlier starts noted. A copy without dates has one date for all files, and nothing holds since a later one."""
    known = read_object(CONTENTS)
    return {path: noted | {"since": min(noted["since"], os.path.getmtime(CONTENTS))} for path, noted in known.items()}


def _made_at(job):
    """Date of the oldest output of a job, in seconds since 1970; None if it has none, or lacks one."""
    return min(map(os.path.getmtime, job.output)) if job.output and all(map(os.path.exists, job.output)) else None


def _same_hash(one, other):
    """Whether two hashes agree as far as both are known."""
    return one.startswith(other) or other.startswith(one)


def _stated_hashes(name):
    """Table of features of this run -> beginning of the hash that it states, for the tables of one kind of weights."""
    from vidmem._config.audit import sscd_weights

    found, kinds = {}, ("flows",) if name in audit.flow_weights else ("descriptors", "regions")
    for table in (table for kind in kinds for table in Path(audit.root, "data").glob(f"*/*.{kind}.parquet")):
        from vidmem._base.store import load_table

        with contextlib.suppress(VidmemError, KeyError, ValueError):  # check_results names a damaged table
            for network, *_, digest in map(str.split, load_table(table, ["computed_by"])["computed_by"][:1]):
                if name == (network.replace("-", "_") if name in audit.flow_weights else sscd_weights(network)):
                    found[str(table)] = digest
    return found


def _weights_since(path, expected, stated):
    """From when a run that has not noted its weights has had these; `stated` are the hashes in its tables."""
    from vidmem._weights.pinned import weights_hash

    if stated and all(_same_hash(one, expected) for one in stated):
        return 0.0
    if not os.path.exists(path):
        return time.time() if stated else 0.0
    if not weights_hash(Path(path)).startswith(expected):
        return time.time()
    return os.path.getmtime(path) if stated else 0.0


def _same_weights(dag, known):
    """Yield the edges from weights to the jobs that were finished with them. Jobs that had other weights are forced."""
    names = {weights_of(name): name for name in audit.all_weights}
    for fetch in [job for job in dag.jobs if job.rule.name == "fetch_weights" and str(job.output[0]) in names]:
        path = str(fetch.output[0])
        name = names[path]
        if not (expected := chosen_weights(name).sha256):
            continue  # the download will decide, or check_needs asks for a hash
        noted = known.get(path)
        stated = {} if noted and not noted["since"] else _stated_hashes(name)  # a run that never had others needs no look
        if not noted or not _same_hash(noted["content"], expected):
            since = time.time() if noted else _weights_since(path, expected, set(stated.values()))
            noted = _new_contents[path] = {"content": expected, "since": since}
        for job in dag.depending[fetch]:
            if (made := _made_at(job)) is None:
                continue
            if made >= noted["since"] and all(_same_hash(stated.get(str(file), ""), expected) for file in job.output):
                yield fetch, job
            else:
                dag.forcefiles.update(job.output)


def _listed_between(job, known):
    """From when until when prompts were made from what the clip table of a job lists now; seconds since 1970."""
    from vidmem._base.job_recipes import digest_parameters

    table = str(job.output.clips)
    if (noted := known.get(table)) and noted["content"] == digest_parameters(job.params):
        return noted["since"], noted["until"]
    stays = os.path.exists(table) and not workflow.persistence.params_changed(job)
    return os.path.getmtime(table) if stays else math.inf, math.inf


def _same_captions(dag, known):
    """Force the shards that are read again. Yield the edges from their lists to the jobs that only took their captions."""
    from vidmem._base.job_recipes import digest_parameters

    for job in jobs_to_reread(dag) if RerunTrigger.PARAMS in workflow.dag_settings.rerun_triggers else ():
        dag.forcefiles.update(job.output)
        if job.rule.name in READING:
            noted = {"content": digest_parameters(job.params), "since": _listed_between(job, known)[0], "until": time.time()}
            _new_contents[str(job.output.clips)] = noted
    known = known | _new_contents
    for listing in [job for job in dag.jobs if job.rule.name == "list_shards" and job.wildcards.kind == "clips"]:
        readers = [job for job in dag.dependencies[listing] if job.rule.name in READING]
        if any(str(job.output.clips) in known for job in readers):
            since, until = zip(*(_listed_between(job, known) for job in readers))
            for job in dag.depending[listing]:
                if job.rule.name in _CAPTIONED and max(since) <= (_made_at(job) or -1) <= min(until):
                    yield listing, job


def _orders_only(dag):
    """Edges that only order two jobs. Behind one, Snakemake neither passes a rerun on nor looks for other reasons to run."""
    edges = ((maker, job, files) for maker, later in dag.depending.items() for job, files in later.items())
    return [(maker, job) for maker, job, files in edges if all(file.is_ancient and os.path.exists(file) for file in files)]


def plan_by_content(dag):
    """Let Snakemake decide what runs without the edges that bring nothing new."""
    decide = dag.update_needrun

    @functools.cache
    def unchanged():
        known = _known_contents()
        return [*_same_weights(dag, known), *_same_captions(dag, known)]

    async def update_needrun(*args, **options):
        edges = [*unchanged(), *_orders_only(dag)]
        hidden = {(maker, job): dag.depending[maker].pop(job) for maker, job in edges if job in dag.depending[maker]}
        for (_, job), files in hidden.items():
            for file in (file for file in job.input if file in files):
                file.flags["ancient"] = True
        try:
            await decide(*args, **options)
        finally:
            for (maker, job), files in hidden.items():
                dag.depending[maker][job] = files

    dag.update_needrun = update_needrun


def note_contents():
    """Keep what this plan has learnt of the contents of inputs, so that a killed run goes on in the same way."""
    if _new_contents:
        from vidmem._base.store import save_json

        # A run has one file for the weights of each name, so the note on another origin's file goes.
        replaced = {path.partition("-")[0] for path in _new_contents if path.startswith("results/weights/")}
        kept = {path: noted for path, noted in _known_contents().items() if path.partition("-")[0] not in replaced}
        save_json(CONTENTS, kept | _new_contents)


def note_downloaded_network():
    """Note the origin of the default network at the end of the run whose download has decided it."""
    from vidmem._weights.pinned import DEFAULT, default_network_hash

    if DEFAULT in audit.all_weights and not chosen_weights(DEFAULT).sha256 and Path(audit.root, "data").is_dir():
        if found := default_network_hash(chosen_weights(DEFAULT).file):
            _new_contents[weights_of(DEFAULT)] = {"content": found, "since": os.path.getmtime(weights_of(DEFAULT))}
            note_contents()
