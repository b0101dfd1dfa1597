"""The system's Firefox, driven through Marionette. Playwright drives only its own patched build of Firefox.

Marionette is built into Firefox. Its messages are JSON on a loopback socket, each behind its length and a colon.
"""

from __future__ import annotations

import base64
import json
import os
import socket
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

START_S = 120
"""Longest wait for Firefox to start or to answer. A busy machine is slow, and a timing is no test."""
PREFERENCES = {
    "marionette.port": 0,  # a free one, which Firefox writes into its profile
    "ui.prefersReducedMotion": 1,  # the viewer then waits for a key before it plays
    "dom.ipc.processPrelaunch.enabled": False,  # no spare processes
    # Nothing leaves the machine: Firefox resolves no name, and asks none of Mozilla's services.
    "network.dns.disabled": True,
    "network.trr.mode": 5,
    "network.captive-portal-service.enabled": False,
    "network.connectivity-service.enabled": False,
    "app.normandy.enabled": False,
    "app.update.disabledForTesting": True,
    "browser.newtabpage.enabled": False,
    "browser.region.network.url": "",
    "browser.safebrowsing.downloads.enabled": False,
    "browser.safebrowsing.malware.enabled": False,
    "browser.safebrowsing.phishing.enabled": False,
    "browser.search.update": False,
    "datareporting.healthreport.uploadEnabled": False,
    "datareporting.policy.dataSubmissionEnabled": False,
    "datareporting.usage.uploadEnabled": False,
    "dom.push.connection.enabled": False,
    "extensions.getAddons.cache.enabled": False,
    "extensions.systemAddon.update.enabled": False,
    "extensions.update.enabled": False,
    "media.gmp-manager.updateEnabled": False,
    "services.settings.server": "data:,#remote-settings-dummy/v1",
    "toolkit.telemetry.enabled": False,
    "toolkit.telemetry.server": "",
    "toolkit.telemetry.unified": False,
}


class Firefox:
    """A connection to a running Firefox."""

    def __init__(self, connection: socket.socket) -> None:
        self._connection = connection
        self._answers = connection.makefile("rb")
        self._read()  # its greeting
        self.ask("WebDriver:NewSession")
        self._first_tab = self.ask("WebDriver:GetWindowHandle")["value"]

    def ask(self, command: str, **parameters: Any) -> Any:
        """Run a command of Marionette, and return its result."""
        message = json.dumps([0, 1, command, parameters]).encode()
        self._connection.sendall(b"%d:%s" % (len(message), message))
        _, _, error, result = self._read()
        if error:
            raise RuntimeError(f"Firefox failed at {command}: {error['message']}")
        return result

    def _read(self) -> Any:
        length = b""
        while (digit := self._answers.read(1)) != b":":
            if not digit:
                raise ConnectionError("Firefox has ended")
            length += digit
        return json.loads(self._answers.read(int(length)))

    @property
    def first_tab(self) -> Tab:
        """The tab with which Firefox has started."""
        return Tab(self, self._first_tab)

    def new_tab(self, address: str) -> Tab:
        """Open an address in a window of its own, because a tab in the background draws nothing."""
        self.ask("WebDriver:SwitchToWindow", handle=self._first_tab)
        handle = self.ask("WebDriver:NewWindow", type="window")["handle"]
        self.ask("WebDriver:SwitchToWindow", handle=handle)
        self.ask("WebDriver:Navigate", url=address)
        return Tab(self, handle)


class Tab:
    """A page in Firefox, with those methods of Playwright's Page that the tests of both browsers use."""

    def __init__(self, firefox: Firefox, handle: str) -> None:
        self._firefox = firefox
        self._handle = handle

    def _ask(self, command: str, **parameters: Any) -> Any:
        self._firefox.ask("WebDriver:SwitchToWindow", handle=self._handle)
        return self._firefox.ask(command, **parameters)

    def evaluate(self, function: str, argument: Any = None) -> Any:
        """Call a function of JavaScript in the page, and wait for its result."""
        return self._ask("WebDriver:ExecuteScript", script=f"return ({function})(arguments[0]);", args=[argument])["value"]

    def screenshot(self) -> bytes:
        """What the window shows, as a PNG."""
        return base64.b64decode(self._ask("WebDriver:TakeScreenshot", full=False)["value"])

    def goto(self, address: str) -> None:
        self._ask("WebDriver:Navigate", url=address)

    def reload(self) -> None:
        self._ask("WebDriver:Refresh")

    def close(self) -> None:
        self._ask("WebDriver:CloseWindow")


@contextmanager
def running_firefox(program: str, profile: Path, preferences: dict[str, Any] | None = None) -> Iterator[Firefox]:
    """Start Firefox without a screen, with a new profile in an empty folder, and perhaps with further preferences."""
    chosen = PREFERENCES | (preferences or {})
    lines = [f"user_pref({json.dumps(name)}, {json.dumps(value)});\n" for name, value in chosen.items()]
    (profile / "user.js").write_text("".join(lines))
    # Without the last variable, a release of Firefox ignores the preference services.settings.server.
    environment = os.environ | {"HOME": str(profile), "MOZ_CRASHREPORTER_DISABLE": "1", "MOZ_REMOTE_SETTINGS_DEVTOOLS": "1"}
    command = [program, "--headless", "--marionette", "--no-remote", "--profile", str(profile)]
    with open(profile / "firefox.log", "wb") as log:
        process = subprocess.Popen(command, env=environment, stdout=log, stderr=log)
    try:
        with socket.create_connection(("127.0.0.1", _port(process, profile)), START_S) as connection:
            yield Firefox(connection)
    finally:
        process.terminate()
        process.wait()


def _port(process: subprocess.Popen, profile: Path) -> int:
    file = profile / "MarionetteActivePort"
    deadline = time.monotonic() + START_S
    while process.poll() is None and time.monotonic() < deadline:
        if file.exists() and (port := file.read_text().strip()):
            return int(port)
        time.sleep(0.1)
    raise RuntimeError(f"Firefox did not start: {(profile / 'firefox.log').read_text()}")
