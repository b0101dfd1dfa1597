"""With known truth: under flow matching, InvMM falls with duplication and tells the most duplicated clips from unseen ones."""

import pytest

from invert_duplicates import study


@pytest.mark.slow
def test_the_score_falls_with_duplication(tmp_path, weights):
    """With a tenth of the study's optimization steps, because all of them take half an hour."""
    by_copies, figures = study(tmp_path, seed=1, weights=weights / "sscd_int8", max_steps=20, progress=False)
    assert figures["AUC"].value >= 0.9
    assert figures["rank correlation of copies and score"].high < 0
    assert by_copies.loc[64, "replicated"] > by_copies.loc[0, "replicated"]
