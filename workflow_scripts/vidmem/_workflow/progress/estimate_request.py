"""Ask another process for the estimated seconds of the jobs of a run; run_estimate.py answers."""

from __future__ import annotations

import contextlib
import json
import math
import os
import subprocess
import sys
import tempfile
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ..script_forks import Script
from ..script_workers import Workers

_PROGRAM = """
import contextlib, pathlib
with contextlib.suppress(Exception):  # the run does not depend on its estimate
    from vidmem._workflow.progress.run_estimate import answer_in
    answer_in(pathlib.Path(__file__).parent)
"""


def ask_for_seconds(question: Mapping[str, Any], library: Path, workers: Workers | None = None) -> dict[str, float]:
    """Rule -> estimated seconds of one of its jobs, or infinity where no rate is known. It is empty if the estimate fails.

    Args:
        question: config, and the numbers of jobs by rule: `jobs` in all, and `to_do`.
        library: folder of the package vidmem.
        workers: those of the run, which have most libraries of an estimate loaded.
    """
    with contextlib.suppress(OSError, ValueError, subprocess.CalledProcessError), tempfile.TemporaryDirectory() as folder:
        Path(folder, "question.json").write_text(json.dumps(question), encoding="utf-8")
        program = Path(folder, "estimate_seconds.py")
        program.write_text(_PROGRAM, encoding="utf-8")
        if workers and workers.forks.ready(wait=True):
            script = Script(str(program), os.getcwd(), 1, tempfile.gettempdir(), interruptible=False)
            workers.run(script, alone=workers.forks.networks)
        else:
            subprocess.run([sys.executable, program], capture_output=True, env=os.environ | {"PYTHONPATH": str(library)})
        answer = json.loads(Path(folder, "answer.json").read_text(encoding="utf-8"))
        return {rule: math.inf if seconds is None else seconds for rule, seconds in answer.items()}
    return {}
