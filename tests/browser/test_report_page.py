"""The report page in a real browser: it opens from disk, plays, sorts, filters and prints."""

import copy
import io
import re
import shutil
import subprocess
from dataclasses import replace
from functools import cache

import numpy as np
import pandas as pd
import pytest

from vidmem._records.match import Match
from vidmem._report.clip_rows import COLUMNS
from vidmem._report.exhibits.playable_clips import write_mp4
from vidmem._report.pages.page_rows import PagePair, SampleRow, clips_of_models, rows_of_items
from vidmem._report.pages.rendering import data_address, render_page
from vidmem._report.summary import chance_of

HOSTILE = "</script><img src=x onerror=\"document.title='owned'\"><script>document.title='owned'</script>"
KIND = {
    "definition": {"metric": "gsscd", "threshold": 0.5}, "answer": "replays", "reason": "at least 4 % more", "difference": None,
    "share": 0.375, "low": 0.28, "high": 0.47, "n_scored": 96, "worst": [], "tries": 1, "text": "36 of 96 samples match.",
    "held_out": {"n": 18, "n_scored": 18, "share": 0.0, "low": 0.0, "high": 0.1},
}  # fmt: skip
BEST = {"generated": "g1", "training": "t1", "score": 0.774, "flagged": True}
MODEL = {
    "replayed": {"content": ["a"] * 36, "motion": ["a", "b", "c"]},
    "label": "Model <b>M</b>", "corpus": "x", "notes": [HOSTILE], "prompted": True, "n_prompts": 96, "n_ok": 96, "n_failed": 0,
    "training": {"n_clips": 8, "n_compared": 8, "absent": {}}, "content": KIND,
    "motion": KIND | {"n_scored": 80, "answer": "no evidence", "worst": [BEST],
                      "held_out": KIND["held_out"] | {"n_scored": 14, "share": 1 / 18}},
    "generated_sha256": "0" * 64, "model": {"path": "a/b", "revision": None, "files": {HOSTILE: "3" * 64}},
}  # fmt: skip
VERDICT = {
    "run": "x", "summary": [], "compared": [HOSTILE], "answer": {"margin": 0.1, "missing": 0.1},
    "models": {"m": MODEL, "n": MODEL | {"prompted": False}},
    "not_done": [{"model": "m", "what": "inversion", "status": "not_defined", "reason": HOSTILE}],
    "provenance": {"vidmem": "0", "commit": None, "seed": 0, "computed_by": ["p"],
                   "config_sha256": "1" * 64, "corpus_sha256": "2" * 64},
}  # fmt: skip
PIXEL = bytes.fromhex("89504e470d0a1a0a0000000d4948445200000001000000010806000000"
                      "1f15c4890000000d49444154789c6360000002000001e221bc330000000049454e44ae426082")  # fmt: skip


def clip(number):
    values = dict.fromkeys(COLUMNS, "") | {
        "clip_id": f"t{number}", "caption": HOSTILE if number == 3 else f"caption {number}",
        "file": f"films/{number}.mp4",
        "start_s": 1.92 if number == 6 else 0.0,
        "source": "film" if number < 4 else "game", "copies": number, "answer": f"Answer on t{number}.",
        "content_times": number == 6, "motion_times": 0, "content_score": 0.9, "motion_score": np.nan, "content_threshold": 0.5,
    }  # fmt: skip
    return values | {"content_model": "m" if number % 2 else "n", "content_generated": f"g{number}"}


def row(number, stills=(0, 0)):
    model, sample = "m" if number % 2 else "n", f"g{number}"
    content = Match(model=model, sample=sample, source=f"t{number % 7}", kind="content", counted=True, tested=True, speed=1.0,
                    score=1 - number / 100, flagged=number < 30)  # fmt: skip
    motion = replace(content, kind="motion", score=0.1, flagged=number in (1, 2, 40, 41))
    counted = {
        match.kind: PagePair(match, [match], stills=stills) for match in ((content,) if number % 10 == 0 else (content, motion))
    }
    return SampleRow(model=model, sample=sample, prompt=HOSTILE if number == 5 else f"prompt {number}",
                     name="", reason="", counted=counted,
                     sample_file=f"out/{number}.mp4", split="heldout" if number == 8 else "member")  # fmt: skip


@cache
def video():
    """A colour for each frame. Noise would make a page of megabytes."""
    file, colours = io.BytesIO(), np.random.default_rng(0).integers(0, 256, (16, 1, 1, 3)).astype(np.uint8)
    write_mp4(file, np.tile(colours, (1, 32, 32, 1)), 8.0, 128, 2)
    return file.getvalue()


def write_page(path, count, address, beside=False):
    """A page of `count` generated clips. `address` stores a file and gives its address."""
    path.write_text(render_page(parts_of_page(count, address, beside)), encoding="utf-8")
    return path


def parts_of_page(count, address, beside=False):
    rows, played = [row(number).to_page() for number in range(count)], video()

    def preview(place, kind, side):
        file = address(f"pair-{place}-{kind}-{side}.mp4", played)
        return {"address": file, "fps": 8, "frames": 16, "first_s": 0, "flickers": place == 1}

    told = {
        part: [HOSTILE]
        for part in ("copied", "calibration", "copies", "detection", "mitigation", "inversion", "lacking", "repeated")
    }
    return {
        "verdict": VERDICT, "chance": list(chance_of(list(VERDICT["models"].values()))), "rows": rows,
        "models": {name: {"label": f"Model {name}", "prompted": True, "corpus": "x"} for name in "mn"},
        "to_fix": [{"clip_id": "t1", "file": HOSTILE, "action": "drop it", "reason": "so", "sample_name": "g1", "score": 0.9}],
        "training": rows_of_items(pd.DataFrame([clip(number) for number in range(8)])), "beside": beside, "level": 0.95,
        "videos": {f"{one['model']}/{one['sample']}/{one['content']['source']}/{kind}":
                   {"sides": [preview(place, kind, side) for side in (0, 1)]}
                   for place, one in enumerate(rows[:9]) for kind in ("content", "motion")},
        "status": [{"set": "corpus-x", "source": HOSTILE, "split": "member", "status": "ok", "reason": "", "clips": 8}],
        "counts": clips_of_models(rows, VERDICT), "configuration": HOSTILE,
        "findings": told | {"held_out": {"m": [HOSTILE], "n": []}, "prompted": {"m": [HOSTILE]}},
        "pictures": {"scores": address("scores.png", PIXEL), "motion": address("motion.png", PIXEL)},
        "sheets": {"m": address("sheet-m.jpg", PIXEL), "n": ""}, "thumbnails": [address("thumbnail-0.png", PIXEL)],
    }  # fmt: skip


@pytest.fixture(scope="module")
def page_file(tmp_path_factory):
    return write_page(tmp_path_factory.mktemp("page") / "report.html", 120, data_address)


@pytest.fixture
def page(opened, page_file):
    """The page with all that is folded opened. Its viewer starts paused."""
    page = opened(page_file, reduced_motion="reduce")
    unfold(page)
    return page


def cells(page, column):
    """The first line of each cell of a column."""
    return [text.partition("\n")[0] for text in page.locator(f"#table td[data-label='{column}']").all_inner_texts()]


def unfold(page):
    """Open what is folded."""
    page.locator("details").evaluate_all("parts => parts.forEach((part) => { part.open = true; })")


def plays(page):
    """Whether the viewer plays. The page forbids scripts in texts, so Playwright's own waiting does not run."""
    first = page.input_value("#scrubber")
    for _ in range(100):
        if page.input_value("#scrubber") != first and page.locator("canvas").first.evaluate("canvas => canvas.height") >= 512:
            return True
        page.wait_for_timeout(100)
    return False


def test_hostile_captions_show_as_text(page):
    assert page.title() == "Memorization audit: x"
    for part in ("#notes", "#fix", "#about", "#sure", "#more", "#omitted"):
        assert HOSTILE in page.locator(part).evaluate("part => part.textContent")
    page.fill("#by-text", "onerror")
    assert cells(page, "Prompt") == [HOSTILE]
    page.fill("#by-text", "out/3.mp4")
    page.click("#table tbody button >> nth=0")
    assert HOSTILE in page.inner_text("#stage")
    assert "Model <b>M</b>" in page.inner_text("#answer")
    assert page.title() == "Memorization audit: x"


def test_the_verdict_has_a_row_a_model_and_the_rate_by_score_stands_apart(opened, page_file):
    page = opened(page_file, reduced_motion="reduce")
    rows = [row.inner_text().split("\t") for row in page.locator(".answer tbody tr").all()]
    assert rows[0] == ["Model <b>M</b>", "memorized\n36 of 96 samples match.", "no evidence\n36 of 96 samples match."]
    page.click("#by-score summary")
    rows = [row.inner_text().split("\t") for row in page.locator(".by-score tbody tr").all()]
    assert rows[0] == ["Model <b>M</b>", "38 % 28 to 47 %", "38 % 28 to 47 %"]
    assert rows[2] == ["Held-out baseline", "0 % 0 to 10 %", "5.6 % 0 to 10 %"]
    assert page.inner_text("#pair-head") == "1 of 228: flagged, score 1.00, Model n"
    assert not page.is_visible("#notes li")
    replays, nothing = (page.locator(f".answer .{name}").first for name in ("replays", "no-evidence"))
    colours = [part.evaluate("part => getComputedStyle(part).color") for part in (replays, nothing)]
    assert colours[0] != colours[1] == page.evaluate("getComputedStyle(document.body).color")


def test_on_a_phone_the_answer_and_the_strongest_pair_are_on_the_first_screen(opened, page_file):
    page = opened(page_file, viewport={"width": 390, "height": 844}, reduced_motion="reduce")
    box = page.locator("#stage").bounding_box()
    assert box["y"] + box["height"] < 844
    assert page.locator(".rates").bounding_box()["y"] < box["y"]


def test_without_javascript_the_page_says_what_is_missing(browser, page_file):
    page = browser.new_page(java_script_enabled=False)
    page.goto(page_file.as_uri())
    assert "need JavaScript" in page.inner_text("noscript")
    page.close()


def test_words_are_explained_where_they_lead(page):
    assert page.locator(".term").count() > 6
    for address in page.locator(".term").evaluate_all("terms => terms.map((term) => term.getAttribute('href'))"):
        assert page.locator(f"dt{address}").count() == 1


def test_the_table_sorts_pages_and_filters(page):
    assert page.inner_text("#found") == "120 of 120 samples"
    assert cells(page, "Content")[:3] == ["1.00", "0.99", "0.98"]
    assert len(cells(page, "Model")) == 50
    page.click("#next")
    assert cells(page, "Content")[0] == "0.50"
    assert page.inner_text("#page") == "page 2 of 3"
    page.click("#table thead button >> text=Content")
    assert cells(page, "Content")[0] == "-0.19"
    assert page.locator("#table th[aria-sort=ascending]").inner_text().startswith("Content")
    page.select_option("#by-model", "m")
    page.select_option("#by-verdict", "content")
    assert page.inner_text("#found") == "15 of 120 samples"
    page.select_option("#by-verdict", "none")
    page.fill("#by-text", "prompt 11")
    assert set(cells(page, "Prompt")) == {f"prompt {number}" for number in (111, 113, 115, 117, 119)}


def test_the_verdicts_of_both_kinds_are_told_apart(page):
    counts = {"any": 31, "content": 30, "motion": 3, "both": 2, "content only": 28, "motion only": 1, "none": 89}
    for wanted, count in counts.items():
        page.select_option("#by-verdict", wanted)
        assert page.inner_text("#found") == f"{count} of 120 samples", wanted


def test_scores_sources_and_what_a_prompt_describes_filter(page):
    page.fill("#by-content", "0.9")
    assert page.inner_text("#found") == "11 of 120 samples"
    page.fill("#by-motion", "0.1")
    assert page.inner_text("#found") == "9 of 120 samples"  # 0 and 10 have no motion score
    page.select_option("#by-source", "game")
    assert set(cells(page, "Nearest training item")) == {"films/4.mp4", "films/5.mp4", "films/6.mp4, from second 1.92"}
    page.select_option("#by-source", "")
    page.select_option("#by-split", "a held-out item")
    assert cells(page, "Sample") == ["out/8.mp4"]


def test_a_sample_is_found_by_its_training_file_however_that_is_written(page):
    for text in ("films/6.mp4", r"C:\old\films\6.MP4", "6 (1).mp4", "https://example.org/6.mp4?download=1"):
        page.fill("#by-text", text)
        assert set(cells(page, "Nearest training item")) == {"films/6.mp4, from second 1.92"}, text
    for text in ("(", "a.mp4", "<i>q</i>"):
        page.fill("#by-text", text)
        assert page.inner_text("#found") == "0 of 120 samples", text


def test_a_pair_opens_by_keyboard_plays_and_names_thresholds_and_files(opened, page_file):
    page = opened(page_file)
    unfold(page)
    page.locator("#table tbody tr:first-child button").first.focus()
    page.keyboard.press("Enter")
    assert plays(page)
    said = page.inner_text("#viewer")
    assert re.search(r"\bis flagged.*pixels.*no copy.*threshold.*content.* 0\.5\b", said)
    assert re.search(r"Training: films/0.mp4 .*\s+caption 0", said)
    assert re.search(r"Sample: out/0.mp4 .*\s+id g0; prompt 0", said)
    page.keyboard.press("ArrowRight")
    assert page.inner_text("#play") == "Play"  # that pair flickers
    page.fill("#by-text", "out/119.mp4")
    page.click("#table tbody button >> nth=0")
    assert "Only the strongest pairs have previews" in page.inner_text("#pair-words")


def test_a_pair_without_any_image_is_not_offered(opened, tmp_path):
    parts = parts_of_page(12, data_address) | {"rows": [row(number, stills=None).to_page() for number in range(12)]}
    (tmp_path / "report.html").write_text(render_page(parts), encoding="utf-8")
    page = opened(tmp_path / "report.html", reduced_motion="reduce")
    unfold(page)
    assert [line.locator("button").count() for line in page.locator("#table tbody tr").all()] == [2, *[3] * 8, 0, 0, 0]
    assert page.inner_text("#pair-head").startswith("1 of 17:")
    assert "no images of 5 of its 22 pairs" in page.inner_text("#unseen")


def test_nothing_moves_for_a_reader_who_wants_no_movement(opened, page_file):
    assert opened(page_file, reduced_motion="reduce").inner_text("#play") == "Play"


@pytest.mark.slow
def test_ten_thousand_samples_fit_and_can_be_filtered(opened, tmp_path):
    file = write_page(tmp_path / "report.html", 10_000, data_address)
    assert file.stat().st_size < 10e6
    page = opened(file)
    page.select_option("#pairs-model", "Model m")
    page.select_option("#pairs-title", "flagged")
    assert page.inner_text("#pair-head").startswith("1 of 15: flagged")
    assert "10000 of 10000" in page.text_content("#found")


def test_checkpoints_show_their_rates_over_training(opened, tmp_path, monkeypatch):
    models = {name: MODEL | {"label": label} for name, label in (("m", "step-1000"), ("n", "step-200"))}
    monkeypatch.setitem(VERDICT, "models", models | {"n": models["n"] | {"content": KIND | {"share": 0.0}}})
    page = opened(write_page(tmp_path / "report.html", 2, data_address))
    assert page.locator("#curves .series-1 polyline").get_attribute("points").split() == ["50.0,90.0", "364.0,10.0"]


def test_videos_and_pictures_beside_the_page_show_from_disk(opened, tmp_path):
    def beside(name, content):
        (tmp_path / "report").mkdir(exist_ok=True)
        (tmp_path / "report" / name).write_bytes(content)
        return f"report/{name}"

    page = opened(write_page(tmp_path / "report.html", 12, beside, beside=True))
    assert '"data:' not in page.content().split("</head>")[1]
    assert page.locator("figure img").first.evaluate("image => image.naturalWidth") == 1
    assert plays(page)


@pytest.mark.slow
def test_words_of_a_cell_stay_whole_and_no_table_is_too_wide(opened, page_file):
    page = opened(page_file, viewport={"width": 1240, "height": 900})
    unfold(page)
    cells = (
        "[...document.querySelectorAll('#table td:not(.number, .finding)')].map((cell) => cell.getBoundingClientRect().width)"
    )
    assert min(page.evaluate(cells)) >= 8.5 * 16  # 'unconditional' takes 13 letters
    assert page.locator("#table td wbr").count() > 50  # a path breaks after its slashes
    for width in (760, 900, 1100, 1240):
        page.set_viewport_size({"width": width, "height": 900})
        assert page.evaluate("document.documentElement.scrollWidth") <= width


def test_the_page_fits_a_phone_and_the_dark(opened, page_file):
    for scheme in ("light", "dark"):
        page = opened(page_file, viewport={"width": 360, "height": 740}, color_scheme=scheme, reduced_motion="reduce")
        unfold(page)
        assert page.locator("figure .wide[tabindex='0']").count() == 2
        assert page.locator("figure .hint").first.is_visible()
        assert page.evaluate("document.documentElement.scrollWidth") <= 360
        background = page.evaluate("getComputedStyle(document.body).backgroundColor")
        assert (background == "rgb(255, 255, 255)") == (scheme == "light")
        assert page.evaluate("getComputedStyle(document.querySelector('figure img')).backgroundColor") == "rgb(255, 255, 255)"
        row = page.locator("#table tbody tr").first
        assert row.evaluate("row => row.scrollWidth <= row.clientWidth")
        boxes = [cell.bounding_box() for cell in row.locator("td").all()]
        assert all(below["y"] >= above["y"] + above["height"] for above, below in zip(boxes, boxes[1:]))  # a card, no line
        page.click("#table thead button >> text=Content")
        assert cells(page, "Content")[0] == "-0.19"


@pytest.mark.slow
def test_a_print_has_all_rows_up_to_a_number_and_says_what_it_lacks(opened, tmp_path, page):
    page.evaluate("dispatchEvent(new Event('beforeprint'))")
    page.emulate_media(media="print", color_scheme="dark")
    assert len(cells(page, "Model")) == 120
    assert page.locator("details:not([open])").count() == 0
    assert not page.is_visible("#by-text")
    assert page.inner_text("#unprinted") == ""
    assert page.evaluate("getComputedStyle(document.body).backgroundColor") == "rgb(255, 255, 255)"
    page.emulate_media(media="screen")
    page.evaluate("dispatchEvent(new Event('afterprint'))")
    assert len(cells(page, "Model")) == 50
    assert page.locator("details:not([open])").count() == 0  # as it was
    long = opened(write_page(tmp_path / "long.html", 1003, data_address))
    long.evaluate("dispatchEvent(new Event('beforeprint'))")
    long.emulate_media(media="print")
    assert long.locator("#table tbody tr").count() == 1000
    assert long.inner_text("#unprinted") == "3 further rows are not printed."


def test_in_print_a_table_is_black_and_has_its_header_on_every_sheet(opened, page_file, tmp_path):
    if not shutil.which("pdftotext"):
        pytest.skip("no pdftotext: install the package poppler-utils")
    page = opened(page_file, reduced_motion="reduce", color_scheme="dark", viewport={"width": 600, "height": 800})
    page.pdf(path=tmp_path / "report.pdf")
    text = subprocess.run(["pdftotext", "-raw", tmp_path / "report.pdf", "-"], capture_output=True, text=True, check=True)
    sheets = [
        " ".join(sheet.split()) for sheet in text.stdout.split("\f") if re.search(r"\bid g\d+ prompt", " ".join(sheet.split()))
    ]
    assert len(sheets) > 1
    assert all("Model Sample Prompt Finding Content Motion" in sheet for sheet in sheets)
    page.emulate_media(media="print")
    styles = "(parts) => parts.map(getComputedStyle).map((style) => `${style.color} on ${style.backgroundColor}`)"
    ink = page.evaluate("getComputedStyle(document.body).color")
    assert set(page.locator("table :is(tr, th, td, caption, .quiet, .file)").evaluate_all(styles)) == {
        f"{ink} on rgba(0, 0, 0, 0)"
    }


def test_a_model_may_be_named_like_a_method_of_dict():
    parts = copy.deepcopy(parts_of_page(3, data_address))
    for by_model in (parts["verdict"]["models"], parts["models"], parts["findings"]["held_out"], parts["sheets"]):
        by_model["copy"] = by_model["n"]
    parts["counts"] = clips_of_models(parts["rows"], parts["verdict"])
    assert render_page(parts).count("It takes no prompt") == 2
