"""The page of a trainer's samples in a real browser: the answer, the curve, and a grid that opens the viewer."""

import html
import json
import re

import pytest
import yaml
from PIL import Image
from skimage import data
from viewing import eventually

from forked_snakemake import command
from vidmem._audit.decide.results import Results
from vidmem._base.cache import chosen_cache, using
from vidmem._report.pages import audit_page, checkpoint_section, previews, thumbnails

HOSTILE = '<img src=x onerror=console.log(1)>"&{{7}}'
SAMPLES = {
    "cat_000000_00": "camera",
    "cat_000000_01": "coins",
    "cat_000250_00": "rocket",
    "cat_000500_00": "clock",
    "cat_000500_01": "astronaut",
    f"{HOSTILE}_e000001_00": "text",
}
"""The start of a file's name -> the photograph of scikit-image that it shows."""
ENDING = "_20260101120000_42.png"


@pytest.fixture(scope="module")
def results(weights, tmp_path_factory):
    folder = tmp_path_factory.mktemp("checkpoints")
    for name in ("results", "images", "sample"):
        (folder / name).mkdir()
    (folder / "results/weights").symlink_to(weights)
    scenes = {f"images/{scene}.png": scene for scene in ("astronaut", "chelsea", "coffee")}
    scenes |= {f"sample/{name}{ENDING}": scene for name, scene in SAMPLES.items()}
    for file, scene in scenes.items():
        Image.fromarray(getattr(data, scene)()).resize((128, 128)).save(folder / file)
    (folder / f"sample/{HOSTILE}_e000002_00{ENDING}").write_text("no image")
    quick = ["--cores", "1", "--config", "descriptors={preset: sscd-128}"]
    quick += ["controls={clips: 0, twins: 0, camera: 0, scenes: 0}"]
    ended = command(folder, "audit", "--training", "images", "--generated", "sample", "results/sample/report.html", *quick)
    assert ended.returncode == 0, ended.text
    return folder / "results/sample"


@pytest.fixture
def write_again(results, tmp_path, monkeypatch):
    """Writes the page into another folder, with other settings of the section `report`."""
    monkeypatch.chdir(results.parents[1])
    stated = re.search("Configuration</summary><pre>(.*?)</pre>", (results / "report.html").read_text(), re.S)
    config = yaml.safe_load(html.unescape(stated[1]))
    corpora = yaml.safe_load((results / "audit.yaml").read_text())["corpora"]  # which the page leaves out
    config["corpora"] = {name: {"keep_frames": True} | corpus for name, corpus in corpora.items()}

    def write(beside="", **report):
        run = Results(results, sorted(results.rglob("*")), config | {"report": config["report"] | report})
        audit_page.write_report(run, str(tmp_path / "report.html"), beside, 1)
        return tmp_path / "report.html"

    return write


def names_in_viewer(page):
    return page.locator("#stage figure:not([hidden]) strong").all_inner_texts()


def n_loaded_images(page):
    return page.locator(".grid img").evaluate_all("images => images.filter((image) => image.naturalWidth).length")


def test_on_a_phone_the_page_leads_with_the_verdict_and_shows_every_sample(opened, results):
    runs = json.loads((results / "verdict.json").read_text())["models"]["sample"]["training_runs"]
    page = opened(results / "report.html", viewport={"width": 360, "height": 700})
    assert [run["run"] for run in runs] == [HOSTILE, "cat"]
    assert page.locator("h1 + #run-answers li").all_inner_texts() == [f"{run['run']}: {run['answer']}" for run in runs]
    assert page.inner_text("#run-2 th.chosen .name") == "step 250"
    assert "all steps together" in page.inner_text(".rates")
    assert "hold the model back" not in page.inner_text("#advice")
    assert eventually(lambda: n_loaded_images(page), 2 * len(SAMPLES)) == 2 * len(SAMPLES)
    assert [page.locator(f".grid .{kind}").count() for kind in ("copy", "no-sample", "not-compared")] == [1, 1, 1]
    assert page.evaluate("document.documentElement.scrollWidth") == 360


def test_the_first_screen_has_the_closest_pairs_and_recommends_nothing(opened, results):
    page = opened(results / "report.html", viewport={"width": 1280, "height": 720})
    box = page.locator("#closest").bounding_box()
    assert box["y"] + box["height"] < 720
    assert page.locator("#closest img").count() == 10
    assert page.inner_text("#closest button").strip().startswith("step 500")
    assert page.inner_text("#run-2 th.ruled-out .name") == "step 500"
    assert "no recommendation" in page.inner_text("#not-measured")
    assert "chosen" not in page.inner_text("#answer")
    page.keyboard.press("ArrowRight")
    page.click("#closest button")
    assert names_in_viewer(page) == ["astronaut.png", f"cat_000500_01{ENDING}"]


def test_a_click_or_enter_opens_a_pair_and_escape_leads_back(opened, results):
    page = opened(results / "report.html")
    page.locator("#run-2 .grid button").first.click()
    assert names_in_viewer(page)[1] == f"cat_000000_00{ENDING}"
    for key in ("Escape", "c", "ArrowDown", "ArrowRight", "Enter"):  # the way to the right skips an empty cell
        page.keyboard.press(key)
    assert names_in_viewer(page) == ["astronaut.png", f"cat_000500_01{ENDING}"]
    assert "step 500" in page.inner_text("#stage")
    assert "decided" not in page.inner_text("#progress")


def test_a_page_short_of_room_says_what_it_leaves_out_and_shows_thumbnails(opened, write_again, monkeypatch, tmp_path):
    monkeypatch.setattr(audit_page, "_room_beside", lambda _: 1000)
    monkeypatch.setattr(audit_page, "add_files", lambda *_: None)  # as on another machine, without the source files
    page = opened(write_again(beside=str(tmp_path / "report"), pairs=0))
    assert "2 of 5 samples" in page.inner_text(".left-out")
    assert eventually(lambda: n_loaded_images(page), 6) == 6
    page.click(".grid .copy")
    assert "no preview" not in page.inner_text("#stage")


def test_a_renewed_page_takes_its_images_from_the_cache(write_again, monkeypatch, tmp_path):
    with using(chosen_cache(tmp_path / "cache")):
        first = write_again().read_text()
        monkeypatch.setattr(audit_page, "ROOM", audit_page.ROOM // 2)  # as when further pairs share it
        monkeypatch.delattr(previews, "_preview")
        monkeypatch.delattr(thumbnails, "_thumbnail")
        assert write_again().read_text() == first


def test_the_standalone_curves_are_those_of_the_page(results):
    page = (results / "report.html").read_text()
    assert [curve in page for curve in checkpoint_section.standalone_curves(results)] == [True, True]
