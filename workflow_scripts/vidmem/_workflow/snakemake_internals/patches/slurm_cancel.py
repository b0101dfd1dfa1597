"""Ctrl-C cancels all jobs of a run on Slurm, and ends the run at once.

The executor alone cancels only the jobs on its list. That list is empty while it asks for their status, and lacks the jobs
that wait for sbatch, which it still submits. It then waits for its next status check, which is up to three minutes away.
No option changes how it cancels.
"""

from __future__ import annotations

import shutil
import signal
import sys
from typing import Any

from ...._base.machine.signals import ending_signals, handled_by
from ....errors import VidmemError
from ...slurm import cancel_jobs_named
from ..patching import patch
from ..versions import SLURM_PLUGIN


@patch(
    uses={
        "snakemake_executor_plugin_slurm:Executor": [
            "_job_submission_executor",
            "_submitted_job_clusters",
            "cancel(self)",
            "run_uuid",
            "tmpdir",
            "wait",
        ],
    },
    without="Ctrl-C takes up to three minutes, and may leave jobs in the queue.",
    package=SLURM_PLUGIN,
)
def cancel_at_once(workflow: Any) -> None:
    """Replace what the executor does when the run is interrupted."""
    from snakemake_executor_plugin_slurm import Executor

    Executor.cancel = cancel_run


def cancel_run(executor: Any) -> None:
    """Stop submitting, and cancel the jobs by the name that they share. The thread of the status checks is a daemon."""
    with handled_by(signal.SIG_IGN, ending_signals()):  # scancel inherits this, and so survives a second Ctrl-C
        executor.wait = False
        executor._job_submission_executor.shutdown(cancel_futures=True)
        try:
            cancel_jobs_named(executor.run_uuid, all_clusters=bool(executor._submitted_job_clusters))
        except VidmemError as error:
            print(f"Jobs may still be running.\n{error}", file=sys.stderr)  # the display drops messages after Ctrl-C
        shutil.rmtree(executor.tmpdir, ignore_errors=True)
