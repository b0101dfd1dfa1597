"""A configuration for the preflight."""

import pytest

from preflight_cases import CALL, SCRIPTS
from vidmem._config.completion import complete_config
from vidmem._workflow.preflight import model_needs
from vidmem._workflow.preflight.page import audit_needs


@pytest.fixture
def audit(schema, tmp_path, saved_pipeline, monkeypatch):
    """A configuration of everything that a preflight looks at; needs() looks with changed keys."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(model_needs, "gpu_memory", lambda: [8_000_000_000])
    (tmp_path / "clips.csv").write_text("path,caption\na.mp4,a ball\nb.mp4,a cat\n")
    given = {
        "run": "mine",
        "corpora": {"own": {"frames": 6, "sources": [{"name": "clips", "kind": "list", "path": "clips.csv"}]}},
        "models": {"net": {"kind": "diffusers", "corpus": "own", "pipeline": "TextToVideoSDPipeline", "path": "./net"}},
        "motion": {"metric": "ofs_k"},  # two clips are too few to measure the motion that clips share
    }

    def needs(section, **changes):
        models = {"net": given["models"]["net"] | changes.pop("net", {})}
        config = complete_config(given | {"models": models} | changes, schema)
        scripts = SCRIPTS if section == "Packages" else None
        found = audit_needs(config, tmp_path / "results", tmp_path / "hub", CALL, scripts)
        return [need for need in found if need.section == section]

    return needs
