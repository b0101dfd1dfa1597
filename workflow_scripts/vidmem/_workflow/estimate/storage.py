"""Estimate the disk space that the results of an audit take."""

from __future__ import annotations

from ..._base.clip_table import REFERENCE_SPLITS
from ..._base.spans import Span, total
from ..._config.completion import BACKGROUND_GRID
from ..._config.dimension import assumed_dimension
from ..._config.schema import Config
from ..._metrics.registry import metric_of
from ..._models.generation.detector_records import of_every_step
from ..._run import paths
from ..sizing.quantities import ID_BYTES, SetSize, indexed_vector_bytes
from .sizes import SizedAudit
from .workload import Workload, frames_made, passes, region_counts

ROW_BYTES = {"guidance": 6.2, "clips": 320, "frames": 6, "pairs": 60, "fixed": 12e6}
"""Bytes measured on the built-in example. A compressed row of guidance; what a clip, a frame and a frame pair add to tables;
and fixed: all figures, clips and logs together."""


def audit_storage(sized: SizedAudit) -> dict[str, Span]:
    """The rows of storage_rows for either coverage, and only with the indexes that the audit builds."""
    audit = sized.model.audit
    config = audit.config
    rows = storage_rows(config, sized.work)
    if not audit.whole:
        return rows
    sizes = [sized.model.amounts(one.name) for one in sized.work.sets]
    clips, keyframes, *_ = map(sum, zip(*sizes))
    pairs = sum(sized.model.n_flows(one.name) for one in sized.work.sets)
    made = [one for one in sized.work.sets if one.name not in audit.unstored and not one.name.startswith("controls-")]
    tables = clips * ROW_BYTES["clips"] + keyframes * ROW_BYTES["frames"] + pairs * ROW_BYTES["pairs"] + ROW_BYTES["fixed"]

    def indexed(kind: str) -> list[SetSize]:
        names = [name for name in audit.whole if audit.path(paths.INDEX, corpus=name, kind=kind) in audit.indexes]
        return [sized.model.amounts(f"corpus-{name}") for name in names]

    factory, dimension = config["search"]["index"], assumed_dimension(config)
    window_bytes = index_bytes(factory, 2 * config["motion"]["k"] * indexed_grid(config) ** 2)
    return rows | {
        "generated clips": total([one.frames * _pixel_bytes(one.size) for one in made]),
        "descriptors": Span.of(keyframes * 2 * dimension),
        "flows": Span.of(pairs * 2 * 2 * BACKGROUND_GRID**2),
        "content index": index_bytes(factory, dimension) * sum(size.keyframes for size in indexed("content")),
        "motion index": Span(0, window_bytes.high * sum(size.pairs for size in indexed("motion"))),
        "tables and exhibits": Span.of(tables),
    }


def storage_rows(config: Config, work: Workload) -> dict[str, Span]:
    """Bytes of the files under results/<run>/, by what they hold."""
    own = [one for one in work.sets if one.name.startswith(("corpus-", "controls-"))]
    read = {one.name: one for one in own}
    made = [one for one in work.sets if one.name not in read]
    only_inverted = {name: corpus for name, corpus in work.corpora.items() if f"corpus-{name}" not in read}
    frames, pairs = (total([getattr(one, kind) for one in work.sets]) for kind in ("frames", "pairs"))
    grid, k = config["flow"]["grid"], config["motion"]["k"]
    factory, coarse = config["search"]["index"], indexed_grid(config)
    dimension = assumed_dimension(config)
    index, motion = index_bytes(factory, dimension), index_bytes(factory, 2 * k * coarse**2)
    audited = [work.corpora[name] for name in sorted({one.corpus for one in work.sets})]
    windows = total([corpus.of_frames(lambda count: max(0, count - k), REFERENCE_SPLITS) for corpus in audited])
    trained = total([corpus.of_frames(lambda count: count, REFERENCE_SPLITS) for corpus in audited])
    clips = total([one.clips for one in work.sets])
    tables = clips * ROW_BYTES["clips"] + frames * ROW_BYTES["frames"] + pairs * ROW_BYTES["pairs"]
    streamed = {name for name, corpus in config["corpora"].items() if not corpus["keep_frames"]}
    pictures = [one.frames * _pixel_bytes(one.size) for one in own if one.name not in {f"corpus-{name}" for name in streamed}]
    pictures += [
        corpus.of_frames(lambda count: count) * _pixel_bytes(corpus.size)
        for name, corpus in only_inverted.items()
        if name not in streamed
    ]
    return {
        "frames": total(pictures),
        "generated clips": total([one.frames * _pixel_bytes(one.size) for one in made]),
        "descriptors": frames * (2 * dimension),
        **({"regions": total(region_counts(config, work)) * (2 * dimension)} if config["regions"]["use"] else {}),
        "flows": pairs * (2 * 2 * (grid**2 + BACKGROUND_GRID**2)),
        "content index": trained * index,
        # The low bound is 0 because natural windows are left out, and only the flow shows how many there are.
        "motion index": Span(0, (windows * motion).high),
        "guidance": guidance_rows(config, work) * ROW_BYTES["guidance"],
        "tables and exhibits": tables + Span.of(ROW_BYTES["fixed"]),
    }


def indexed_grid(config: Config) -> int:
    """Side of the grid of the windows in an index of motion."""
    return BACKGROUND_GRID if metric_of(config["motion"]["metric"]).pools_flows else config["search"]["motion_grid"]


def _pixel_bytes(size: tuple[int, int]) -> int:
    return 3 * size[0] * size[1]


def index_bytes(factory: str, width: int) -> Span:
    """Bytes of a vector in a FAISS index. For an unknown factory the vector's own float32 numbers are the upper bound.

    >>> index_bytes("Flat", 512).high, index_bytes("OPQ64_448,IVF65536_HNSW32,PQ64x8", 512).high
    (2056, 72)
    """
    known = indexed_vector_bytes(factory, width)
    return Span.of(known) if known else Span(0, 4 * width + ID_BYTES)


def guidance_rows(config: Config, work: Workload) -> Span:
    """Rows of the guidance tables.

    Every step adds four rows for each frame (content, both branches and latents) and one row for each frame pair (motion).
    Detectors that read the cross-attention add further rows.
    """
    rows, clips = [], {one.name: one.clips for one in work.sets}
    attentive = [record for record in of_every_step() if record.name in config["detection"]["baselines"]]
    added = sum(record.per_frame for record in attentive)
    for name, model in config["models"].items():
        if model["kind"] == "diffusers" and not model["first_frame"] and passes(model) == 2:
            each = frames_made(model) * (5 + added) + Span.of(len(attentive) - added - 1)
            rows.append(clips[f"generated-{name}"] * model["steps"] * each)
    for name, mitigation in config["mitigations"].items():
        model = config["models"][mitigation["model"]]
        rows.append(clips[f"mitigated-{name}"] * model["steps"] * (frames_made(model) * 5 + Span.of(-1)))
    return total(rows)
