"""Generate the pages of files, columns and keys from the layouts in `_records/outputs`."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import NamedTuple

from vidmem._base.text import sentence
from vidmem._records.checkpoints import CheckpointRow
from vidmem._records.outputs import duplicates, findings, inversions, run_files, tools, validation, video_paper, working_tables
from vidmem._records.outputs.flat_metrics import METRICS
from vidmem._records.outputs.layout import Layout, split_names
from vidmem._records.outputs.shared import CORPUS, MODEL
from vidmem._report import checkpoints
from vidmem._report.exhibits import catalogue, prompt_card, prompts

from .pages import meanings_in, page, table

SOURCE = "the layouts in `workflow_scripts/vidmem/_records/outputs`"
NESTED_KEYS = "A dot leads from a key into its object, or into each object of its list."


class Topic(NamedTuple):
    """A section of a page. The layouts of a topic without a title are sections themselves."""

    title: str
    introduction: str
    layouts: Sequence[Layout]


def _checkpoints() -> Layout:
    """The layout of checkpoints.csv, whose rows are those of a verdict."""
    meanings = MODEL | meanings_in(CheckpointRow)
    return Layout(
        "tables/checkpoints.csv",
        "A row for each [checkpoint of a training run](methods/checkpoints.md), in order. Only audits of supplied samples have "
        "the table. It has no rows if no file name states a step or an epoch.",
        {name: meanings[name].replace("; null", "; empty") for name in checkpoints.COLUMNS},
    )


def _prompts() -> tuple[Layout, Layout]:
    """The layouts of the curated prompts and of their table. The dataset card states the meanings."""
    meanings = {
        re.sub(r"[A-Z]+", lambda word: f"<{word[0].lower()}>", name): meaning for name, meaning in prompt_card.COLUMNS.items()
    }
    curated = Layout(
        "prompts/curated-<corpus>.parquet",
        "A row for each caption of the corpus and for each row of `curation.lists`, ranked by [signals of "
        "risk](methods/prompts.md). A signal that was not measured is empty, never 0. Before you compute statistics, group "
        "the rows by `cluster`, or by `target` where there is none. A target has no cluster if it is no training clip, has "
        "too little information, or is unreadable. The `source` of a caption is `corpus-<corpus>`.",
        {name: meaning for name, meaning in meanings.items() if "<" not in name},
        {name: meaning for name, meaning in meanings.items() if "<" in name},
        title="Curated prompts",
    )
    shown = Layout(
        "tables/prompts.csv",
        "The first `curation.table_rows` curated prompts of each corpus. Long text is truncated, and line breaks and marks of "
        "writing direction are replaced.",
        CORPUS | {", ".join(prompts.PROMPT_COLUMNS): "As in the [curated prompts](#curated-prompts)."},
    )
    return curated, shown


def _figures() -> Layout:
    """The figures of the catalogue."""
    figures = {f"figures/{name}.png": entry for name, entry in catalogue.FIGURES.items()}
    of_papers = catalogue.PAPER | catalogue.INVMM_PAPER
    figures |= {f"paper/{name}": entry for name, entry in of_papers.items() if name.endswith(".png")}
    return replace(
        run_files.RESULTS,
        about="Each figure can be requested by its name, and an empty one says why it is empty. Those in `figures/` are our "
        "extensions, and those in `paper/` follow the papers. Each also comes as SVG and PDF.",
        meanings={path: sentence(entry.what) for path, entry in figures.items()},
        title="Figures",
    )


COLUMNS = (
    Topic(
        "What was memorized",
        "",
        (
            findings.MEMORIZATION, findings.TRAINING_TO_FIX, findings.VERSIONS, findings.CLIPS, _checkpoints(), findings.COPIES,
            findings.MITIGATION, findings.NOT_DONE, findings.VIDEO_PAIRS,
        ),
    ),
    Topic("The training data", "", (findings.CORPUS_STATUS, findings.CORPUS_MOTION, *_prompts())),
    Topic(
        "How well the metrics and detectors work",
        "",
        (
            validation.METRIC_VALIDATION, validation.FILTER_ABLATION, validation.CALIBRATION, validation.REGIONS,
            validation.DETECTION,
        ),
    ),
    Topic(
        "The video paper's tables",
        "These tables follow [the paper's protocol](methods/pairs.md). An audit of folders or of images makes them only after "
        "you have added `-- paper` to its command once.\n\n"
        "The paper's values are filled in for ModelScope, which is recognized by the name of its repository, and for converted "
        "checkpoints of LaVie, VideoCrafter and RaMViD. In Table 2, the kind or the name of the source must also be `webvid`, "
        "`laion` or `ucf101`.",
        (video_paper.TABLE_1, video_paper.TABLE_2, video_paper.TABLE_3, video_paper.PAIRS),
    ),
    Topic(
        "Inversions",
        "An audit has these tables if it is configured with [`inversions`](methods/inversion.md). If a group has fewer than "
        "ten images, Markdown and LaTeX give a count in place of its AUC.\n\n"
        "Scores under different presets of SSCD cannot be compared. So each preset has its own columns, as in "
        "`score_sscd-288`, which are empty in the rows of other presets.",
        (
            inversions.SCORES, inversions.IMAGES, inversions.SEPARATION, inversions.FACTORS, inversions.MEMBERSHIP,
            inversions.CHANCE, inversions.DETECTION, inversions.WEIGHT,
        ),
    ),
    Topic("Other commands", "", (tools.GATE, tools.FIND, tools.LITERATURE, tools.PART)),
)  # fmt: skip
RUN_FILES = (
    Topic("", "", (run_files.RESULTS, _figures())),
    Topic(
        "The keys of JSON files", NESTED_KEYS, (METRICS, tools.GATE_RECORD, tools.COLLECTION, tools.ESTIMATE, tools.PREFLIGHT)
    ),
    Topic("Results of `vidmem invert`", "", (inversions.INVERT_FILES, inversions.INVERT_TABLE, inversions.INVERT_SUMMARY)),
)
DUPLICATE_FILES = (
    Topic(
        "",
        "",
        (
            duplicates.FILES, duplicates.SPLIT_FOLDER, duplicates.ITEMS, duplicates.PAIRS, duplicates.CAPTIONS,
            duplicates.ALL_FILES, duplicates.ANSWER, duplicates.SPLIT_ITEMS, duplicates.FILE_SIDES, duplicates.SPLIT_ANSWER,
        ),
    ),
)  # fmt: skip
WORKING_FILES = (
    Topic("Files", "", (run_files.STATE, run_files.FEATURES, run_files.GENERATION, run_files.SEARCH, run_files.DECISION)),
    Topic(
        "Columns and keys",
        NESTED_KEYS,
        (
            working_tables.CLIP_TABLE, working_tables.PROVENANCE, working_tables.GUIDANCE, working_tables.ADJUSTED,
            working_tables.DETECTORS, working_tables.NEIGHBOURS, working_tables.VERIFIED, working_tables.MATCHED_REGIONS,
            working_tables.SCORES, working_tables.CALIBRATION_SCORES, working_tables.CALIBRATED_THRESHOLDS,
            working_tables.THRESHOLDS,
        ),
    ),
)  # fmt: skip
LAYOUTS = [
    layout for topics in (COLUMNS, RUN_FILES, DUPLICATE_FILES, WORKING_FILES) for topic in topics for layout in topic.layouts
]
"""Every layout that a page shows."""


def _sections(topics: Sequence[Topic]) -> Iterator[str]:
    """Yield the headings, paragraphs and tables of some topics."""
    for topic in topics:
        if topic.title:
            yield from (f"## {topic.title}", topic.introduction)
        for layout in topic.layouts:
            yield f"{'###' if topic.title else '##'} {layout.title or f'`{layout.path}`'}"
            is_folder = layout.path.endswith("/")
            yield f"`{layout.path}`. {layout.about}" if layout.title and layout.path and not is_folder else layout.about
            heads = ("file", "content") if is_folder else ("column" if _is_table(layout) else "key", "meaning")
            yield table(heads, [*_rows(layout.meanings, ""), *_rows(layout.optional, " *(optional)*")])


def _is_table(layout: Layout) -> bool:
    return layout.path.endswith((".csv", ".parquet"))


def _rows(meanings: Mapping[str, str], mark: str) -> list[tuple[str, str]]:
    return [(", ".join(f"`{name}`" for name in split_names([names])) + mark, meaning) for names, meaning in meanings.items()]


def generated_files() -> Iterator[tuple[str, str]]:
    """Yield the path in the repository and the text of each page."""
    pages = {
        "columns": (
            "The columns of the tables",
            "[Tables](tables.md) says which table answers which question, and explains statuses and intervals. "
            "[`matches.csv`](matches.md) has a page of its own.\n"
            "Paths are relative to `results/<run>/`. An *optional* column is there only in some audits.",
            COLUMNS,
        ),
        "run-files": (
            "The files of a run",
            "[Files](files.md) says which to open first. Paths are relative to `results/<run>/`, where `<run>` is the name of "
            "the audit. All other files in that folder are [working files](working-files.md).",
            RUN_FILES,
        ),
        "duplicate-files": (
            "The files, columns and keys of `duplicates` and `split`",
            "[Outputs of `duplicates` and `split`](duplicates.md) says which file to use. The *first set* is the folder that "
            "you clean, and the *other set* is the one that `--against` names. An *optional* file or key is there only in "
            "some runs.",
            DUPLICATE_FILES,
        ),
        "working-files": (
            "Working files",
            "The stages of an audit hand these files to each other. You need none of them to read [the "
            "results](run-files.md). Arrays are `.npy` files that can be memory-mapped, and tables are Parquet. Both carry a "
            "checksum and the recipe that made them, so that [damage is noticed](faults.md).\n\n"
            "Paths are relative to `results/<run>/`. A `<set>` of clips is `corpus-<corpus>`, `controls-<corpus>`, "
            "`generated-<model>` or `mitigated-<name>`. The `<shard>` of a clip is `sha256(clip_id) mod shards`, and a "
            "repeated line of a list counts in the shard of its clip.",
            WORKING_FILES,
        ),
    }
    for name, (title, introduction, topics) in pages.items():
        yield f"docs/reference/{name}.md", page(title, SOURCE, introduction, *_sections(topics))
