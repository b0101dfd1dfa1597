"""The configurations that ship with vidmem, and those that its tutorials tell a user to write."""

import re

import pytest
import yaml

from vidmem._config.completion import complete_config, preset_notices
from vidmem._inputs.setup.folder_audit import audit_of
from workflow_helpers import ROOT

TEXTS = {path.name: path.read_text() for path in [ROOT / "config.yaml", *sorted(ROOT.glob("configs/*.yaml"))]} | {
    page.name: block
    for page in sorted(ROOT.glob("docs/tutorials/*.md"))
    for block in re.findall(r"```yaml\n(run: .*?)```", page.read_text(encoding="utf-8"), re.S)
}
OWN_METHODS = ("config.yaml", "paper-", "ddpm-cifar10", "detection-study", "invmm-factors", "motion-study", "regions")
"""How the names of the default audit, the papers and the studies begin. Their documented figures need their settings."""


@pytest.mark.parametrize("name", TEXTS)
def test_a_first_run_hears_of_no_departure_from_its_preset(name, schema, monkeypatch, tmp_path):
    monkeypatch.chdir(tmp_path)
    config = yaml.safe_load(TEXTS[name])
    assert preset_notices(complete_config(config, schema), schema) == []


@pytest.mark.parametrize("name", [name for name in TEXTS if not name.startswith(OWN_METHODS)])
def test_other_configurations_judge_as_an_audit_of_folders_does(name, schema, tmp_path):
    config = complete_config(yaml.safe_load(TEXTS[name]), schema)
    has_videos = any(corpus["frames"] > 1 for corpus in config["corpora"].values())
    for side in ("training", "generated"):
        (tmp_path / side).mkdir()
        (tmp_path / side / "a.mp4").write_bytes(b"only listed")
    folders = complete_config(audit_of({side: {"path": str(tmp_path / side)} for side in ("training", "generated")}), schema)
    for section in ("content", "calibration", "motion") if has_videos else ("content", "calibration"):
        assert config[section] == folders[section]
