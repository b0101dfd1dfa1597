"""The report page in a real browser, row by row beside matches.csv, verdict.json and the terminal."""

import csv
import json
import shutil
from decimal import Decimal

import numpy as np
import pandas as pd
import pytest
from viewing import eventually

import vidmem
from exhibit_runs import run_of
from vidmem._audit.decide.table import judged, with_motion_of_copies
from vidmem._base.store import load_table, save_csv, save_table
from vidmem._config.completion import complete_config
from vidmem._report.clip_rows import training_clips
from vidmem._report.match_rows import matches_table
from vidmem._report.pages.audit_page import write_report
from vidmem._report.statement import save_verdict
from workflow_helpers import smoke_config

EVIDENCE = [
    {"score": 0.8847, "tested": True, "pixels_show_copy": True},
    {"score": 0.8749, "tested": True, "pixels_show_copy": True, "decision": "same scene", "memorized_from": 0.6},
    {"score": 0.625, "memorized_from": 0.6},
    {"score": 0.5451, "tested": True, "pixels_show_scene": True},
    {"score": 0.6451, "tested": True, "pixels_show_scene": True, "decision": "unrelated"},
    {"score": 0.5549, "decision": "copy"},
    {"score": 0.5149},
    {"score": 0.125, "reaches_threshold": False},
]
"""What is known of the pairs by content, in turn. A second rounding, or that of JavaScript, would change these scores."""
UNTESTED = dict.fromkeys(("tested", "pixels_show_copy", "pixels_show_scene", "contested"), False)
USUAL = UNTESTED | {"reaches_threshold": True, "memorized_from": np.nan, "decision": "", "template": 0}
CLICK_ALL = """async () => {
    const viewer = (selector) => document.querySelector(`#viewer ${selector}`).textContent;
    const pause = () => new Promise(requestAnimationFrame);
    const isDrawn = (canvas) => canvas.getContext("2d").getImageData(canvas.width / 2, canvas.height / 2, 1, 1).data[3] > 0;
    const open = async (button) => {
        button.click();
        while (document.getElementById("stage").getAttribute("aria-busy") === "true") await pause();
        const figures = [...document.querySelectorAll("#stage figure")].slice(0, 2);
        return {
            column: button.parentElement.dataset.label, head: viewer("#pair-head"), words: viewer("#pair-words"),
            names: figures.map((figure) => figure.querySelector("strong").textContent),
            drawn: figures.map((figure) => isDrawn(figure.firstElementChild)),
        };
    };
    const rows = [];
    for (const line of document.querySelectorAll("#table tbody tr")) {
        const cells = [...line.cells].map((cell) => [cell.dataset.label, cell.firstChild.textContent]);
        const row = {...Object.fromEntries(cells), id: line.querySelector(".id").textContent, opened: []};
        for (const button of line.querySelectorAll("button")) row.opened.push(await open(button));
        rows.push(row);
    }
    return rows;
}"""


def with_evidence(findings):
    is_pair = findings["counted"] & findings["score"].notna() & findings["set"].str.startswith("generated-")
    for place, index in enumerate(findings.index[is_pair & (findings["kind"] == "content")]):
        for column, value in (USUAL | EVIDENCE[place % len(EVIDENCE)]).items():
            findings.at[index, column] = value
    return with_motion_of_copies(judged(findings.astype({"score": float})))


@pytest.fixture(scope="module")
def audit(smoke, schema, tmp_path_factory):
    """The smoke audit with that evidence. Its page has previews of only some pairs."""
    folder = shutil.copytree(smoke[0] / "results/smoke", tmp_path_factory.mktemp("agrees") / "smoke")
    config = complete_config(smoke_config(smoke[0]) | {"report": {"pairs": 5}}, schema)
    save_table(folder / "work/findings.parquet", with_evidence(load_table(folder / "work/findings.parquet")))
    run = run_of(folder, config, folder)
    save_verdict(run)
    save_csv(folder / "tables/matches.csv", matches_table(run))
    save_csv(folder / "tables/clips.csv", training_clips(run))
    write_report(run, str(folder / "report.html"), "", 1)
    return folder


@pytest.fixture(scope="module")
def verdict(audit):
    return json.loads((audit / "verdict.json").read_text())


@pytest.fixture(scope="module")
def matches(audit):
    """Label of the model and seed -> kind -> the row of matches.csv, as text."""
    models = json.loads((audit / "verdict.json").read_text())["models"]
    by_sample = {}
    for row in csv.DictReader((audit / "tables/matches.csv").read_text().splitlines()):
        by_sample.setdefault((models[row["model"]]["label"], row["seed"]), {}).setdefault(row["kind"], row)
    return by_sample


@pytest.fixture(scope="module")
def clicked(browser, audit, matches):
    """Each row of "All samples", with what each of its buttons opens, beside its rows of matches.csv."""
    page = browser.new_page(reduced_motion="reduce", viewport={"width": 800, "height": 600})
    page.goto((audit / "report.html").as_uri())
    rows = page.evaluate(CLICK_ALL)
    page.close()
    assert len(rows) == len(matches) >= len(EVIDENCE)
    return [(row, matches[row["Model"], row["Sample"].rpartition("seed ")[2]]) for row in rows]


def digits(score):
    return f"{Decimal(score):z.2f}" if score else "n/a"


def test_each_row_has_the_finding_the_scores_and_the_id_of_the_table(clicked):
    for row, by_kind in clicked:
        content = by_kind["content"]
        words = [word for word in ("verified", "memorized", "flagged") if content[word] == "True"]
        assert row["Finding"] in (words[:1] or ["not flagged", "flagged by motion", "not compared"])
        assert [row["Content"], row["Motion"]] == [digits(by_kind[kind]["score"]) for kind in ("content", "motion")]
        assert row["id"] in (f"id {content['generated_id']}", "id withheld")
        assert row["Prompt"] in (content["prompt"] or "none", "caption withheld")
        assert "Copies" not in row
    assert {"0.88", "0.87", "0.62", "0.55", "0.12"} <= {row["Content"] for row, _ in clicked}
    assert {"verified", "memorized", "flagged"} <= {row["Finding"] for row, _ in clicked}
    assert any(row["id"].startswith("id ") and row["id"] != "id withheld" for row, _ in clicked)


def test_the_rows_count_as_the_verdict_does(clicked, verdict):
    for name, model in verdict["models"].items():
        words = [row["Finding"] for row, _ in clicked if row["Model"] == model["label"]]
        outcome = verdict["outcome"]["models"][name]
        assert words.count("verified") == outcome["n_copies"]
        assert words.count("verified") + words.count("memorized") == outcome["n_memorized"]


def test_every_button_opens_its_own_pair_with_both_pictures(clicked):
    for row, by_kind in clicked:
        scored = [kind.capitalize() for kind, match in by_kind.items() if match["score"]]
        assert [pair["column"] for pair in row["opened"]] == (["Sample", *scored] if scored else [])
        for pair in row["opened"]:
            match = by_kind["motion" if pair["column"] == "Motion" else "content"]
            assert pair["names"] == [match["training_file"], row["Sample"]]
            assert f"score {digits(match['score'])}" in pair["head"]
            assert pair["drawn"] == [True, True]
    assert any("its two closest frames" in pair["words"] for row, _ in clicked for pair in row["opened"])


def test_only_a_tested_pair_that_nobody_overruled_has_a_sentence_on_its_pixels(clicked):
    seen = set()
    for row, by_kind in clicked:
        for pair in row["opened"]:
            match = by_kind["motion" if pair["column"] == "Motion" else "content"]
            is_decided = match["reason_code"] == "decided"
            has_grounds = match["tested"] == "True" and match["verified"] == "False" and not is_decided
            assert ("pixels" in pair["words"]) == has_grounds, pair["words"]
            assert ("A person decided" in pair["words"]) == is_decided
            seen.add((has_grounds, is_decided))
    assert len(seen) == 3


def test_the_first_table_has_the_cells_of_the_terminal(opened, audit, verdict):
    page = opened(audit / "report.html", reduced_motion="reduce")
    assert page.locator(".rates thead th").all_inner_texts() == ["Content", "Motion"]
    for line, model in zip(page.locator(".rates tbody tr").all(), verdict["models"].values(), strict=True):
        place = next(place for place, text in enumerate(verdict["summary"]) if text.startswith(model["label"][:18]))
        printed = [text.ljust(80) for text in verdict["summary"][place : place + 2]]
        for cell, kind, start in zip(line.locator("td").all_inner_texts(), ("content", "motion"), (25, 53), strict=True):
            assert cell.splitlines()[0] == printed[0][start : start + 27].strip()
            if model[kind]["answer"] == "replays":
                assert cell.splitlines()[1].startswith(printed[1][start : start + 27].strip())
            if rate := model[kind].get("rests_on"):
                assert f"{rate['count']} of {rate['n']} " in cell
    assert "memorized, " in page.inner_text(".rates")
    assert "paper's definition" in page.text_content("#by-score summary")
    assert "differs from Table 2" in page.text_content("#by-score caption")
    assert page.text_content("main").count("paper's definition") == page.text_content("#by-score").count("paper's definition")


def test_an_id_of_the_table_finds_just_its_sample_even_if_it_is_withheld(opened, audit, clicked):
    page = opened(audit / "report.html", reduced_motion="reduce")
    page.click("#prompts summary")
    for row, by_kind in {row["id"] == "id withheld": (row, by_kind) for row, by_kind in clicked}.values():
        page.fill("#by-text", by_kind["content"]["generated_id"])
        names = page.locator("#table tbody td:nth-child(2) > :first-child")
        assert eventually(lambda names=names: set(names.all_inner_texts()), {row["Sample"]}) == {row["Sample"]}
    page.fill("#by-text", "")
    for word, words in (("verified", ["verified"]), ("memorized", ["verified", "memorized"])):
        page.select_option("#by-verdict", word)
        assert page.locator("#table tbody tr").count() == sum(row["Finding"] in words for row, _ in clicked)


def test_the_table_and_the_result_have_each_prompt_and_every_digit_of_each_seed(audit):
    found = vidmem.load_results(audit).matches
    for file in audit.glob("work/data/generated-*/*.clips.parquet"):
        rows = found[found["model"] == file.parent.name.removeprefix("generated-")].set_index("generated_id")
        for sample in pd.read_parquet(file).itertuples():
            own = rows.loc[[sample.clip_id]]
            assert (set(own["prompt"]), set(own["seed"].dropna())) == ({sample.caption}, {sample.seed} - {-1})
    assert found["seed"].max() > 2**53
