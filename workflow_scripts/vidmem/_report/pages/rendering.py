"""Render a page from its template: one HTML file that opens from disk, with its images and videos inside or beside it."""

from __future__ import annotations

import base64
import gzip
import json
import re
from collections.abc import Mapping
from functools import cache, partial
from pathlib import Path
from typing import Any

import jinja2
from jinja2.utils import htmlsafe_json_dumps

from ..._base.text import DIRECTION_MARKS, clock, percent, short_name
from ..._config.descriptor_words import content_labels, descriptor_note, full_name, is_sscd
from ..._metrics.registry import METRICS
from ..._records.match import score_text
from ..answer_table import table_kinds
from ..answer_words import answer_text, page_answer, pooled_label
from ..closest_pairs import strongest_of
from ..notes import descriptor_of_models, merged_notes, notes_to_send, steps_question
from ..phrases import THREE_WORDS, THREE_WORDS_INTRODUCTION, is_of_images, match_sentence, region_sentence
from ..statement import out_of_scope
from ..summary import common_to, notes_of, thresholds_in_words
from .answer_cells import answer_cell
from .browser_trials import browser_trials
from .first_screen import advice, over_training, to_review

PAGE = Path(__file__).parent / "page"
HEIGHT = 64
"""Smallest height of a playing pair, pixels. The page enlarges the pixels of small clips without blurring them."""
_LONGEST_JSON = 1_000_000
_ESCAPE = re.compile(r"\\\\|\\u(20[26][0-9a-f])")
"""In JSON: a backslash, or a character near the DIRECTION_MARKS."""
MEDIA = {".mp4": "video/mp4", ".png": "image/png", ".jpg": "image/jpeg"}


def data_address(name: str, content: bytes) -> str:
    """Content of a file as an address that stands in the page itself."""
    return f"data:{MEDIA[Path(name).suffix]};base64,{base64.b64encode(content).decode()}"


def _trials_for_viewer() -> dict[str, dict[str, Any]]:
    """The browser_trials, each with its video as base64."""
    return {
        name: {"video": base64.b64encode(trial.video).decode(), "second": trial.second}
        for name, trial in browser_trials().items()
    }


def _visible_json(value: Any) -> str:
    """JSON in ASCII; see _with_visible_marks."""
    return _ESCAPE.sub(
        lambda found: r"\ufffd" if found[1] and chr(int(found[1], 16)) in DIRECTION_MARKS else found[0],
        json.dumps(value, separators=(",", ":")),
    )


def _with_visible_marks(text: str) -> str:
    """A text with a replacement character for each of the DIRECTION_MARKS, which would turn the page's own words around."""
    for mark in DIRECTION_MARKS:
        text = text.replace(mark, "\ufffd")
    return text


def packed(value: Any) -> str:
    """A value as the text of a script element: JSON, or base64 of its gzip where that is long."""
    text = htmlsafe_json_dumps(value, dumps=_visible_json)
    return text if len(text) < _LONGEST_JSON else base64.b64encode(gzip.compress(text.encode(), 6, mtime=0)).decode()


def render_page(parts: Mapping[str, Any], template: str = "report.html.j2") -> str:
    """A page. Everything that comes from prompts, captions and file names is escaped by the template."""
    page = _environment().get_template(template).render({"registered_metrics": METRICS.values(), **parts})
    return _with_visible_marks(page) + "\n"


class _Environment(jinja2.Environment):
    """Jinja takes an attribute for a missing key, so a model that is named `copy` or `items` would get a method of dict."""

    def getitem(self, obj: Any, argument: Any) -> Any:
        if isinstance(obj, dict) and not hasattr(obj, "__missing__") and argument not in obj:
            return self.undefined(obj=obj, name=argument)
        return super().getitem(obj, argument)


@cache
def _environment() -> jinja2.Environment:
    """The templates with their filters. A process compiles each only once, which takes longer than rendering it."""
    loader = jinja2.FileSystemLoader(PAGE)
    environment = _Environment(
        loader=loader, autoescape=True, trim_blocks=True, lstrip_blocks=True, undefined=jinja2.StrictUndefined
    )
    environment.filters |= {"percent": percent, "clock": clock, "score": score_text}
    environment.filters |= {"table_kinds": table_kinds, "answer_cell": answer_cell}
    environment.filters |= {"strongest": strongest_of, "place": match_sentence, "region_sentence": region_sentence}
    environment.filters |= {"to_review": to_review, "short_name": short_name, "pooled_label": pooled_label}
    environment.filters |= {"answer": page_answer, "advice": advice, "over_training": over_training}
    environment.filters |= {"answer_text": answer_text, "notes": notes_to_send, "steps_question": steps_question}
    environment.filters |= {"merged_notes": partial(merged_notes, to_send=True), "note_texts": notes_of, "common": common_to}
    environment.filters |= {"thresholds": thresholds_in_words, "out_of_scope": out_of_scope, "packed": packed}
    environment.filters |= {"descriptor": descriptor_of_models, "descriptor_note": descriptor_note}
    environment.filters |= {"descriptor_name": full_name, "content_labels": content_labels}
    environment.tests["sscd"] = is_sscd
    environment.tests["of_images"] = is_of_images
    environment.filters["counted"] = lambda prompted: "prompts" if prompted else "samples"
    environment.filters["script"] = lambda name: jinja2.utils.markupsafe.Markup((PAGE / name).read_text(encoding="utf-8"))
    environment.globals["browser_trials"] = _trials_for_viewer
    environment.globals.update(three_words=THREE_WORDS, three_words_introduction=THREE_WORDS_INTRODUCTION)
    return environment
