"""The order of the jobs where videos are searched whole: the answer on content, the verdict, the page, and then all else."""

import os

from vidmem._config.audit import FLOW_FOLLOWS
from vidmem._workflow.snakemake_internals.patches.priorities import prioritize

_AWAITED = ("write_content", "write_verdict", "write_report")
"""Rules for which people wait, the most urgent first."""


def put_answers_first():
    """Give the jobs behind an answer precedence, and tell them whether flows are computed afterwards."""
    if not audit.whole:
        return
    patches.apply(prioritize, _AWAITED)
    if "flow_videos" in plan.due_rules():
        os.environ[FLOW_FOLLOWS] = "1"
