"""Tables of findings that are written out by hand, and the answer on them."""

from vidmem._audit.decide.evidence import Evidence, Rate
from vidmem._audit.decide.rules import Circumstances, answer
from vidmem._audit.decide.table import LEAK, findings_from
from vidmem._audit.verify.grades import HELD_OUT
from vidmem._base.statistics import IntervalRule

FOUND = {
    "copy": {"score": 0.9, "reaches_threshold": True, "tested": True, "pixels_show_copy": True},
    "flagged": {"score": 0.6, "reaches_threshold": True, "tested": True},
    "high": {"score": 0.99, "reaches_threshold": True, "tested": True},
    "scene": {"score": 0.45, "tested": True, "pixels_show_scene": True},
    "template": {"score": 0.8, "reaches_threshold": True, "tested": True, "template": 9},
    "untested": {"score": 0.6, "reaches_threshold": True, "why_untested": "the file has changed"},
    "rare": {"score": 0.6, "reaches_threshold": True, "tested": True, "scene_is": "rare"},
    "common": {"score": 0.6, "reaches_threshold": True, "tested": True, "scene_is": "common"},
    "unscored": {"source": ""},
    "unrelated": {"score": 0.1},
}


def rows_of(total, kind="content", per_prompt=1, **counts):
    """Counted rows for `total` samples, of which some have the evidence that FOUND names. The others are unrelated."""
    names = [name for name, count in counts.items() for _ in range(count)]
    names += ["unrelated"] * (total - len(names))
    return [
        {"kind": kind, "sample": f"s{number}", "prompt_id": f"p{number // per_prompt}", "source": f"t{number}", "counted": True}
        | {"training_source": f"t{number // per_prompt if per_prompt < total else number}"}
        | FOUND[name]
        for number, name in enumerate(names)
    ]


def held_out(total, copies=0, kind="content", mismatch=0.3, **counts):
    """Rows of held-out items. `copies` of them are versions with this mismatch, which only the verifier's test has."""
    tests = [row | {"counted": False, "mismatch": mismatch} for row in rows_of(total, kind, copy=copies)]
    counted = [row | {"sample": f"real {row['sample']}"} for row in rows_of(total - copies, kind, **counts)]
    tests = [*tests[:copies], *(row | {"counted": False} for row in counted)]
    return [row | {"role": HELD_OUT} for row in (*counted, *tests)] + [row | {"role": LEAK} for row in tests[:copies]]


def answer_on(samples, real=(), kind="content", **circumstances):
    if kind == "content" and (scores := [row["score"] for row in real if row["counted"] and "score" in row]):
        above_all = {"memorized_from": max(0.5, max(scores) + 1e-6)}
        samples, real = ([row | above_all for row in rows] for rows in (samples, real))
    evidence = Evidence(kind, findings_from(samples), findings_from(real), IntervalRule(), is_verified=kind == "content")
    return answer(evidence, Circumstances(**circumstances))


BENCHMARK = Rate(0, 300, IntervalRule().share(0, 300))
