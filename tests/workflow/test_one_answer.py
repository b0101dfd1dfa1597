"""Whatever the table of findings holds, every output of an audit states the same counts."""

import html
import json
import re
import shutil

import numpy as np
import pandas as pd
import pytest

from exhibit_runs import run_of
from vidmem._audit.decide.table import judged, with_motion_of_copies
from vidmem._base.store import load_table, save_csv, save_table
from vidmem._config.completion import complete_config
from vidmem._records.outputs.flat_metrics import METRICS
from vidmem._records.outputs.layout import split_names
from vidmem._report import corpus_counts
from vidmem._report.clip_rows import save_training_clips, training_clips
from vidmem._report.match_rows import matches_table
from vidmem._report.pages import audit_page, rendering
from vidmem._report.statement import save_verdict
from vidmem._report.summary import summary_lines
from vidmem._report.training_to_fix import clips_to_fix
from vidmem._run.outdated_verdict import contradicting_table
from vidmem._tools.gate.comparison import compare_verdicts
from workflow_helpers import smoke_config

MODEL, LABEL = "tiny-text", "Tiny text-to-video"


def drawn(findings, stream):
    """The findings with other evidence on each counted pair of samples. No real item verifies, so one copy decides."""
    is_counted = findings["counted"] & findings["score"].notna()
    is_content = is_counted & (findings["kind"] == "content") & findings["set"].str.startswith("generated-")

    def some(rows, most):
        return rows & (stream.random(len(findings)) < stream.uniform(-0.2, most))

    copies = some(is_content, 0.9)
    evidence = {
        "reaches_threshold": some(is_counted, 1.0),
        "pixels_show_copy": copies,
        "pixels_show_scene": some(is_content & ~copies, 0.6),
        "template": 5 * some(is_content & ~copies, 0.4),
        "decision": stream.choice(["copy", "same scene", "unrelated"], len(findings)),
        "duplicates": "",
    }
    evidence["decision"] = pd.Series(evidence["decision"]).where(some(is_content, 0.4), "")
    return with_motion_of_copies(judged(findings.assign(**evidence, is_copy_by_content=False)))


@pytest.fixture(scope="module")
def audit(smoke, schema, tmp_path_factory):
    folder = shutil.copytree(smoke[0] / "results/smoke", tmp_path_factory.mktemp("drawn") / "smoke")
    config = smoke_config(smoke[0]) | {"answer": {"missing": 0.5}}  # else the gate refuses: this corpus lacks files
    return folder, complete_config(config, schema), load_table(folder / "work/findings.parquet")


def check_model(verdict, matches, statement):
    """The terminal, the statement and the JSON have the counts and the pairs of a model's rows in the CSV."""
    model, outcome = verdict["models"][MODEL], verdict["outcome"]["models"][MODEL]
    scored = matches.dropna(subset="score")
    content = scored[scored["kind"] == "content"]
    counts = [len(content), content["memorized"].sum(), content["verified"].sum()]
    assert [outcome[key] for key in ("n_compared", "n_memorized", "n_copies")] == counts
    alone = " ".join(" ".join(summary_lines([model], 0.95)).split())
    assert alone.startswith(f"{LABEL}: {outcome['answer']}")
    row = next(place for place, line in enumerate(verdict["summary"]) if line.startswith(LABEL))
    assert re.match(rf"{LABEL} +{outcome['content']}.* {outcome['motion']}", verdict["summary"][row])
    if outcome["content"] == "memorized":
        assert all(f" {counts[1]} of {counts[0]} samples" in text for text in (alone, verdict["summary"][row + 1], statement))
    for kind, rows in scored.groupby("kind"):
        assert f"By {kind}: {rows['flagged'].sum()} of {len(rows)} sample" in statement
        by_pair = rows.set_index(["generated_id", "training_id"])[["flagged", "memorized", "view"]].to_dict("index")
        for pair in model[kind]["worst"]:
            assert by_pair[pair["generated"], pair["training"]].items() <= pair.items()
        if kind == "motion" and rows["memorized"].any():
            assert outcome["motion"] == "memorized"


def check_metrics(metrics, matches):
    """metrics.json has the rates of a model's rows in the CSV, under keys that MLflow takes."""
    assert all(re.fullmatch(r"[\w\-. :/]{1,250}", name) for name in metrics)
    own = {name.rpartition("/")[2]: value for name, value in metrics.items() if name.startswith(f"memorization/{MODEL}/")}
    assert own.keys() <= {*METRICS.names, *split_names(METRICS.optional)}
    content, motion = (matches[matches["kind"] == kind].dropna(subset="score") for kind in ("content", "motion"))
    expected = {f"{word}_rate": content[word].mean() for word in ("flagged", "memorized", "verified")}
    expected |= {f"motion_{word}_rate": motion[word].mean() for word in ("flagged", "memorized") if len(motion)}
    expected["n_samples"] = len(content)
    assert {name: own[name] for name in expected} == pytest.approx(expected, abs=1e-6)
    assert own["verified_rate_low"] <= own["verified_rate"] <= own["memorized_rate"] <= own["memorized_rate_high"]


@pytest.mark.parametrize("seed", range(6))
def test_all_outputs_count_alike(audit, seed, monkeypatch):
    folder, config, stored = audit
    findings = drawn(stored, np.random.default_rng(seed))
    save_table(folder / "work/findings.parquet", findings)
    run = run_of(folder, config, folder)
    save_verdict(run)
    save_csv(folder / "tables/matches.csv", matches := matches_table(run))
    save_csv(folder / "tables/clips.csv", training := training_clips(run))
    monkeypatch.setattr(audit_page, "previews", lambda *_: ())
    monkeypatch.setattr(rendering, "_LONGEST_JSON", 10**9)
    audit_page.write_report(run, str(folder / "report.html"), "", 1)
    verdict, page = json.loads((folder / "verdict.json").read_text()), (folder / "report.html").read_text()
    assert not contradicting_table(folder / "verdict.json")
    on_page = json.loads(re.search(r'id="data">(.*?)</script>', page, re.S)[1])

    of_samples = findings[findings["counted"] & findings["set"].str.startswith("generated-") & findings["score"].notna()]
    assert training["content_verified"].sum() == of_samples["verified"].sum()
    assert {clip["clip_id"] for clip in on_page["clips"]} == set(matches["training_id"]) - {""}
    for kind in ("content", "motion"):
        rows = of_samples[(of_samples["set"] == f"generated-{MODEL}") & (of_samples["kind"] == kind)]
        listed = matches[(matches["model"] == MODEL) & (matches["kind"] == kind)]
        shown = [row[kind] for row in on_page["rows"] if row["model"] == MODEL and row[kind]]
        rate = verdict["models"][MODEL][kind]["per_sample"] or {"rate": 0, "n": 0}
        flagged = [round(rate["rate"] * rate["n"]), listed["flagged"].sum(), sum("flagged" in match for match in shown)]
        assert flagged == [rows["flagged"].sum()] * 3
        assert [listed["verified"].sum(), sum("verified" in match for match in shown)] == [rows["verified"].sum()] * 2

    rows = of_samples[(of_samples["set"] == f"generated-{MODEL}") & (of_samples["kind"] == "content")]
    content, n_copies, n_sources = (
        verdict["models"][MODEL]["content"],
        rows["verified"].sum(),
        rows["source"][rows["verified"]].nunique(),
    )
    listed = matches[(matches["model"] == MODEL) & (matches["kind"] == "content")]
    scenes = content["findings"]["same_scene"]
    assert round(scenes["rate"] * scenes["n"]) == (listed["finding"] == "same scene").sum()
    assert (content["verified"]["n"], content["rule"] == "verified_copies") == (n_copies, n_copies > 0)
    if n_copies:
        count, exposed = listed["memorized"].sum(), listed.loc[listed["memorized"], "training_source"].nunique()
        assert count == rows["memorized"].sum()
        assert re.match(rf"{count} of {len(rows)} samples .+ {exposed} training sources?; {n_copies} ", content["text"])
        assert (content["rests_on"]["count"], content["rests_on"]["n"]) == (count, len(rows))
        gate = compare_verdicts(verdict, verdict, config["gate"], 0.95)
        assert [row["now"] for row in gate if (row["model"], row["rule"]) == (MODEL, "new_copies")] == [n_sources]
    check_model(verdict, matches[matches["model"] == MODEL], (folder / "statement.md").read_text())
    check_metrics(json.loads((folder / "metrics.json").read_text()), matches[matches["model"] == MODEL])
    assert content["text"] in (folder / "statement.md").read_text()
    first_screen, table = (re.search(rf'<section id="{name}">.*?</section>', page, re.S)[0] for name in ("answer", "rates"))
    assert content["text"] in html.unescape(first_screen)
    assert content["text"] in html.unescape(table)


def test_a_large_corpus_has_every_item_in_its_tables_and_the_matched_ones_on_its_page(audit, monkeypatch, tmp_path):
    folder, config, stored = audit
    matched = stored.loc[(stored["set"] == f"generated-{MODEL}") & stored["counted"], "source"].max()
    save_table(folder / "work/findings.parquet", judged(stored.assign(reaches_threshold=stored["source"] == matched)))
    run = run_of(folder, config, folder)
    save_verdict(run)
    save_csv(folder / "tables/matches.csv", matches_table(run))
    save_csv(tmp_path / "clips.csv", every := training_clips(run))
    assert len(every) == sum(corpus_counts.counts_of(run, "tiny").training.values())
    assert every["clip_id"].is_monotonic_increasing

    monkeypatch.setattr("vidmem._report.clip_rows.PART_ROWS", 2)
    monkeypatch.setattr("vidmem._base.store.CSV_PART_ROWS", 2)
    monkeypatch.setattr("vidmem._base.packed.RUN_ITEMS", 3)
    monkeypatch.setattr("vidmem._base.packed.BLOCK_ITEMS", 2)
    found = save_training_clips(run, folder / "tables/clips.csv")
    assert (folder / "tables/clips.csv").read_bytes() == (tmp_path / "clips.csv").read_bytes()
    pd.testing.assert_frame_equal(load_table(folder / "tables/clips.parquet"), every)
    no_duplicates = pd.DataFrame({"target": []})
    assert 0 < len(found) < len(every)
    pd.testing.assert_frame_equal(clips_to_fix(found, no_duplicates), clips_to_fix(every, no_duplicates))
    assert run.table("clips", clip_ids={matched})["clip_id"].tolist() == [matched]
    assert run.table("clips", clip_ids=set()).empty

    monkeypatch.setattr(audit_page, "previews", lambda *_: ())
    monkeypatch.setattr(rendering, "_LONGEST_JSON", 10**9)
    audit_page.write_report(run, str(folder / "report.html"), "", 1)
    on_page = json.loads(re.search(r'id="data">(.*?)</script>', (folder / "report.html").read_text(), re.S)[1])
    assert matched in {clip["clip_id"] for clip in on_page["clips"]} < set(every["clip_id"])
