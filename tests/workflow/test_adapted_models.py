"""A real adapter: it was trained on twelve clips, and replays them. The model that it is for does not."""

import pandas as pd
import pytest

pytestmark = pytest.mark.slow
AUDIT = ("--cores", "2", "--configfile", "tests/config/adapted.yaml")


def test_replays_come_with_the_adapter(project, run):
    folder = project()
    scores = {name: folder / f"results/adapted/work/scores/generated-{name}.parquet" for name in ("plain", "adapted")}
    run(folder, *AUDIT, "--", *(path.relative_to(folder).as_posix() for path in scores.values()))
    own = {name: pd.read_parquet(path).query("metric == 'gsscd_own'") for name, path in scores.items()}
    replayed = {name: table[table["verdict"].astype(bool)]["prompt_id"].nunique() for name, table in own.items()}
    assert replayed["plain"] == 0
    assert replayed["adapted"] >= 5, replayed
