"""Mouse, keyboard and touch together: the review records a decision only if somebody has made it on a pair that they saw."""

import pytest
from viewing import text_of, wait_until_seen, write_page

PAIRS = [{"sides": [{"name": f"{side}{number}.png", "role": "keep", "content": f"content:{side}{number}"} for side in "ab"],
          "title": ("copy", "same scene")[number % 2]} for number in range(6)]  # fmt: skip
UNRELATED = "#decisions [data-key=u]"


@pytest.fixture(scope="module")
def file(tmp_path_factory):
    return write_page(tmp_path_factory.mktemp("controls") / "duplicates.html", PAIRS)


@pytest.fixture
def page(opened, file):
    page = opened(file, has_touch=True, viewport={"width": 800, "height": 600})
    wait_until_seen(page)
    return page


def n_decided(page):
    count = text_of(page, "#progress").split()[0]
    return int(count) if count.isdigit() else 0


def press_slowly(page, *keys):
    """So slowly that no key is refused for its haste."""
    for key in keys:
        wait_until_seen(page)
        page.keyboard.press(key)


def middle_of(page, selector):
    page.locator(selector).scroll_into_view_if_needed()
    box = page.locator(selector).bounding_box()
    return box["x"] + box["width"] / 2, box["y"] + box["height"] / 2


def test_after_a_click_space_plays_and_enter_does_nothing(page):
    page.click(UNRELATED)
    press_slowly(page, "Space", "Enter")
    assert (n_decided(page), text_of(page, "#play")) == (1, "Pause")
    press_slowly(page, "c")
    page.click("[data-key=z]")
    press_slowly(page, "Space", "Enter")
    assert n_decided(page) == 1


def test_a_button_that_was_pressed_and_left_does_not_keep_the_focus(page):
    page.mouse.move(*middle_of(page, UNRELATED))
    page.mouse.down()
    page.mouse.move(5, 5)
    page.mouse.up()
    press_slowly(page, "Space")
    assert n_decided(page) == 0


@pytest.mark.parametrize("key", ["Enter", "Space"])
def test_a_button_that_was_reached_by_tab_decides_on_one_pair(page, key):
    page.focus("#decisions [data-key=s]")
    press_slowly(page, "Tab", key, key)
    assert n_decided(page) == 1
    press_slowly(page, "Tab", key)
    assert n_decided(page) == 2
    press_slowly(page, "Tab", "ArrowRight", key)
    assert n_decided(page) == 2


def test_a_slow_triple_click_and_a_double_tap_decide_once(page):
    page.mouse.move(*middle_of(page, UNRELATED))
    for count in (1, 2, 3):
        page.mouse.down(click_count=count)
        page.mouse.up(click_count=count)
        wait_until_seen(page)
    assert n_decided(page) == 1
    place = middle_of(page, UNRELATED)
    page.touchscreen.tap(*place)
    page.touchscreen.tap(*place)
    assert n_decided(page) == 2
    page.dblclick("[data-key=z]")
    assert n_decided(page) == 1


@pytest.mark.parametrize("key", ["u", "Enter"])
def test_a_held_key_decides_once(page, key):
    page.focus(UNRELATED)
    for _ in range(3):
        page.keyboard.down(key)
        wait_until_seen(page)
    assert n_decided(page) == 1


def test_shortcuts_and_typing_in_a_menu_decide_nothing(page):
    press_slowly(page, "Control+c", "Meta+s", "Alt+u")
    for menu in ("#pairs-title", "#pairs-state", "#pairs-order"):
        page.focus(menu)
        page.locator("#stage").scroll_into_view_if_needed()
        press_slowly(page, "s")
        page.keyboard.type("ame scene")
    assert (n_decided(page), page.input_value("#pairs-title")) == (0, "same scene")


def test_typing_in_a_menu_that_the_mouse_has_opened_decides_nothing(page):
    page.click("#pairs-title")
    page.keyboard.type("same sc", delay=100)
    press_slowly(page, "Enter")
    assert (n_decided(page), page.input_value("#pairs-title")) == (0, "same scene")


@pytest.mark.parametrize("selector", ["#viewer", "#stage"])
def test_keys_decide_nothing_while_the_frames_are_out_of_sight(page, selector):
    page.evaluate("document.body.style.paddingBottom = '2000px'")
    page.evaluate("(selector) => scrollBy(0, document.querySelector(selector).getBoundingClientRect().bottom + 1)", selector)
    press_slowly(page, "u")
    assert n_decided(page) == 0


def test_a_pair_that_was_not_drawn_yet_takes_no_decision_and_the_page_says_so(page):
    page.evaluate("() => { requestAnimationFrame = () => {}; }")
    page.wait_for_timeout(400)
    page.keyboard.press("ArrowRight")
    page.keyboard.press("u")
    page.wait_for_timeout(400)
    page.click(UNRELATED)
    assert n_decided(page) == 0
    assert "No decision" in text_of(page, "#refusal")
