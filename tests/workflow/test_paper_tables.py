"""The folder `paper` of an audit of windows, against plain NumPy on the stored features."""

import re

import numpy as np
import pandas as pd
import pytest

import paper_equations as paper
from workflow_helpers import SMOKE, changed


@pytest.fixture(scope="module")
def results(smoke):
    return smoke[0] / "results/smoke"


def stored(results, name, kind):
    array = np.load(results / f"work/data/{name}/0.{kind}.npy").astype(float)
    rows = pd.read_parquet(results / f"work/data/{name}/0.{kind}.parquet")
    return {clip_id: array[places] for clip_id, places in rows.groupby("clip_id").indices.items()}


def plain_pairs(results, model):
    training = pd.read_parquet(results / "work/data/corpus-tiny/0.clips.parquet").query("status == 'ok' and split != 'heldout'")
    sets = f"generated-{model}", "corpus-tiny"
    frames, real_frames = (stored(results, name, "descriptors") for name in sets)
    flows, real_flows = (stored(results, name, "flows") for name in sets)
    for sample in pd.read_parquet(results / f"work/data/{sets[0]}/0.clips.parquet").query("status == 'ok'").itertuples():
        scored = training.assign(score=[paper.gsscd(frames[sample.clip_id], real_frames[one]) for one in training["clip_id"]])
        own = scored[scored["caption"] == sample.caption] if sample.caption else scored.assign(source="tiny")
        for best in own.nlargest(1, "score").itertuples():
            pair = flows[sample.clip_id], real_flows.get(best.clip_id, [])
            motion = paper.ofs(*pair, 3, *map(paper.dropped, pair)) or 0 if len(pair[1]) >= 3 else np.nan
            yield {"dataset": best.source, "content": best.score, "motion": motion, "content_searched": scored["score"].max()}


@pytest.mark.parametrize("model", ["tiny-text", "tiny-unconditional"])
def test_table_2_follows_from_the_stored_descriptors_and_flows(results, model):
    table = pd.read_csv(results / "paper/table2.csv").query("model == @model and reason.isna()").set_index("dataset")
    expected = pd.DataFrame(plain_pairs(results, model))
    assert set(table.index) == set(expected["dataset"])
    for dataset, pairs in expected.groupby("dataset"):
        for kind, threshold in (("content", 0.4), ("motion", 0.5), ("content_searched", 0.4)):
            scores = pairs[kind].dropna()
            found = table.loc[dataset, [f"{kind}_n", f"{kind}_percent", f"{kind}_mean"]].tolist()
            assert found == pytest.approx(
                [len(scores), 100 * (scores > threshold).mean(), scores.mean()], abs=1e-3, nan_ok=True
            )


def test_table_3_takes_its_truth_from_the_pairs(results):
    table = pd.read_csv(results / "paper/table3.csv")
    pairs = pd.DataFrame(plain_pairs(results, "tiny-text"))
    for kind, threshold in (("content", 0.4), ("motion", 0.5)):
        rows = table[table["kind"] == kind]
        assert rows["steps"].tolist() == [1, 2]
        assert set(rows["n_positive"]) == {(pairs[kind] > threshold).sum()}
        assert set(rows["n_negative"]) == {(pairs[kind] <= threshold).sum()}
        assert 0 < rows["seconds"].iloc[0] < rows["seconds"].iloc[1]
    assert (table["auc"].notna() | table["reason"].notna()).all()


@pytest.mark.parametrize(
    ("figure", "rows", "score"),
    [
        (1, "dataset in ('film', 'gameplay')", "gsscd"),
        (2, "query_flow >= 0 and not is_pan", "ofs"),
        (3, "dataset == 'photographs'", "gsscd"),
    ],
)
def test_a_figure_shows_the_best_pair_of_its_kind(results, figure, rows, score):
    best = pd.read_csv(results / "paper/pairs.csv").query(f"pair == 'matched' and {rows}")[score].max()
    shown = re.findall(r"(?:GSSCD|OFS-3) (-?\d\.\d+)", (results / f"paper/figure{figure}.svg").read_text())
    assert any(abs(float(value) - best) < 0.006 for value in shown)


def test_printed_tables_state_their_method_and_the_labels_of_models(results):
    for ending in ("md", "tex"):
        for number in (1, 2, 3):
            page = (results / f"paper/table{number}_notes.{ending}").read_text()
            assert "sscd-128" in page
            assert "dis, 64 x 64 cells" in page
            assert "published" not in page.lower()
            assert "sscd-128" not in (results / f"paper/table{number}.{ending}").read_text()
    assert "| Tiny text-to-video (gameplay) |" in (results / "paper/table2.md").read_text()
    assert [path.name for path in results.glob("*/*.md") if "| tiny-text |" in path.read_text()] == []


@pytest.mark.slow
def test_the_target_makes_only_these_tables_whatever_the_audits_thresholds(finished, run):
    folder = finished / "results/smoke"
    before = {path: path.read_bytes() for path in (*folder.glob("paper/table*"), folder / "paper/paper.tex")}
    for path in (*before, folder / "verdict.json", folder / "tables/copies.csv"):
        path.unlink()
    other = changed(finished, "motion", {"k": 2, "cosine": "pixel", "threshold": 0.1, "filter": {"entropy": 3}})
    assert "results/smoke/paper/" in run(finished, "--cores", "1", *other, "--", "paper").text
    assert {path: path.read_bytes() for path in before} == before
    assert not (folder / "verdict.json").exists()
    assert not (folder / "tables/copies.csv").exists()
    (folder / "paper/table2.csv").unlink()
    for target in ("tables", "figures"):
        assert "show_paper" in run(finished, "--dry-run", "--cores", "1", *SMOKE, "--", target).text
