"""A completed configuration as a user would state it, so that a test can complete it again."""

from copy import deepcopy


def as_stated(completed):
    """Completion renames one key: the jobs know `motion.filter.static_area` as `static`."""
    config = deepcopy(completed)
    natural = config["motion"]["filter"]
    natural["static_area"] = natural.pop("static")
    return config
