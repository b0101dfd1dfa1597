"""Decisions in the browser: several tabs, several saves, later runs, and what a browser has stored under one key."""

import csv
import re

import pytest
from viewing import eventually, press, text_of, write_page

PAIRS = [{"sides": [{"name": f"{side}{number}.png", "role": "keep", "content": f"content:{side}{number}"} for side in "ab"]}
         for number in range(4)]  # fmt: skip


@pytest.fixture
def page(tmp_path):
    return write_page(tmp_path / "duplicates.html", PAIRS)


def label(number, word):
    return [f"content:a{number}", f"content:b{number}", word, "content"]


def words(tab):
    """The decision that the viewer shows for each pair. It ends at the first pair."""
    press(tab, *["ArrowRight"] * len(PAIRS))
    found = []
    for _ in PAIRS:
        found.insert(0, text_of(tab, "#pair-head").partition("Your decision: ")[2])
        press(tab, "ArrowLeft")
    return found


def agree(tabs, wanted):
    for tab in tabs:
        assert eventually(lambda: words(tab), wanted) == wanted  # noqa: B023


def test_two_tabs_show_each_others_decisions_and_undo_only_their_own(new_tab, page):
    first, second = new_tab(page), new_tab(page)
    press(first, "c", "c")
    press(second, "ArrowRight", "ArrowRight", "u")
    assert eventually(lambda: text_of(first, "#progress")[:9], "3 decided") == "3 decided"
    agree([first, second, new_tab(page)], ["copy", "copy", "unrelated", ""])
    first.reload()
    press(first, "z")
    agree([first, second], ["copy", "", "unrelated", ""])
    press(second, "s")
    agree([first, second], ["same scene", "", "unrelated", ""])
    press(first, "z")  # its decision on the first pair has been replaced
    agree([first, second], ["same scene", "", "unrelated", ""])
    press(second, "z", "z", "z")
    agree([first, second], ["copy", "", "", ""])


def test_a_tab_of_the_run_before_keeps_its_decisions_until_the_labels_are_dropped(new_tab, page):
    old = new_tab(page)
    press(old, "c", "u")
    new = new_tab(write_page(page, PAIRS, labels=[label(0, "copy"), label(1, "unrelated")]))
    assert text_of(new, "#progress") == "2 decided. The answer on this page includes them."
    press(old, "ArrowLeft", "s", "c")
    agree([old, new, new_tab(page)], ["copy", "same scene", "copy", ""])
    agree([new_tab(write_page(page, PAIRS))], ["", "same scene", "copy", ""])


def test_a_word_that_was_edited_in_the_file_replaces_that_of_the_browser(new_tab, page):
    press(new_tab(page), "c")
    agree([new_tab(write_page(page, PAIRS, labels=[label(0, "unrelated")]))], ["unrelated", "", "", ""])


def test_decisions_and_undo_that_a_released_page_has_stored_go_on(new_tab, page):
    tab = new_tab(page)
    script = """() => {
        const [first, second] = ["content content:a0 content:b0", "content content:a1 content:b1"];
        const key = `vidmem decisions ${location.pathname}`;
        localStorage.setItem(key, JSON.stringify({[first]: ["", "copy"], [second]: ["", "unrelated"]}));
        localStorage.setItem(`undo of ${key}`, JSON.stringify([["0", first, ""], ["1", second, ""]]));
    }"""
    tab.evaluate(script)
    tab.reload()
    agree([tab], ["copy", "unrelated", "", ""])
    press(tab, "z")
    tab.reload()
    agree([tab], ["copy", "", "", ""])


def test_the_page_names_the_file_with_the_newest_decisions_or_none(browser, page):
    with browser.new_context() as context:
        tabs = [context.new_page(), context.new_page()]
        for tab in tabs:
            tab.goto(page.as_uri())
        names = []
        for tab, keys in zip(tabs, (["c"], ["ArrowRight", "u"])):
            press(tab, *keys)
            for other in tabs:
                wanted = f"{len(names) + 1} decided. To update the answer, save them with W."
                assert eventually(lambda: text_of(other, "#progress"), wanted) == wanted  # noqa: B023
            with tab.expect_download() as download:
                press(tab, "w")
            names.append(download.value.suggested_filename)
            for other in tabs:
                assert eventually(lambda: text_of(other, "#progress").split()[-2:], ["--labels", names[-1]])[1] == names[-1]  # noqa: B023
        rows = list(csv.reader(download.value.path().read_text().splitlines()))
    assert names[0] < names[1]
    assert re.fullmatch(r"duplicate-decisions-\d{8}-\d{6}\.csv", names[1])
    assert rows[0] == ["first", "second", "label", "kind", "first_file", "second_file"]
    assert sorted(rows[1:]) == [[*label(0, "copy"), "a0.png", "b0.png"], [*label(1, "unrelated"), "a1.png", "b1.png"]]


def test_a_browser_without_storage_keeps_decisions_until_a_reload_and_says_so(browser, page):
    with browser.new_context() as context:
        context.add_init_script("Object.defineProperty(window, 'localStorage', {get() { throw new Error('denied'); }})")
        tab = context.new_page()
        tab.goto(page.as_uri())
        press(tab, "c", "u", "z")
        assert words(tab) == ["copy", "", "", ""]
        assert "forgets them on a reload" in text_of(tab, "#progress")
