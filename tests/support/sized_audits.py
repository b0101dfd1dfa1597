"""Configurations with the sharding that the start of a run gives them."""

from functools import cache
from pathlib import Path

import yaml

from vidmem._config.audit import Audit
from vidmem._config.completion import complete_config
from vidmem._config.schema import load_schema
from vidmem._workflow.sizing.sharding import shard_audit

ROOT = Path(__file__).parents[2]


@cache
def _schema():
    return load_schema(ROOT / "rules/schemas/config.schema.yaml")


def sized(stated, **options):
    config = complete_config(stated, _schema())
    shard_audit(config, stated, **options)
    return Audit(config)


def paper_audit(**keys):
    """The video paper's audit without its data, and with WebVid's 5,000 held-out videos."""
    stated = yaml.safe_load((ROOT / "configs/paper-video.yaml").read_text())
    stated["estimate"]["heldout"] = {"webvid-laion": 5000}
    return sized(stated | keys)


def films(videos=0, sources=({"kind": "webvid", "path": "absent.csv"},), **keys):
    """The keys of an audit of the corpus 'films'. If its sources are absent, it has so many videos of 18 s."""
    model = {"kind": "diffusers", "corpus": "films", "pipeline": "RaMViDPipeline", "path": "absent", "unconditional": 2000}
    model |= {"steps": 25, "size": [256, 256], "frames": 16}
    return {
        "run": "sized",
        "coverage": "whole",
        "corpora": {"films": {"sources": [{"name": f"source{place}"} | source for place, source in enumerate(sources)]}},
        "models": {"mine": model},
        "estimate": {"clips": {"films": videos}, "video_s": {"films": 18}} if videos else {},
    } | keys
