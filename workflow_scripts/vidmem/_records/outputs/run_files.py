"""The files of an audit: its results, and its working files by the stage that writes them."""

from __future__ import annotations

from ..._run import paths
from .layout import Layout, shown

_RUN = "results/<run>/"

RESULTS = Layout(
    _RUN,
    "A file is there only if the audit, or the command that is named, makes it.",
    {
        "report.html, report/": "The report. It is self-contained, and shows as many pairs as keep it under 10 MB. With "
        "`report.videos: beside`, their videos lie in the folder.",
        "statement.md": "A summary on one page, for a model card or a regulator.",
        "verdict.json": "[All answers with their numbers](files.md#verdictjson).",
        "metrics.json": "[The main numbers, for a logger](#metricsjson).",
        "content.txt, content.json, content.csv": "The answer on content as text and as JSON, and the content rows of "
        "[`matches.csv`](matches.md). `vidmem content` and audits of whole videos write them as soon as they are known.",
        "tables/": "[All tables](tables.md) as CSV. `vidmem tables` adds their Markdown and LaTeX forms.",
        "figures/": "[All figures](#figures).",
        "paper/": "The tables and figures of [the video paper](columns.md#the-video-papers-tables) and of "
        "[InvMM](columns.md#inversions).",
        "paper/paper.tex": "A LaTeX document that [shows all of them](../how-to/papers.md#put-them-into-a-paper).",
        "paper/<name>_baselines.md, paper/<name>_baselines.tex": "What a published table lacks: counts, intervals, our "
        "baselines, and the published values.",
        "paper/<name>_notes.md, paper/<name>_notes.tex": "The method and the limits of a table, or why a table or a figure is "
        "empty.",
        "clips/, clips/<model>.csv": "Videos of pairs, and [their index](columns.md#clipsmodelcsv).",
        "prompts/curated-<corpus>.parquet, prompts/curated-<corpus>.md": "The [curated prompts](columns.md#curated-prompts), "
        "and their dataset card.",
        "converted/<layout>-<digest>/": "An [official checkpoint in the format of diffusers](converted-models.md). Models with "
        "equal `checkpoint` keys share it.",
        "converted/<layout>-<digest>/conversion.json": "The checkpoint's `layout`, `variant`, `file` and `sha256`. The keys "
        "`base` and `files` have the SHA-256 of every file that was taken from the base model, and that was written.",
        "audit.yaml, .written.yaml": "For an audit of folders: the configuration that the command made from your options. The "
        "second file is the same without your edits.",
        "inputs.json": "The hashes of the weights, and the shards that were read again. It decides what reruns, so copy it "
        "with the results.",
        "outdated-<name>, tables/outdated-<name>": "Results that [a later run contradicts](faults.md). `load_results` refuses "
        "the folder until a whole audit replaces them. Tables and figures under former names wait so for their successors.",
        "gate.txt, gate.md, gate.csv, gate.json": "The result of `vidmem gate` as text, as a summary in Markdown, as [a "
        "table](columns.md#gatecsv) and as [JSON](#gatejson). A refusal has only the summary and the JSON.",
        "find.csv, find.txt, find/<SHA-256 prefix>.html": "[The result of `vidmem find`](columns.md#findcsv).",
        "literature.csv, literature.txt, literature.md, literature.tex": "[The result of `vidmem "
        "literature`](columns.md#literaturecsv).",
        "collection.json, collection.txt, collection.html": "[The result of dataset inference](#collectionjson).",
        "hidden.csv, hidden.txt": "[Whether a mitigation has removed memorization, or has hidden "
        "it](../how-to/guard.md#gone-or-hidden).",
        "trial.txt, trial.json": "The status, the seconds and the peak memory of one sample of each model.",
        "part.csv, part.txt": "[The files that an audit of a part of a dataset needs](columns.md#partcsv).",
        "estimate.json": "[The expected cost](#estimatejson).",
        "preflight.txt, preflight.json": "[What the audit needs, and what is missing](#preflightjson).",
    },
    title="Results",
)
STATE = Layout(
    _RUN,
    "",
    {
        ".vidmem-run.json": "It marks the folder as that of a run. It counts the starts, and has the recipes with which "
        "samples and inversions were last begun.",
        shown(paths.SHARDING): "The approximate size, the shards and the slices of each corpus. It also has the number format, "
        "tiling and batch of generated samples, the defaults that the run keeps, and with `gpus: all` the number of GPUs.",
        shown(paths.FILE_CONTENTS): "The hashes of your files, by which a run tells a replaced file from a touched one.",
        shown(paths.LOGS / "", paths.BENCHMARKS / ""): "The log of each job, and its time and memory.",
        shown(paths.LOGS / "{rule}/{job}.scans/"): "How far the scans of an unfinished job have come.",
        shown(
            paths.EXTRACTED / "", paths.KEPT_LISTS / "", paths.GUESSES / ""
        ): "Caches for resuming and for listing folders. They may be deleted between runs.",
        shown(
            paths.DECODED / ""
        ): "[Frames that the jobs share](cache.md#frames). The folder is deleted when the run has succeeded.",
        shown(
            paths.MEASURED_COLLECTION / "{model}-{digits}.parquet"
        ): "What dataset inference has measured for each clip. It may be deleted.",
        shown(
            paths.FOLLOW / "", paths.FOLLOWED
        ): "Working files of `--follow`, and the list of its outputs, which the workflow makes again.",
        shown(paths.CORPUS_RECORD): "The pinned revision of a repository, and all required files with their listed sizes.",
        shown(paths.MODEL_RECORD): "The path, the revision and the SHA-256 of every file of a model.",
    },
    title="The run and its inputs",
)
FEATURES = Layout(
    _RUN,
    "The Parquet table beside an array describes its rows. Each row has a `clip_id`, and in `computed_by` the preset or "
    "estimator with the hash of its weights. There, `dis` means OpenCV 5, and `dis opencv 4` means OpenCV 4.",
    {
        shown(paths.CLIP_TABLE): "The [clip table](#clip-table).",
        shown(paths.FRAMES): "The RGB frames of all clips, uint8 [M, H, W, 3]. It is absent with `keep_frames: "
        "false`. Small images of one size are stored at that size, and are enlarged bilinearly when they are read.",
        shown(paths.DESCRIPTORS, paths.DESCRIPTOR_ROWS): "The descriptor of each `frame`, "
        "float16 [M, d], of unit norm; SSCD has d = 512. For whole videos, these are the keyframes.",
        shown(paths.FLOWS, paths.FLOW_ROWS): "The optical flow of each frame `pair`, float16 [P, "
        "2, 64, 64], in grid pixels per step. Whole videos have 16 x 16 cells, in pixels of `flow.grid`. The table has what "
        "the motion filter tests: `magnitude`, `area`, `energy`, `residual` and `entropy`.",
        shown(paths.POOLED_FLOWS): "The flow for `wofs_k`, with damped magnitudes and pooled to 16 x 16, float16 [P, "
        "512]. Whole videos have none.",
        shown(paths.REGIONS, paths.REGION_ROWS): "With `regions.use`: descriptors of regions, "
        "float16 [R, d], of unit norm. The `box` has left, top, width and height as fractions, and is empty for a whole "
        "frame.",
        shown(
            paths.SHARD_LIST(kind="{clips,content,motion,frames,regions}")
        ): "The relative path, the size and the time in ns of every shard, so that a copied run reads its own files.",
        shown(
            paths.SHARD_FILE(set="corpus-{corpus}", shard="paired-{shard}")
        ): "With `motion.search: pairs`: clip tables and flow of the videos that need it.",
    },
    title="Frames and features",
)
GENERATION = Layout(
    _RUN,
    "",
    {
        shown(paths.PROMPTS, paths.NEGATIVE_PROMPTS): "The prompts of a model, and its non-memorized prompts, "
        "whose split is `negative`. The columns are `prompt_id`, `prompt`, `target`, `split`, `copies`, `status` and `reason`.",
        shown(paths.CAPTION_SIGNALS): "The same columns for each caption, and for each clip without one. It adds "
        "`availability`, `caption`, `cluster`, `cluster_reason`, and each [model-free signal](columns.md#curated-prompts) "
        "with its rank. `most_near_duplicates` serves `rank: duplicates`.",
        shown(paths.CURATION / "{corpus}/"): "The blocks and tiles in which the captions of a large corpus are compared.",
        shown(paths.GUIDANCE(set="generated-{model}"), paths.GUIDANCE(set="mitigated-{name}")): "The "
        "[guidance](#guidance) at every denoising step.",
        shown(paths.PROBES(set="generated-{model}")): "The same at the first steps of every prompt. The ids of non-memorized "
        "prompts begin with `n-`.",
        shown(paths.STEP_TIMES): "The measured time up to each step, in `clip_id`, `step`, "
        "`seconds` and `device`. No job reruns if it is missing.",
        shown(paths.ADJUSTMENTS(set="mitigated-{name}")): "The [samples with an adjusted prompt](#adjusted-samples).",
        shown(paths.DETECTORS): "The [detectors](#detectors) for the guard.",
        shown(paths.ONE_STEP_SCORES): "The one-step score of each prompt, in `prompt_id`, `prompt`, `target` and `value`.",
        shown(paths.DETECTION_TABLE): "The tables of detection before they are rendered, and what is not defined.",
        shown(paths.INVERSION_SCORES): "The scores of an inversion.",
        shown(paths.INVERTED_NOISE): "Its arrays, below `<image>/<seed>/`. `mean` and `log_variance` are the "
        "optimized noise, and `words` or `encoder_hidden_states` the optimized prompt. `trace` has the similarity of the "
        "first noise draw at every check. `replays` has uint8 samples from that noise and from the prior.",
        shown(paths.MEMBERSHIP, paths.CHANCE): "The measurements behind `invmm_membership.csv` and "
        "`invmm_chance.csv`. The first has the `group`, the `loss` and the `magnitude` of each image.",
    },
    title="Prompts, generation and inversion",
)
SEARCH = Layout(
    _RUN,
    "The matches of a set are split into `sample_shards` parts. For a corpus, part p has the held-out clips of the shards p, "
    "p + parts, and so on.",
    {
        shown(paths.INDEX(kind="{content,motion,regions}")): "The FAISS index of frames, of windows of flow, or with "
        "`regions.use: both` of regions. The id of a vector is its shard times 2^40, plus its row there. A window has the row "
        "of its first frame pair.",
        shown(
            paths.INDEX_LISTS(kind="{content,motion,regions}")
        ): "Its inverted lists, which must lie beside it. The file may be empty.",
        shown(
            paths.INDEX_RECORD(kind="{content,motion,regions}")
        ): "Its factory string, its parameters, its count, and whether it is exact.",
        shown(
            paths.INDEX_CERTIFICATE(kind="{content,motion,regions}")
        ): "Its measured recalls `at_1` and `at_threshold`, each with "
        "`n`, `found`, `share`, `low` and `high`. `threshold` is that of the verdict, and `least` is the required recall. "
        "`sampled` of the `known` queries were tested.",
        shown(paths.BACKGROUND): "The motion that is common in the corpus, by `fold`, `component` (0 is horizontal, 1 "
        "vertical) and spatial frequency (`row`, `column`). `energy` is the sum over the fold's `fields`, in multiples of "
        "2^-40. `set`, `computed_by` and `damping` say what was measured, and how.",
        shown(paths.MATCHES(kind="{content,motion,regions}")): "The [nearest neighbours](#nearest-neighbours).",
        shown(paths.SLICES / "{set}/", paths.CONTROL_MATCHES): "In a large corpus: the queries and candidates "
        "by motion, and the matches of the controls.",
        shown(paths.SEGMENTS): "For whole videos: all segments that match by content, in frames.",
        shown(paths.VERIFIED): "The [verified pairs](#verified-pairs) of samples and of real items.",
        shown(paths.MATCHED_REGIONS): "With `regions.use`: the [best region](#matched-regions) of each clip.",
        shown(paths.PAIRS): "The pairs of a set of samples, or of the real videos of the baseline. Samples have the "
        "columns of [`paper/pairs.csv`](columns.md#paperpairscsv) on content. `preset` and `frames` say what was compared, "
        "and `given_flows` counts the flow fields that were the model's input.",
    },
    title="Search and verification",
)
DECISION = Layout(
    _RUN,
    "",
    {
        shown(paths.SOURCES): "The [training sources](methods/sources.md), in `clip_id`, `is_training`, "
        "`training_source`, `found_by`, `neighbours` and `is_regularization`. The versions around the baseline add "
        "`stated_source`, `version_of`, `is_untested` and `overlaps`.",
        shown(paths.REGION_NEGATIVES): "With `regions.use`: the leave-one-out negatives of the calibration.",
        shown(paths.EXCERPTS): "For whole videos: the excerpts that serve as negatives, in `clip_id`, "
        "`kind`, `group`, the `first` frame, `count` and `seconds`.",
        shown(paths.NEGATIVES, paths.MOTION_NEGATIVES): "Their matches by content and by "
        "motion. `is_fixed` marks the excerpts that set the threshold of `cofs`.",
        shown(paths.SCORES): "The [scores of each clip](#scores-of-clips).",
        shown(paths.VALIDATION_SCORES): "The scores of pairs with a known answer.",
        shown(paths.CALIBRATION_SCORES): "The [scores of negatives and controls](#scores-of-the-calibration).",
        shown(paths.CALIBRATED_THRESHOLDS): "The [calibrated thresholds](#calibrated-thresholds).",
        shown(paths.THRESHOLDS): "The [thresholds that every stage uses](#thresholds-in-use).",
        shown(
            paths.FINDINGS
        ): "The [table of findings](methods/answer.md), from which all outputs come. Its columns may change, "
        "so programs should read `tables/matches.csv`.",
        shown(paths.TABLE_TEXTS): "The captions, notes and printed cells of a subject's tables, for `vidmem tables`.",
    },
    title="Scores and thresholds",
)
