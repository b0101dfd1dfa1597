"""What a configured audit searches: which corpora, and whole videos or windows of them."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

LONGEST_VIDEO_S = 4 * 3600
"""Seconds of a whole video that are read, unless the configuration states longest_video_s."""
LOADER_DOUBT = "loader_doubt"
"""Key of a corpus that only Python calls set: why the loader that gave it may give a training more than was read."""


def why_not_whole(config: Mapping[str, Any]) -> str:
    """Why an audit reads windows although it asks for whole videos; '' if it does not ask, or gets them."""
    others = ["regions.use"] * bool(config["regions"]["use"]) + ["content.metric"] * (config["content"]["metric"] != "gsscd")
    return (
        f"key {others[0]} limits the audit to one window of each video" if others and config.get("coverage") == "whole" else ""
    )


def is_whole(config: Mapping[str, Any]) -> bool:
    """Whether an audit searches all of every video."""
    return config.get("coverage") == "whole" and not why_not_whole(config)


def searched_corpora(config: Mapping[str, Any]) -> list[str]:
    """Names of the corpora that are searched: for the samples of a model, or for duplicates."""
    return sorted({model["corpus"] for model in config["models"].values()} | {config.get("duplicates", "")} - {""})


def has_only_pairs(motion: Mapping[str, Any]) -> bool:
    """Whether a section `motion`, or a verdict's definition of it, compares pairs alone and scans no corpus."""
    return motion.get("search") == "pairs"
