"""An audit names the inversions that keep the test of a release."""

import pandas as pd
import pytest

from vidmem._compat.earlier_inversions import earlier_test_line


@pytest.mark.parametrize(
    ("tests", "is_named", "is_mixed"),
    [([], False, False), (["copy"], False, False), ([None], True, False), (["similarity", "copy"], True, True)],
)
def test_the_line_follows_the_stored_tests(tmp_path, tests, is_named, is_mixed):
    (tmp_path / "inversion/mine").mkdir(parents=True)
    for shard, test in enumerate(tests):
        table = pd.DataFrame({"image_id": ["a"]} | ({"test": [test]} if test else {}))
        table.to_parquet(tmp_path / f"inversion/mine/{shard}.parquet")
    line = "".join(earlier_test_line(tmp_path, "mine", "vidmem --cores all"))
    assert (line.endswith("--cores all --forcerun invert_images probe_model"), "do not compare" in line) == (is_named, is_mixed)
