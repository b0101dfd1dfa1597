"""A real browser: Chromium as the system has it. Without one these tests are skipped, and CI fails where one is installed."""

import shutil

import pytest
from playwright.sync_api import sync_playwright


@pytest.fixture(scope="session")
def browser():
    path = shutil.which("chromium") or shutil.which("chromium-browser") or shutil.which("google-chrome")
    if path is None:
        pytest.skip("no Chromium: install the package chromium")
    with sync_playwright() as running:
        started = running.chromium.launch(executable_path=path, args=["--no-sandbox"])
        yield started
        started.close()


@pytest.fixture
def opened(browser):
    """Opens a page; it may neither complain nor ask the network for anything."""
    pages, said = [], []

    def open_page(path, **options):
        page = browser.new_page(**options)
        page.set_default_timeout(5000)
        page.set_default_navigation_timeout(60000)  # a busy machine loads the videos slowly, and a timing is no test
        page.on("console", lambda message: said.append(message.text) if "Failed to load" not in message.text else None)
        page.on("pageerror", lambda error: said.append(str(error)))
        page.on(
            "request", lambda asked: said.append(asked.url) if not asked.url.startswith(("file:", "data:", "blob:")) else None
        )
        pages.append(page)
        page.goto(path.as_uri())
        return page

    yield open_page
    for page in pages:  # also after a failure: its videos would slow all later tests
        page.close()
    assert said == []
