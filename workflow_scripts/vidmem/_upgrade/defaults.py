"""The defaults of a run that began before runs recorded theirs, as those of 0.8.0 did.

Its configuration may rely on them. With today's, it would read its data again and replace its samples.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any


def former_defaults(config: Mapping[str, Any]) -> dict[str, Any]:
    """Key, such as 'motion.metric' -> its default of that time. No other key followed from the data or from a model's files."""
    of_functions = {f"models.{name}.guidance": 1.0 for name, model in config.get("models", {}).items() if "function" in model}
    return {"coverage": "windows", "content.threshold": 0.5, "motion.metric": "wofs_k", "motion.threshold": 0.5} | of_functions
