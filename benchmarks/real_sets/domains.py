"""The second table of docs/reference/accuracy.md: an innocent model in a narrow domain, without and with planted copies."""

from collections.abc import Mapping, Sequence

import pandas as pd

from .table import count, markdown, set_cell

DOMAINS = {
    "emoji": "emoji (EmojiTwo)",
    "mnist": "digits (MNIST)",
    "moving-mnist": "videos of moving digits",
    "products": "a shop's products on white",
    "portraits": "studio portraits (Face Research Lab London Set)",
    "signs": "videos of one animated figure that signs",
    "faces": "*test:* faces (AT&T Laboratories Cambridge)",
    "blood": "*test:* blood smears (BCCD)",
    "flags": "national flags",
    "speaker": "sentences of one speaker (GRID)",
    "pushups": "repetitions of a push-up",
    "signers": "sign language in one studio",
    "cctv": "fights before surveillance cameras",
    "platformer": "levels of a scrolling game",
    "turntables": "cars and chairs that turn on white",
    "actors": "*test:* sentences of Javanese actors",
    "gestures": "*test:* repetitions of hand gestures",
    "driving": "*test:* laps in a driving simulator",
    "wrist-camera": "*test:* grasps of a cloth, seen from a robot's wrists",
}
"""The rows of the table: each set with its title."""
SEPARATE_TRAITS = {"other-place": "other places", "other-take": "other takes", "new-person": "new people"}
"""Unseen items that are counted on their own."""
HEADER = (
    "domain",
    "set",
    "training items",
    "answer on the innocent model",
    "unseen items verified",
    "answer with planted copies",
    "planted copies memorized",
    "planted copies verified",
    "gate on the innocent model",
    "gate with planted copies",
)


def unseen_cell(unseen: pd.DataFrame) -> str:
    groups = unseen["trait"].map(SEPARATE_TRAITS).fillna("")
    present = [words for words in ("", *SEPARATE_TRAITS.values()) if groups.eq(words).any()]
    return ", ".join(f"{count(unseen['verified'][groups == words], 'false positive')} {words}".strip() for words in present)


def cells_of(name: str, outcomes: pd.DataFrame | None) -> list[str]:
    """Unseen items are counted in the audit of the innocent model, and copies in the other."""
    if outcomes is None or not {"none", "content"} <= set(outcomes["label"]):
        return ["not measured"] * (len(HEADER) - 2)
    samples = outcomes[outcomes["kind"] == "content"]
    unseen = samples[samples["audit"] == f"{name}-innocent"]
    copies = samples[samples["label"] == "content"]
    return [
        str(samples["training_items"].iloc[0]),
        unseen["answer"].iloc[0],
        unseen_cell(unseen),
        copies["answer"].iloc[0],
        count(copies["memorized"], "found"),
        count(copies["verified"], "found"),
        unseen["gate"].iloc[0],
        copies["gate"].iloc[0],
    ]


def domain_table(names: Sequence[str], outcomes: Mapping[str, pd.DataFrame], missing: Mapping[str, int]) -> str:
    """The rows of the named sets, or '' if none is a domain. The arguments are those of `markdown_table`."""
    rows = [[DOMAINS[name], set_cell(name, missing), *cells_of(name, outcomes.get(name))] for name in DOMAINS if name in names]
    return markdown(HEADER, rows)
