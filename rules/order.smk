"""The order of the jobs where videos are searched whole: the answer on content, the verdict, the page, and then all else."""

import os

from vidmem._config.audit import FLOW_FOLLOWS

_AWAITED = ("write_content", "write_verdict", "write_report")
"""Rules for which people wait, the most urgent first."""


def put_answers_first(dag):
    """Give the jobs behind an answer precedence. A rule's priority would not reach the jobs that it depends on."""
    if not audit.whole:
        return
    due = set(dag.needrun_jobs())
    for count in range(1, len(_AWAITED) + 1):
        for job in due & set(dag.bfs(dag._dependencies, *(job for job in due if job.rule.name in _AWAITED[:count]))):
            dag._priority[job] += 100 ** (len(_AWAITED) + 1 - count)  # the scheduler adds those of the jobs that it starts
    if any(job.rule.name == "flow_videos" for job in due):
        os.environ[FLOW_FOLLOWS] = "1"
