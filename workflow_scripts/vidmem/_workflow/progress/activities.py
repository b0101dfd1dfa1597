"""What the jobs of a run do, in the words of somebody who has never seen its rules."""

from __future__ import annotations

import re

TABLES = "making tables and figures"
PAGE = "writing the page"
_RULES = {
    "fetching what is needed": "fetch_* convert_model",
    "reading training {things}": "read_videos read_corpus read_features read_training_frames",
    "reading samples": "read_samples read_generated",
    "generating samples": "generate_clips trial",
    "computing descriptors": "describe_*",
    "measuring motion": "flow_videos compute_flow fit_background",
    "building the search index": "*_index certify_duplicates",
    "comparing real {things} with each other": "find_sources search_negatives cluster_corpus",
    "clustering near-duplicates": "sample_clips pool_clips link_clips",
    "comparing captions": "collect_captions compare_captions",
    "comparing the motion of real videos": "search_real_motion",
    "searching for copied motion": "*_motion",
    "searching for duplicates": "search_duplicates",
    "testing the search on edited copies": "*_controls calibrate* validate_metrics",
    "searching for copies": "search_* sharpen_regions find",
    "pairing samples with training {things}": "choose_pairs",
    "verifying matches": "verify_matches",
    "testing prompts": "probe_guidance fit_detectors collection",
    "mitigating": "mitigate_clips hidden",
    "inverting images": "invert_images probe_model",
    "training a model": "train_*",
    TABLES: "show_* save_clips explain_figure",
    PAGE: "write_report write_duplicates",
    "writing the split": "split",
}
"""Activity -> its rules; a star stands for any letters. The first that fits counts. Other rules take no time to speak of."""
COUNTED = re.compile(r"(?:read|extract|generate|invert|compare|pairs)[^:]*: (\d+ of \d+)")
"""Lines of a job's log that count what the user knows."""
STEP = re.compile(r"(refine|verify|scan|align motion|find versions): (\d+ of \d+)")
"""Lines that count within one of several steps of a job."""


def activity(rule: str, has_videos: bool = True) -> str:
    """What a rule does; '' for mere bookkeeping.

    >>> activity("read_videos"), activity("search_content"), activity("list_shards")
    ('reading training videos', 'searching for copies', '')
    """
    found = (words for words, rules in _RULES.items() if re.fullmatch(rules.replace("*", ".*").replace(" ", "|"), rule))
    words = next(found, "").format(things="videos" if has_videos else "images")
    return words if has_videos or "motion" not in words else ""


def with_count(words: str, logged: str) -> str:
    """An activity with how far it is, by the last line of progress in its log.

    >>> with_count("reading samples", "read samples: 12 of 20, 0.50 video/s, 16 s left")
    'reading samples, 12 of 20'
    >>> with_count("searching for copies", "refine: 3 of 9, 0.50 video/s, 12 s left")
    'searching for copies (refine: 3 of 9)'
    """
    if step := STEP.match(logged):
        return f"{words} ({step[0]})"
    return f"{words}, {found[1]}" if (found := COUNTED.match(logged)) else words
