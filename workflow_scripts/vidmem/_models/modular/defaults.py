"""The defaults of a modular pipeline's call, asked of diffusers, because its blocks inherit and compute them.

This file is also run as a script, so it imports nothing of vidmem.
"""

from __future__ import annotations

import json
import subprocess
import sys
from contextlib import suppress
from typing import Any


def modular_defaults(pipeline: str, blocks: str) -> dict[str, Any]:
    """The result of declared_defaults, from another process: the one that plans an audit does not load torch.

    Raises:
        subprocess.CalledProcessError: diffusers cannot build the pipeline.
    """
    command = [sys.executable, "-P", __file__, pipeline, blocks]
    return json.loads(subprocess.run(command, capture_output=True, check=True, text=True).stdout.splitlines()[-1])


def declared_defaults(pipeline: str, blocks: str) -> dict[str, Any]:
    """The built_defaults of a pipeline without its networks.

    Args:
        pipeline: class name in diffusers; blocks: that of its blocks, or another text for the default ones.
    """
    import diffusers

    kind, own = getattr(diffusers, pipeline), getattr(diffusers, blocks, None)
    return built_defaults(kind(blocks=own() if own and getattr(own, "block_classes", None) else None))


def built_defaults(built: Any) -> dict[str, Any]:
    """Name of an input of a modular pipeline -> the number that a call uses for it by default.

    Returns:
        also `guider`: its scale in u + scale (c - u), which is 1 without one; and `usual_height`, `usual_width` and
        `usual_num_frames`, where the pipeline states them for the published networks.
    """
    found = {name: value for name, value in built.default_call_parameters.items() if isinstance(value, int | float)}
    for name in ("height", "width", "num_frames"):
        with suppress(AttributeError):  # the pipeline has none, or computes it from a network
            found[f"usual_{name}"] = getattr(built, f"default_{name}")
    guider = built.components.get("guider")
    if guider is None or not guider.config.get("enabled", True):
        return found | {"guider": 1.0}
    return found | {"guider": guider.guidance_scale + getattr(guider, "use_original_formulation", False)}


if __name__ == "__main__":
    sys.stdout.write("\n" + json.dumps(declared_defaults(*sys.argv[1:])))
