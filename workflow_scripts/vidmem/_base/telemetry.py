"""Turn off what the dependencies would report to their makers. People give vidmem private footage.

The libraries read these variables once, when they are loaded. `import vidmem` sets them, and every job inherits them.

Special cases:
    * `import vidmem` sets `ORT_DISABLE_TELEMETRY=1`. Otherwise ONNX Runtime sends events to Microsoft, with a lasting device
      id.
    * It sets `HF_HUB_DISABLE_TELEMETRY=1` and `HF_XET_TELEMETRY_ENABLED=0`. Otherwise Hugging Face's libraries describe your
      machine, your use of them and your transfers to the Hub.
    * It sets `DISABLE_SAFETENSORS_CONVERSION=1`. Otherwise transformers may ask a service of the Hub to convert a model.
"""

from __future__ import annotations

import os
import sys
from types import ModuleType

OPT_OUTS = {
    "ORT_DISABLE_TELEMETRY": "1",  # ONNX Runtime sends events to Microsoft, with a lasting device id
    "HF_HUB_DISABLE_TELEMETRY": "1",  # huggingface_hub, diffusers and transformers describe the machine and the use
    "HF_XET_TELEMETRY_ENABLED": "0",  # the Hub's download client reports its transfers
    "DISABLE_SAFETENSORS_CONVERSION": "1",  # transformers asks a service of the Hub to convert a model that it loads
}


def turn_off_telemetry() -> None:
    """Set the variables of OPT_OUTS, unless the user has given them a value."""
    for name, value in OPT_OUTS.items():
        if not os.environ.get(name):
            os.environ[name] = value
    # A training script may have imported the Hub's client before vidmem.
    if (constants := sys.modules.get("huggingface_hub.constants")) and os.environ["HF_HUB_DISABLE_TELEMETRY"] == "1":
        vars(constants)["HF_HUB_DISABLE_TELEMETRY"] = True


def import_onnxruntime() -> ModuleType:
    """ONNX Runtime with its events turned off, also on Windows and where a program has loaded it before vidmem."""
    import onnxruntime

    onnxruntime.disable_telemetry_events()
    return onnxruntime
