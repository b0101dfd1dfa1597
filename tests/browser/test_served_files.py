"""The viewer shows the frames that its captions claim, or says why not: from any server, and after files have changed."""

import re
import threading
from contextlib import contextmanager
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest
from PIL import Image
from viewing import eventually, page_of_files, recording, shows_frames, text_of, write_numbered, write_page

from vidmem._inputs.datasets.recording import Recording
from vidmem._report.pages.audit_page import beside
from vidmem._report.pages.source_files import SourceFiles

NUMBERS = range(40, 136)
SPAN = [8, 0, 3, 1]
"""The copy has the frames from number 104 on."""


class Plain(SimpleHTTPRequestHandler):
    """What `python -m http.server` runs. It ignores the header Range."""

    def log_message(self, *_):
        pass


class WithRanges(Plain):
    def do_GET(self):
        if not (asked := re.fullmatch(r"bytes=(\d+)-(\d*)", self.headers.get("Range", ""))):
            return super().do_GET()
        content = Path(self.translate_path(self.path)).read_bytes()
        first, last = int(asked[1]), int(asked[2] or len(content) - 1)
        self.send_response(206)
        self.send_header("Content-Range", f"bytes {first}-{last}/{len(content)}")
        self.send_header("Content-Length", str(last + 1 - first))
        self.end_headers()
        return self.wfile.write(content[first : last + 1])


@contextmanager
def served(page, handler=Plain):
    """The address of a page on a server of its folder."""
    with ThreadingHTTPServer(("127.0.0.1", 0), partial(handler, directory=page.parent)) as server:
        threading.Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}/{page.name}"
        finally:
            server.shutdown()


@pytest.fixture
def files(tmp_path):
    return write_numbered(tmp_path / "source.mp4", NUMBERS), write_numbered(tmp_path / "copy.mp4", range(104, 128))


def shows_the_match(tab):
    shows_frames(tab, (0.25, 2.5, 1), (106, 124, 112))
    assert text_of(tab, "#stage time") == "0:09.0"


def says(tab, words):
    return eventually(lambda: words in text_of(tab, "#pair-words"), True)


@pytest.mark.parametrize("handler", [Plain, WithRanges])
def test_source_files_play_the_right_seconds_from_a_server(new_tab, files, handler):
    with served(page_of_files(*files, SPAN, with_previews=False), handler) as address:
        shows_the_match(new_tab(address))


def test_previews_beside_the_page_play_the_right_seconds(new_tab, files, tmp_path):
    page = page_of_files(*files, SPAN, address=partial(beside, str(tmp_path / "report")))
    files[0].unlink()
    with served(page) as address:
        tab = new_tab(address)
        shows_the_match(tab)
        assert says(tab, "source.mp4 is missing")


def test_the_preview_stands_in_until_a_slow_download_has_ended(new_tab, files):
    may_end = threading.Event()

    class Slow(Plain):
        def copyfile(self, source, output):
            if self.path.endswith("source.mp4"):
                may_end.wait(60)
            super().copyfile(source, output)

    with served(page_of_files(*files, SPAN), Slow) as address:
        tab = new_tab(address)
        shows_the_match(tab)
        assert "(preview)" in text_of(tab, "#stage")
        may_end.set()
        assert eventually(lambda: "(preview)" in text_of(tab, "#stage"), False) is False
        shows_the_match(tab)


@pytest.mark.parametrize(
    ("old", "new", "words"),
    [("2 ** 30", "100", "too large"), ("connect-src 'self'", "connect-src 'none'", "may show other seconds")],
    ids=["too large", "seeking fails"],
)
def test_the_preview_stands_in_for_a_file_in_which_the_browser_cannot_seek(new_tab, browser_name, files, old, new, words):
    page = page_of_files(*files, SPAN)
    page.write_text(page.read_text(encoding="utf-8").replace(old, new), encoding="utf-8")
    with served(page) as address:
        tab = new_tab(address)
        shows_the_match(tab)
        assert browser_name == "firefox" or says(tab, words)  # Firefox seeks in what it has loaded


def test_a_seek_that_fails_near_the_first_frame_is_noticed(new_tab, files):
    page = page_of_files(files[1], files[1], [0, 0, 0.25, 1])
    page.write_text(page.read_text(encoding="utf-8").replace("connect-src 'self'", "connect-src 'none'"), encoding="utf-8")
    with served(page) as address:
        shows_frames(new_tab(address), (0.125, 0, 0.125), (105, 104, 105))


@pytest.mark.parametrize(("handler", "numbers"), [(Plain, range(96)), (WithRanges, range(96)), (None, range(200))])
def test_the_preview_stands_in_for_a_file_that_was_overwritten_after_the_page_was_made(new_tab, files, handler, numbers):
    page = page_of_files(*files, SPAN)
    write_numbered(files[0], numbers)
    with served(page, handler or Plain) as address:
        tab = new_tab(address if handler else page)
        assert says(tab, "source.mp4 has changed")
        shows_the_match(tab)


def test_a_file_that_was_overwritten_before_the_page_was_made_is_not_offered(files, tmp_path):
    video = recording(files[0])
    assert "url" in SourceFiles(tmp_path / "page.html").describe(video)
    write_numbered(files[0], range(96))
    assert "url" not in SourceFiles(tmp_path / "page.html").describe(video)


def test_without_a_preview_the_reason_stands_in_place_of_the_picture(new_tab, tmp_path):
    sides = []
    for name in ("gone.png", "resized.png"):
        Image.new("RGB", (64, 64), "white").save(tmp_path / name)
        image = Recording(str(tmp_path / name), "", "folder", 0, (64, 64), frames=1)
        sides.append({"name": name, "role": "keep"} | SourceFiles(tmp_path / "page.html").describe(image))
    (tmp_path / "gone.png").unlink()
    Image.new("RGB", (32, 32), "white").save(tmp_path / "resized.png")
    tab = new_tab(write_page(tmp_path / "page.html", [{"sides": sides}]))
    assert says(tab, "gone.png is missing")
    assert says(tab, "resized.png has changed")
    assert "has changed" in text_of(tab, "#stage figure:nth-child(2) .notice")


def test_a_short_preview_limits_the_seconds_that_can_be_played(new_tab, tmp_path):
    source, copy = (write_numbered(tmp_path / name, NUMBERS) for name in ("source.mp4", "copy.mp4"))
    page = page_of_files(source, copy, [0, 0, 12, 1])
    source.unlink()
    tab = new_tab(page)
    assert says(tab, "is missing")
    shows_frames(tab, (0, 12), (76, 100))
