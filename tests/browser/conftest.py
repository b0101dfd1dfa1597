"""Real browsers: Chromium and Firefox as the system has them. Without one its tests are skipped, which CI does not accept."""

import shutil

import pytest
from firefox import running_firefox
from playwright.sync_api import sync_playwright

CHROMIUMS = ("chromium-headless-shell", "chromium", "chromium-browser", "google-chrome")
"""The first is the same engine without a user interface, which opens a page at half the cost."""
UNUSED_FEATURES = [
    # For every window, Chromium would load the pages of its address bar and start a spare process.
    "WebUIOmniboxPopup", "WebUIOmniboxAimPopup", "PreloadTopChromeWebUI", "SpareRendererForSitePerProcess",
    # This list replaces Playwright's own, so it repeats what matters of that.
    "AimEnabled", "AvoidUnnecessaryBeforeUnloadCheckSync", "DestroyProfileOnBrowserClose", "LensOverlay", "MediaRouter",
    "NetworkTimeServiceQuerying", "OptimizationHints", "PaintHolding", "PreconnectToSearch", "ThirdPartyStoragePartitioning",
]  # fmt: skip
NO_NETWORK = "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"
OPTIONS = ["--no-sandbox", f"--disable-features={','.join(UNUSED_FEATURES)}", NO_NETWORK]
SMALL_WINDOW = {"width": 800, "height": 600}
"""Drawing a frame and taking a screenshot cost by the pixel."""


@pytest.fixture(scope="session")
def browser():
    path = next(filter(None, map(shutil.which, CHROMIUMS)), None)
    if path is None:
        pytest.skip("no Chromium: install the package chromium")
    with sync_playwright() as running:
        started = running.chromium.launch(executable_path=path, args=OPTIONS)
        yield started
        started.close()


@pytest.fixture(scope="session")
def firefox_program():
    path = shutil.which("firefox-esr") or shutil.which("firefox")
    if path is None:
        pytest.skip("no Firefox: install the package firefox-esr")
    return path


@pytest.fixture(scope="session")
def firefox(firefox_program, tmp_path_factory):
    with running_firefox(firefox_program, tmp_path_factory.mktemp("firefox")) as running:
        tab = running.new_tab("about:blank")
        if not tab.evaluate("(type) => document.createElement('video').canPlayType(type)", 'video/mp4; codecs="avc1.64001F"'):
            pytest.skip("no Firefox that plays H.264: install the package ffmpeg")
        tab.close()
        yield running


@pytest.fixture(params=["chromium", pytest.param("firefox", marks=pytest.mark.slow)])
def browser_name(request):
    return request.param


def address_of(page):
    return page if isinstance(page, str) else page.as_uri()


@pytest.fixture
def new_tab(browser_name, request):
    """Opens a file or an address in each browser in turn. The tabs of a test share their storage, and start paused."""
    if browser_name == "firefox":
        running = request.getfixturevalue("firefox")
        tabs = []

        def open_in_firefox(path):
            tabs.append(running.new_tab(address_of(path)))
            return tabs[-1]

        yield open_in_firefox
        for tab in tabs:
            tab.close()
        return
    context = request.getfixturevalue("browser").new_context(reduced_motion="reduce", viewport=SMALL_WINDOW)
    errors = []
    context.on("weberror", lambda error: errors.append(str(error.error)))

    def open_in_chromium(path):
        page = context.new_page()
        page.goto(address_of(path), timeout=60000)
        return page

    yield open_in_chromium
    context.close()
    assert errors == []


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
