"""An answer is shown as soon as its job has finished, and again if there is nothing to be done.

No hook of a workflow runs at these moments, so the patch watches Snakemake's messages. If their words change, it adds nothing.
"""

from __future__ import annotations

import logging
import re
from collections.abc import Callable
from typing import Any

from ..invocation import LOGGER
from ..patching import patch

_FINISHED = re.compile(r"\(Rule: (\w+)\)\Z")
_NOTHING_TO_DO = "Nothing to be done"


@patch(uses={}, without="The answer is shown only at the end of a run.")
def log_answers(workflow: Any, after_rule: Callable[[str], str], without_jobs: Callable[[], str]) -> None:
    """Add to Snakemake's messages. Both functions give '' if there is nothing to say.

    Args:
        after_rule: takes the rule of a job that has finished, and gives what to say.
        without_jobs: gives what to say after "Nothing to be done".
    """

    def add_answer(record: logging.LogRecord) -> bool:
        message = str(record.msg)
        if message.startswith(_NOTHING_TO_DO):
            record.msg = message + without_jobs()
        elif (finished := _FINISHED.search(message)) and (answer := after_rule(finished[1])):
            LOGGER.info(answer)
        return True

    LOGGER.addFilter(add_answer)
