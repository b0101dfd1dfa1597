"""The outputs of the commands that ask about an audit: gate, find, literature, collection, part, estimate and preflight."""

from __future__ import annotations

from .layout import Layout
from .shared import CORPUS, MODEL

GATE = Layout(
    "gate.csv",
    "A row for each model, kind and rule of [`vidmem gate`](../how-to/gate.md).",
    {
        **MODEL,
        "kind": "`content`, `motion` or `regions`.",
        "rule": "`against`, `new_copies`, `new_sources`, `missing`, or a key of `gate.limits`.",
        "before, now": "The rates in the old and in the new audit. For `new_copies`, they count copied training items, and for "
        "`new_sources`, exposed sources.",
        "n, counted": "The denominator, and its unit: `prompts`, `clips` or `samples`.",
        "new, gone": "The counted prompts or training items that only the new audit has, and that only the old one has.",
        "difference, low, high": "The difference of the rates, with its interval.",
        "p": "The p-value of that difference.",
        "allowed, passes": "The limit of the rule, and whether the model passes.",
        "note": "A remark, such as why nothing was compared.",
        "test": "The exact test behind `p`: `McNemar`, or `Fisher` if the prompts or samples cannot be paired.",
        "reason_code": "`too_few` if there are too few prompts or samples to tell a rise from chance.",
        "counts": "What the rates of `against` count: `memorized` or `flagged` ones.",
    },
)


def _of_both_audits(*names: str) -> str:
    return ", ".join(f"rates.{audit}.{name}" for audit in ("before", "now") for name in names)


GATE_RECORD = Layout(
    "gate.json",
    "The result of [`vidmem gate`](../how-to/gate.md), which `--json` prints. After a refusal, its lists are empty.",
    {
        "outcome": "`pass`, `fail`, or `refused` if nothing was compared. Only `pass` has the exit status 0.",
        "is_partial": "Whether only a part of the training data or of the samples was searched. A pass holds for that part.",
        "limits": "The limits in force, from the options and the configuration, by the names that `--limit` takes.",
        "rates": "What the terminal states at the end of each audit. It has an entry for each new model and kind.",
        "rules": "An entry for each row of [`gate.csv`](columns.md#gatecsv).",
        "not_compared": "An entry for each part of the data that the new audit has left out.",
        "notes": "An entry for each other remark, such as that the method has changed.",
        "refusal": "Why nothing was compared; null unless the outcome is `refused`.",
    },
    {
        "rates.model, rates.kind": "The name of the model, and `content`, `motion` or `regions`.",
        "rates.before, rates.now": "The released and the new audit; null for one that has no such rate.",
        _of_both_audits("answer"): "`memorized`, `inconclusive` or `no evidence`; null if the verdict has no answer.",
        _of_both_audits("counts"): "What the rate counts, such as `memorized samples` or `flagged samples`.",
        _of_both_audits("rate", "count", "n"): "The rate, its numerator and its denominator.",
        _of_both_audits("n_copies"): "For content: the samples that are verified copies. Otherwise it is null.",
        _of_both_audits("bound"): "For `no evidence`: the highest rate that could have gone unnoticed. It is null if recall "
        "was not measured, or if no rate is ruled out.",
        ", ".join(f"rules.{name}" for name in GATE.names): "As in `gate.csv`. `new` and `gone` are lists, and a missing "
        "number is null.",
        "rules.new_names": "The prompt, file or source behind each id in `new`.",
        "not_compared.model, not_compared.text, notes.model, notes.text": "The model, or null for all, and the remark.",
        "refusal.expected, refusal.got, refusal.where, refusal.hint": "The four parts of the error.",
    },
)
FIND = Layout(
    "find.csv",
    "[`vidmem find`](../how-to/collection.md#find-one-video-or-image) splits your file into windows as long as a clip of the "
    "corpus. The table has a row for each window, searched set and kind.",
    {
        "role": "What was searched: `training`, `held out` or `generated`.",
        "where, set": "The corpus or the label of the model, and the set of the match.",
        "kind": "`content` or `motion`.",
        "window, window_s": "The window, and the second at which it starts.",
        "clip_id, file, caption": "The nearest clip.",
        "score, threshold": "Its score, and the threshold.",
        "verdict": "Whether the pair is [flagged](tables.md#how-a-pair-is-judged).",
        "file_s, clip_s": "The second of the match in your file, and in the file of the clip.",
        "file_frame, clip_frame": "The matching frames.",
        "view": "The transform under which the window matches, such as `mirrored` or `cropped`; empty for none.",
        "reason": "Why there is no score, or the template that explains the score.",
        "verified, grade, versions, more_versions": "As in [`matches.csv`](matches.md).",
    },
)


def _rate(name: str) -> str:
    return f"{name}, {name}_count, {name}_low, {name}_high"


LITERATURE = Layout(
    "literature.csv",
    "[The numbers of other papers](methods/literature.md), from `vidmem literature`. Each rate has a count and an interval, "
    "which takes the items as independent. `f_mem` and Carlini's rate are the *pixel rules*.",
    {
        **CORPUS,
        **MODEL,
        "set": "The items of the row: a model's `samples`, the `held-out` items, or some `training` items.",
        "run, step, epoch": "In the row of a checkpoint: its training run, and its step or epoch.",
        "n, n_not_compared": "Items that were compared, and that were not, such as broken files and black samples.",
        _rate("f_mem"): "The fraction of `n_images` that `f_mem` counts as memorized.",
        _rate("carlini"): "The same by Carlini's rule.",
        _rate("sscd_above_half"): "The fraction of `n` whose best score by the descriptor is above 0.5.",
        "sscd_p95": "The data set similarity, which is the 95th percentile of those scores.",
        "n_training, n_training_unread": "Training items that were searched, and that could not be read.",
        "pixels, n_resized": "Width and height for the pixel rules, and the number of real images that were resized to that.",
        "preset": "The descriptor.",
        "search": "`exact`, or how the search by descriptors differs from an exact one.",
        "version": "The version of vidmem.",
        "reason": "Why a number is missing.",
        "f_mem_distinct, carlini_distinct": "Number of distinct training images that each pixel rule finds.",
        "n_images, n_training_images": "Images that the pixel rules compared. They exceed `n` and `n_training` if items are "
        "stacks of images.",
        "range, training_range": "The values that were read as black and white.",
        "not_read": "Files that may hold images and were not read, and sheets that were not split. Side files, such as labels "
        "and weights, count nowhere.",
    },
)
PART = Layout(
    "part.csv",
    "A row for each item that an audit reads, from `vidmem part`. You need obtain no other files of the dataset.",
    {
        "corpus, source, split": "The corpus, its source in the configuration, and the split.",
        "name, path, url": "The name of the item, where its file is expected, and where it can be downloaded.",
        "present": "Whether the file is there.",
    },
)
COLLECTION = Layout(
    "collection.json",
    "The result of [dataset inference](../how-to/collection.md).",
    {
        "collection": "Path of the collection that was tested.",
        "models": "The result for each model, by its name.",
        "models.<name>.answer": "`evidence`, `no evidence` or `cannot tell`.",
        "models.<name>.reason, models.<name>.hint": "Why the answer is `cannot tell`, and what to do.",
        "models.<name>.clips, models.<name>.unseen": "Numbers of clips in the collection, and in the held-out set.",
        "models.<name>.left_out": "Numbers of the clips that were excluded, by reason.",
        "models.<name>.p": "The p-value. Below 0.01, it counts as evidence.",
        "models.<name>.found": "The power of the test; null if it is unknown.",
        "models.<name>.blind_p": "The p-value of a model-free check for whether the two sets differ in distribution.",
        "models.<name>.differs": "In what they differ, if `blind_p` is below 0.02.",
    },
)
ESTIMATE = Layout(
    "estimate.json",
    "[What `vidmem estimate` prints](methods/estimate.md). An amount with the keys `low` and `high` has the same value in "
    "both.",
    {
        "run, device": "Name of the run, and the device that the estimate is for.",
        "jobs": "Number of all jobs.",
        "cpu_seconds, gpu_seconds": "The time in which cores and GPUs compute, summed over all of them.",
        "gpu_reserved_seconds": "The time for which jobs hold a GPU.",
        "storage_bytes": "The disk space, by kind of file.",
        "network_evaluations": "How often each rule calls the network of each model.",
        "inversion_bytes": "The memory of each inversion.",
        "downloads, assumptions, unknown": "What will be downloaded, what was assumed, and what could not be estimated.",
        "rules": "An entry for each rule of the workflow.",
        "rules.rule, rules.work": "Its name, and its work in words.",
        "rules.jobs, rules.to_do": "Number of its jobs, and of those that remain.",
        "rules.gpu": "Whether its jobs hold a GPU.",
        "rules.cpu_s, rules.gpu_s": "The seconds in which cores and GPUs compute.",
        "rules.seconds": "The reserved time if the rule holds a GPU, and else its CPU time.",
        "rules.of_subjects": "The seconds of one job, by the set, corpus, model or inversion that it works on.",
        "rules.sources": "The figures of throughput that were used.",
        "rules.missing": "Always empty, because a rate that was not measured is assumed.",
    },
)
PREFLIGHT = Layout(
    "preflight.json",
    "What an audit needs, and whether it is there.",
    {
        "run": "Name of the run.",
        "complete": "Whether nothing is missing, and nothing has to be fetched.",
        "needs": "An entry for each thing that is needed.",
        "needs.section, needs.name": "Its section of the printed page, and its name.",
        "needs.state": "`here`; `fetch` if the audit will download it; `missing` if you must act; or `unknown`.",
        "needs.found, needs.remedy": "What was found, and the command or page that helps.",
    },
)
