"""The first step of the video paper on a tiny WebVid with dead links: from its lists alone to Table 2."""

import json
from collections import Counter

import jsonschema
import pandas as pd
import pytest
import yaml

from printed_tables import with_printed_tables
from small_data import CAPTIONS, laion, write_clip, write_rows
from workflow_helpers import ROOT

REPEATS = dict(zip(CAPTIONS, (9, 8, 7, 6, 5, 4)))
TRAINING = [*(f"clip {number}" for number in range(361)), *Counter(REPEATS).elements()][::-1]
LISTED = {"train": dict(enumerate(TRAINING)), "val": {number: f"clip {number}" for number in range(400, 440)}}


@pytest.mark.slow
def test_the_lists_name_a_few_videos_and_these_give_table_2(project, run):
    folder = project()
    root = folder / "results/paper-video-captions"
    laion(folder / "data")
    for split, captions in LISTED.items():
        rows = [{"videoid": number, "page_dir": "0001", "name": caption} for number, caption in captions.items()]
        write_rows(folder / f"data/webvid/data/{split}/partitions/0000.csv", rows)

    def start(*words):
        return run(folder, "--configfile", "tests/config/paper-video-captions.yaml", "--cores", "1", *words).text

    assert "reads 10 of 400 items" in start("part")
    needed = pd.read_csv(root / "part.csv")
    counted = {path: path.stat().st_mtime_ns for path in root.glob("work/lists/part.*/*/*")}
    assert counted
    # The most repeated caption has one dead link and one damaged file. The second has one dead link.
    for path, number in zip(needed["path"][3:], needed["name"][3:]):
        write_clip(folder / path, number)
    (folder / needed["path"][0]).write_text("an error page")
    start("part")
    assert list(pd.read_csv(root / "part.csv")["path"]) == list(needed["path"])
    assert "10 listed; 8 of 10 looked for are here" in " ".join(start("preflight").split())

    printed = start()
    prompts = pd.read_parquet(root / "work/prompts/modelscope.parquet")
    assert list(prompts["prompt"]) == list(CAPTIONS[1:4])
    assert prompts["target"][0].startswith(f"webvid-{needed['name'][3]}-")
    assert "1 of 5 training captions have no usable video" in (root / "work/logs/list_prompts/modelscope.log").read_text()
    assert "without a usable video or image: 1." in (root / "prompts/curated-webvid.md").read_text()
    (row,) = pd.read_csv(root / "paper/table2.csv").itertuples()
    assert (row.label, row.dataset, row.n_prompts) == ("ModelScope", "webvid", 3)
    assert row.n_samples == row.content_n == row.motion_n == row.motion_mismatched_n
    with_printed_tables(root)
    outputs = ("content.txt", "statement.md", "report.html", "tables/memorization_rates.md", "paper/table2_notes.md")
    for text in (printed, *((root / name).read_text() for name in outputs)):
        assert "(7 of 400 items, chosen by repeated captions) was searched" in " ".join(text.split())
    schema = yaml.safe_load((ROOT / "rules/schemas/verdict.schema.yaml").read_text())
    jsonschema.validate(json.loads((root / "verdict.json").read_text()), schema)
    assert {path: path.stat().st_mtime_ns for path in root.glob("work/lists/part.*/*/*")} == counted
