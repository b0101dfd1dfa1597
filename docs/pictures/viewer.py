"""Make viewer.jpg, a screenshot of the report that docs/tutorials/first-audit.md writes. It needs Chromium.

python docs/pictures/viewer.py results/samples/report.html
"""

import shutil
import sys
from pathlib import Path

from playwright.sync_api import sync_playwright

with sync_playwright() as running:
    browser = running.chromium.launch(executable_path=shutil.which("chromium"), args=["--no-sandbox"])
    page = browser.new_page(viewport={"width": 1200, "height": 760}, reduced_motion="reduce")
    page.goto(Path(sys.argv[1]).resolve().as_uri())
    page.wait_for_timeout(3000)
    clip = {"x": 0, "y": 0, "width": 1200, "height": page.locator("#progress").bounding_box()["y"]}
    page.screenshot(path=Path(__file__).with_name("viewer.jpg"), quality=85, clip=clip)
