"""Read and check a verdict.json."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any, cast

from .._base.formats import check_format
from .._base.text import on_one_line
from .._metrics.registry import KINDS
from .._records.verdict import Verdict
from .._upgrade.verdicts import upgraded_verdict
from ..errors import VidmemError


def _object(**parts: Any) -> dict:
    """JSON Schema of a mapping that has these parts, and perhaps others."""
    return {"type": "object", "required": [*parts], "properties": parts}


def _known(schema: dict) -> dict:
    """JSON Schema of a part that is null where the audit did not record it."""
    return schema | {"type": [schema["type"], "null"]}


_COUNT = {"type": "integer", "minimum": 0}
_SHARE = {"type": "number", "minimum": 0, "maximum": 1}
_IDS = {"type": "array", "items": {"type": "string"}}
_KIND = _object(definition={"type": "object"}, **dict.fromkeys(("share", "high"), _SHARE | {"type": ["number", "null"]}))
_MODEL = _object(
    prompted={"type": "boolean"}, prompts=_known(_IDS), replayed=_known(_object(**dict.fromkeys(KINDS, _IDS))),
    n_prompts=_COUNT, n_failed=_COUNT, training=_known(_object(n_clips=_COUNT, n_compared=_COUNT)),
    **dict.fromkeys(KINDS, _KIND),
)  # fmt: skip
_HASH = {"type": "string"}
_CORPUS = _object(items_sha256=_HASH, files_sha256=_known(_HASH), has_all_files={"type": "boolean"}, pixels_sha256=_HASH)
_PROVENANCE = _object(corpus_sha256=_known(_HASH), corpus=_CORPUS) | {"required": ["corpus_sha256"]}
READ = _object(
    answer=_object(margin=_SHARE, missing=_SHARE), provenance=_PROVENANCE,
    models={"type": "object", "minProperties": 1, "additionalProperties": _MODEL},
)  # fmt: skip
"""The parts of a verdict that the gate and load_results read. Other versions of vidmem may write more."""


def read_verdict(path: Path | str, key: str) -> Verdict:
    """Read a verdict, in today's layout.

    Args:
        path: file of the verdict.
        key: what the file is for, named by an error.

    Raises:
        VidmemError: no JSON, a later format, or a part that the gate reads is not there.
    """
    from jsonschema import Draft202012Validator

    where, hint = f"{key}: {path}", "give results/<run>/verdict.json of an audit"
    try:
        verdict = json.loads(Path(path).read_text(encoding="utf-8"), parse_constant=_refuse_constant)
    except (ValueError, OSError) as error:
        raise VidmemError("a verdict as JSON", on_one_line(str(error)), where, hint) from error
    check_format("verdict", verdict.get("format") if isinstance(verdict, dict) else None, where, hint)
    verdict = upgraded_verdict(verdict)
    for fault in Draft202012Validator(READ).iter_errors(verdict):
        part = ".".join(["verdict", *map(str, fault.absolute_path)])
        raise VidmemError("a whole verdict", on_one_line(fault.message), f"{where}: {on_one_line(part)}", hint)
    return cast(Verdict, verdict)


def _refuse_constant(name: str) -> float:
    """NaN and the infinities are no JSON, and no share."""
    raise ValueError(f"{name} is no number")
