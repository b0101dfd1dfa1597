"""What the rules of exhibits.smk and verdict.smk take and make."""

from functools import partial
from pathlib import Path

from vidmem._config.audit import PLAYED
from vidmem._report.exhibits import catalogue as exhibits
from vidmem._workflow.run.targets import empty_figures, figure_files, files_of_both_papers, table_files

CLIP_RANKS = range(1, PLAYED + 1)
EMPTY_FIGURES = empty_figures(this_run)  # explain_figure makes them if they are asked for
KINDS = ("content", "motion")
GENERATED = [f"generated-{name}" for name in audit.models]
GUIDED = [f"generated-{name}" for name in audit.guided]
REAL = [f"corpus-{name}" for name in audit.audited]


def scores_of(*sets):
    """Paths of the scores of sets of clips."""
    return audit.each(paths.SCORES, set=sets)


def parts_of(path, sets, parts=audit.sample_shards, **fields):
    """Paths of the files of all parts of sets."""
    return audit.each(path, set=sets, part=parts, **fields)


def shards_of(sets, *files):
    """Paths of some files of all shards of sets of samples."""
    return [audit.path(path, set=name, shard=shard) for name in sets for shard in audit.sample_shards for path in files]


CHECKPOINT_TABLE = audit.each(paths.TABLE, name="checkpoints") if audit.from_files else []
THRESHOLDS = audit.each(paths.THRESHOLDS)
BACKGROUNDS = audit.each(paths.BACKGROUND, corpus=audit.audited)
VALIDATED = audit.each(paths.VALIDATION_SCORES, corpus=audit.audited)
CALIBRATED = audit.each(paths.CALIBRATION_SCORES, corpus=audit.audited)
_ALL_CONTROLS = [f"controls-{corpus}" for corpus in audit.audited]
CONTROLS = _ALL_CONTROLS if audit.region_shards else []
LABELLED = audit.labelled if audit.label_files else []
MITIGATED = [f"generated-{mitigation['model']}" for mitigation in audit.mitigations.values()]
MITIGATED += [f"mitigated-{name}" for name in audit.mitigations]
_REAL_ITEMS = audit.each(paths.EXCERPTS, corpus=audit.whole) + audit.each(paths.SOURCES, corpus=audit.audited)
_SEGMENTS = parts_of(paths.SEGMENTS, GENERATED if audit.whole else [])
_VERIFIED = {"generated": parts_of(paths.VERIFIED, GENERATED), "real": parts_of(paths.VERIFIED, REAL)}
_NEGATIVES = audit.each(paths.NEGATIVES, corpus=audit.whole, part=audit.sample_shards)
_FINDINGS = audit.each(paths.FINDINGS)
PROBED = [
    *audit.each(paths.PROMPTS, model=audit.guided),
    *audit.each(paths.NEGATIVE_PROMPTS, model=audit.guided),
    *shards_of(GUIDED, paths.PROBES, paths.GUIDANCE, paths.CLIP_TABLE),
    *scores_of(*GUIDED),
]
JUDGED_TABLES = {name: audit.path(paths.DETECTION_TABLE, name=name) for name in (*KINDS, "not_done")}
FILES = {
    "corpus": audit.lists("clips", [f"corpus-{name}" for name in audit.read]) + audit.lists("motion", REAL),
    "prompts": audit.each(paths.CURATED_PROMPTS, corpus=audit.audited, ending="parquet"),
    "validation": [
        *VALIDATED,
        *CALIBRATED,
        *scores_of(*REAL),
        *audit.lists("clips", REAL),
        *THRESHOLDS,
        *_REAL_ITEMS,
        *_VERIFIED["real"],
    ],
    "labels": audit.lists("content", LABELLED)
    + audit.lists("motion", LABELLED)
    + (BACKGROUNDS if LABELLED else [])
    + THRESHOLDS,
    "calibration": CALIBRATED + VALIDATED + THRESHOLDS,
    "memorization": [
        *scores_of(*GENERATED, *REAL),
        *audit.lists("content", GENERATED + REAL),
        *audit.lists("motion", REAL),
        *audit.lists("frames", REAL),
        *parts_of(paths.MATCHES, GENERATED, kind=KINDS),
        *(CALIBRATED + VALIDATED + THRESHOLDS + _REAL_ITEMS + _FINDINGS + _VERIFIED["generated"] + _VERIFIED["real"]),
    ],
    "matches": [
        *scores_of(*GENERATED),
        *audit.lists("frames", GENERATED + REAL),
        *audit.lists("motion", GENERATED + REAL),
        *parts_of(paths.MATCHED_REGIONS, GENERATED, parts=audit.region_shards),
        *(BACKGROUNDS + _REAL_ITEMS + _VERIFIED["generated"]),
    ],
    "regions": [
        *scores_of(*CONTROLS),
        *audit.lists("clips", CONTROLS),
        *parts_of(paths.MATCHED_REGIONS, CONTROLS),
        *(path for kind in ("frames", "regions", "content") for path in audit.lists(kind, REAL if CONTROLS else [])),
        *(CALIBRATED if CONTROLS else []),
        *THRESHOLDS,
    ],
    "detection": [*PROBED, *JUDGED_TABLES.values()],
    "mitigation": [
        *scores_of(*MITIGATED),
        *audit.lists("content", MITIGATED),
        *shards_of([f"mitigated-{name}" for name in audit.mitigations], paths.ADJUSTMENTS),
    ],
    "inversion": [
        *audit.each(paths.INVERSION_SCORES, inversion=audit.inversions, shard=audit.sample_shards),
        *audit.each(paths.INVERTED_NOISE, inversion=audit.inversions, shard=audit.sample_shards),
        *audit.each(paths.MEMBERSHIP, inversion=audit.inversions),
        *audit.each(paths.CHANCE, inversion=audit.inversions),
        *audit.lists("frames", [f"corpus-{name}" for name in audit.inverted]),
    ],
    "paper": [
        *audit.each(paths.PAIRS, set=GENERATED),
        *(path for kind in ("frames", *KINDS) for path in audit.lists(kind, GENERATED + REAL + _ALL_CONTROLS)),
        *shards_of(GUIDED, paths.GUIDANCE, paths.CLIP_TABLE),
        *(_REAL_ITEMS + _VERIFIED["generated"]),
    ],
}
"""Subject of exhibits -> the files that it is made from."""
JUDGED = ["models", "descriptors", "content", "motion", "regions", "interval", "seed"]
SECTIONS = {
    "corpus": ["motion"],
    "prompts": ["curation"],
    "labels": [*JUDGED, "labels"],
    "calibration": [*JUDGED, "calibration"],
    "memorization": [*JUDGED, "calibration", "labels", "corpora"],
    "validation": [*JUDGED, "calibration"],
    "matches": [*JUDGED, "corpora"],
    "regions": [*JUDGED, "corpora"],
    "detection": [*JUDGED, "detection"],
    "mitigation": [*JUDGED, "mitigations"],
    "inversion": ["inversions", "corpora", "interval", "seed"],
    "paper": ["models", "corpora", "descriptors", "controls", "labels", "interval", "seed"],
}
"""Subject -> the sections of the configuration that it reads; JUDGED for the others."""


def exhibits_of(subject):
    """Tables and figures of a subject, with what a report says of each."""
    of_papers = [
        in_report(paths.PAPER_FILE(name=name), entry.caption, "The papers", exhibit=entry.number, what=entry.what)
        for name, entry in (exhibits.PAPER | exhibits.experiments_of(audit)).items()
        if entry.subject == subject
    ]
    figures = {name: entry for name, entry in exhibits.FIGURES.items() if name not in EMPTY_FIGURES}
    kinds = (("Tables", paths.TABLE, exhibits.TABLES), ("Figures", paths.FIGURE, figures))
    return of_papers + [
        in_report(path(name=name), entry.caption, category, exhibit=entry.number, what=entry.what)
        for category, path, entries in kinds
        for name, entry in entries.items()
        if entry.subject == subject
    ]


def in_report(path, caption, category, **labels):
    """Path of a file of this run, with what a report says of it."""
    return report(audit.path(path), caption=f"report/{caption}.rst", category=category, labels=labels)


def clip_files(wildcards):
    """What the playable clips of a model are made from."""
    sets = [f"generated-{wildcards.model}", f"corpus-{config['models'][wildcards.model]['corpus']}"]
    return scores_of(sets[0]) + audit.lists("frames", sets)


def clip_settings(wildcards):
    """Sections of the configuration for the playable clips of a model: JUDGED with this model only, and the corpora."""
    own = {wildcards.model: config["models"][wildcards.model]}
    return {section: config[section] for section in [*JUDGED, "corpora"]} | {"models": own}


def clip_labels(rank, wildcards):
    """Labels of a playable clip in the report. They name the file of a clip that was generated elsewhere."""
    from vidmem._report.exhibits.clips import clip_label  # imported here, because only a report needs it

    index = paths.CLIP_INDEX.below(audit.root, model=wildcards.model)
    video = paths.PLAYABLE_CLIP(model=wildcards.model, rank=rank).file_name
    return {"exhibit": f"Match {rank}", "what": clip_label(index, video)}


def _files_of_content():
    """Files that every answer on content is made of. Windows that are not stored are not read again for it."""
    shown = [f"corpus-{name}" for name in audit.audited if audit.whole or name not in audit.streamed]
    return [
        *audit.lists("frames", GENERATED + shown),
        *audit.lists("content", GENERATED + REAL),
        *parts_of(paths.MATCHES, GENERATED, kind="content"),
        *(_REAL_ITEMS + _SEGMENTS + _VERIFIED["generated"] + _VERIFIED["real"]),
    ]


def content_files():
    """Files of the early answer on content. The negatives of windows are scored together with the controls."""
    baseline = _NEGATIVES or CALIBRATED + THRESHOLDS
    return [*_files_of_content(), *parts_of(paths.MATCHES, REAL, kind="content"), *baseline, *_records_of_models()]


def literature_files():
    """Files that the numbers of other papers are made of. They need no threshold, and no verified sample."""
    return [
        *audit.lists("frames", GENERATED + REAL),
        *audit.lists("content", REAL),
        *parts_of(paths.MATCHES, GENERATED, kind="content"),
        *_NEGATIVES,
        *_REAL_ITEMS,
    ]


def _records_of_models():
    """What the fetch stage recorded of the files of each model that generates its samples here."""
    return audit.each(paths.MODEL_RECORD, model=audit.prompted)


def decided_files():
    """Files that the table of findings is made of."""
    return [
        *scores_of(*GENERATED, *REAL),
        *audit.lists("content", GENERATED + REAL),
        *parts_of(paths.MATCHES, GENERATED, kind=KINDS),
        *(CALIBRATED + THRESHOLDS + _REAL_ITEMS + _SEGMENTS + _VERIFIED["generated"] + _VERIFIED["real"]),
    ]


def verdict_files():
    """Files that the verdict is made of."""
    return [
        *scores_of(*GENERATED, *REAL),
        *(CALIBRATED + THRESHOLDS + _FINDINGS),
        *_files_of_content(),
        *audit.lists("motion", GENERATED + REAL if audit.whole else []),
        *parts_of(paths.MATCHED_REGIONS, GENERATED, parts=audit.region_shards),
        *parts_of(paths.MATCHES, GENERATED, kind="motion"),
        *_records_of_models(),
        JUDGED_TABLES["not_done"],
    ]


def digest_nearby_weights(wildcards):
    """Digest of the checkpoints that the verdict may name, so that it never names weights that are gone."""
    from vidmem._inputs.setup.training_steps import digest_weights

    return digest_weights(config) if invocation.is_main_process else PLANNED


def page_files():
    """Files that the report page is made of."""
    made = {Path(path).stem for path in table_files(audit) + figure_files(this_run)}
    tables = [name for name in exhibits.PAGE_TABLES.values() if name in made]
    figures = [name for name in exhibits.PAGE_FIGURES.values() if name in made]
    return [
        *scores_of(*GENERATED),
        *audit.lists("frames", GENERATED + REAL),
        *audit.lists("motion", GENERATED + REAL),
        *parts_of(paths.MATCHES, GENERATED, kind=KINDS),
        *(THRESHOLDS + _FINDINGS + _REAL_ITEMS + _VERIFIED["generated"]),
        audit.path(paths.VERDICT),
        *audit.each(paths.TABLE, name=[*tables, "clips", "matches", "corpus_status", "training_to_fix"]),
        *audit.each(paths.FIGURE, name=figures),
    ]
