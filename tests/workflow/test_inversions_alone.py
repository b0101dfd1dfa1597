"""A configuration may invert items without auditing the samples of any model."""

import yaml

from workflow_helpers import SMOKE

INVERSION = {
    "corpus": "tiny", "pipeline": "UnconditionalVideoPipeline", "path": "../../reference_models/unconditional-video",
    "preset": "small", "frames": 6, "size": [32, 32],
}  # fmt: skip


def test_inversions_need_no_model_and_an_audit_names_their_target(project, run):
    folder = project()
    file = folder / "tests/config/smoke.yaml"
    smoke = yaml.safe_load(file.read_text())
    file.write_text(yaml.safe_dump({key: smoke[key] for key in ("run", "corpora")} | {"inversions": {"clips": INVERSION}}))
    planned = run(folder, "-n", "--cores", "2", "inversion", *SMOKE).text
    assert ("invert_images" in planned, "generate_clips" in planned) == (True, False)
    assert "without one, ask for inversion" in run(folder, "--cores", "2", *SMOKE, check=False).text
    assert "duplicates: tiny" in run(folder, "--cores", "2", "duplicates", *SMOKE, check=False).text
