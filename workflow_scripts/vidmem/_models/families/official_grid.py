"""Grid of times of the official samplers that take every (times // steps)-th time of the training, and then add 1.

Standard library only, because the workflow checks steps before the first job.
"""

from __future__ import annotations

from ...errors import VidmemError


def check_steps(times: int, steps: int, where: str) -> None:
    """Check that the last time of the grid is one that the network was trained on.

    Args:
        times: number of times of the training; steps: steps that are asked for; where: place named in the message.

    Raises:
        VidmemError: it is not. The official code ends in an error there, too.

    >>> check_steps(1000, 60, "models.mine.steps")
    """
    fits = {number for number in range(1, times) if (times - 1) // (times // number) * (times // number) + 1 < times}
    if steps not in fits:
        near = min(fits, key=lambda number: (abs(number - steps), number))
        raise VidmemError(f"steps whose grid ends below time {times}", steps, where, f"such as {near}")
