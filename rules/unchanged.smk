"""Inputs that count by their content, not by their date: weights, and the captions of a shard that is read again.

Snakemake runs a job again if an input is newer, or will be made again. But weights with the same hash give the same descriptors.
And a shard that is read again lists the same captions, so that its prompts and their samples stay.
In turn, a file that was replaced outdates its results even if it has its old date.
"""

import functools
import math
import time

from vidmem._compat.conversions import to_correct
from vidmem._workflow.followed_files import followed_files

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
        from vidmem._workflow.feature_origin import computed_by

        with contextlib.suppress(ValueError):  # an empty table states nothing, and check_results names a damaged one
            network, *_, digest = computed_by(table).split()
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


def _weight_edges(known):
    """Yield a job that fetches weights, a finished job that took them, and whether it had the weights of today."""
    names = {weights_of(name): name for name in audit.all_weights}
    for fetch in [job for job in plan.jobs() if job.rule_name == "fetch_weights" and str(job.output[0]) in names]:
        path = str(fetch.output[0])
        name = names[path]
        if not (expected := chosen_weights(name).sha256):
            continue  # the download will decide, or check_needs asks for a hash
        noted = known.get(path)
        stated = {} if noted and not noted["since"] else _stated_hashes(name)  # a run that never had others needs no look
        if not noted or not _same_hash(noted["content"], expected):
            since = time.time() if noted else _weights_since(path, expected, set(stated.values()))
            noted = _new_contents[path] = {"content": expected, "since": since}
        for job in plan.consumers(fetch):
            if (made := _made_at(job)) is None:
                continue
            has_same_hash = all(_same_hash(stated.get(str(file), ""), expected) for file in job.output)
            yield fetch, job, made >= noted["since"] and has_same_hash


def _listed_between(job, known):
    """From when until when prompts were made from what the clip table of a job lists now; seconds since 1970."""
    from vidmem._base.job_recipes import digest_parameters

    table = str(job.output.clips)
    if (noted := known.get(table)) and noted["content"] == digest_parameters(job.params):
        return noted["since"], noted["until"]
    stays = os.path.exists(table) and not has_other_parameters(job)
    return os.path.getmtime(table) if stays else math.inf, math.inf


def _takes_only_captions(job):
    """The negatives of a model that starts from a frame also depend on which held-out videos could be read."""
    takes_videos = job.rule_name == "list_negatives" and config["models"][job.wildcards.model]["first_frame"]
    return job.rule_name in _CAPTIONED and not takes_videos


def _same_captions(known, read_again):
    """Yield the edges from the lists of shards that are read again to the jobs that only took their captions."""
    from vidmem._base.job_recipes import digest_parameters

    for job in read_again:
        if job.rule_name in READING:
            noted = {"content": digest_parameters(job.params), "since": _listed_between(job, known)[0], "until": time.time()}
            _new_contents[str(job.output.clips)] = noted
    known = known | _new_contents
    for listing in [job for job in plan.jobs() if job.rule_name == "list_shards" and job.wildcards.kind == "clips"]:
        readers = [job for job in plan.producers(listing) if job.rule_name in READING]
        if any(str(job.output.clips) in known for job in readers):
            since, until = zip(*(_listed_between(job, known) for job in readers))
            for job in plan.consumers(listing):
                if _takes_only_captions(job) and max(since) <= (_made_at(job) or -1) <= min(until):
                    yield listing, job


@functools.cache
def _compare_contents():
    """The edges of the plan that bring nothing new, and the finished jobs whose inputs have another content now."""
    if os.environ.get(MINIATURE):  # its shards are not the stored ones; their digests would replace the kept listing
        return set(), []
    known = _known_contents()
    weights = list(_weight_edges(known))
    read_again = jobs_to_reread() if invocation.compares_parameters else []
    same_weights = [(fetch, job) for fetch, job, is_same in weights if is_same]
    other_weights = [job for _, job, is_same in weights if not is_same]
    return {*same_weights, *_same_captions(known, read_again)}, [*other_weights, *read_again]


def unchanged_edges():
    """Pairs of a producer and a finished consumer that need not run again because of it."""
    edges, _ = _compare_contents()
    return edges


@functools.cache
def outdated_files():
    """Outputs to make again although Snakemake sees no change.

    These are the outputs of other contents, wrong conversions, failed figures, and what `--follow` has written.
    """
    conversions, notice = to_correct(audit.loaded.values())
    if notice:
        invocation.warn(notice)
    _, jobs = _compare_contents()
    return {*conversions, *undrawn_figures(), *followed_files(Path(audit.root)), *(path for job in jobs for path in job.output)}


def forget_comparison():
    """Prepare for a new plan. With --report-after-run, one process makes two."""
    _compare_contents.cache_clear()
    outdated_files.cache_clear()


def note_contents():
    """Keep what this plan has learnt of the contents of inputs, so that a killed run goes on in the same way."""
    note_reader()
    if _new_contents:
        from vidmem._base.store import save_json

        # A run has one file for the weights of each name, so the note on another origin's file goes.
        replaced = {path.partition("-")[0] for path in _new_contents if path.startswith("results/weights/")}
        kept = {path: noted for path, noted in _known_contents().items() if path.partition("-")[0] not in replaced}
        save_json(CONTENTS, kept | _new_contents)


def note_downloaded_network():
    """Note the origin of the default network at the end of the run whose download has decided it."""
    from vidmem._base.cache import chosen_cache, using
    from vidmem._weights.pinned import DEFAULT, default_network_hash

    if DEFAULT in audit.all_weights and not chosen_weights(DEFAULT).sha256 and Path(audit.root, "data").is_dir():
        with using(chosen_cache()):  # the jobs have left the hash there
            found = default_network_hash(chosen_weights(DEFAULT).file)
        if found:
            _new_contents[weights_of(DEFAULT)] = {"content": found, "since": os.path.getmtime(weights_of(DEFAULT))}
            note_contents()
