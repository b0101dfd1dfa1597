"""Download a file, through the proxy and with the certificates that the user has set."""

from __future__ import annotations

import re
import ssl
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import requests
from requests.adapters import HTTPAdapter
from requests.utils import DEFAULT_CA_BUNDLE_PATH, get_auth_from_url

from ..errors import VidmemError
from .installer_settings import installer_settings

ANSWER_S = 5.0
"""Seconds within which a host must answer if the file can also come from elsewhere."""
SILENCE_S = 30.0
"""Seconds without a byte after which a connection counts as lost."""
TRIES = 5
PAUSE_S = 0.5
"""Seconds before the second try. Each further pause is twice as long."""
BUSY = (429, 500, 502, 503, 504)
"""Statuses after which another try may succeed."""


class _SystemCertificates(HTTPAdapter):
    """Trusts the certificates of the operating system beside those of requests, as pip does. Company proxies need that."""

    def build_connection_pool_key_attributes(self, request: Any, verify: Any, cert: Any = None) -> tuple[Any, Any]:
        host, pool = super().build_connection_pool_key_attributes(request, verify, cert)
        if verify and host["scheme"] == "https":
            pool["ssl_context"] = context = ssl.create_default_context()
            if verify is True:  # some versions of requests load their certificates only into a context of their own
                context.load_verify_locations(DEFAULT_CA_BUNDLE_PATH)
        return host, pool


def get(url: str, timeout_s: float = SILENCE_S, **headers: str) -> requests.Response:
    """Send a request, and return its response before the body is read. Raises OSError, as all errors of requests are."""
    settings, address = installer_settings(), urlsplit(url)
    is_trusted = bool({address.hostname, address.netloc.rpartition("@")[2]} & {*settings.trusted_hosts})
    session = requests.Session()
    session.mount("https://", _SystemCertificates())
    return session.get(
        url,
        auth=get_auth_from_url(url) if address.username else None,  # else an entry of .netrc would replace them
        headers=headers,
        stream=True,
        timeout=timeout_s,
        proxies={"http": settings.proxy, "https": settings.proxy} if settings.proxy else None,
        verify=False if is_trusted else settings.certificates or True,
        cert=settings.client_certificate or None,
    )


def without_credentials(text: object) -> str:
    """A text without the user names and passwords in its addresses.

    >>> without_credentials("404 for url: https://me:secret@example.org/simple")
    '404 for url: https://example.org/simple'
    """
    return re.sub(r"://\S*@", "://", str(text))


def reason_of(error: BaseException) -> str:
    """Why a request failed, in a few words. requests wraps the cause in several errors that repeat each other."""
    if isinstance(error, requests.HTTPError) and error.response is not None:
        return f"HTTP status {error.response.status_code}"
    if isinstance(error, requests.exceptions.InvalidURL):  # its words may quote a part of the password
        return "an address that cannot be parsed; special characters of a password must be percent-encoded"
    while cause := error.__cause__ or error.__context__:
        error = cause
    return without_credentials(error) or type(error).__name__


def check_answers(url: str) -> None:
    """Raise VidmemError unless a host begins to send a file within ANSWER_S."""
    outcome = [f"no answer within {ANSWER_S:g} s"]

    def ask() -> None:
        try:
            with get(url, 2 * ANSWER_S) as response:
                response.raise_for_status()
            outcome[0] = ""
        except (OSError, ValueError) as error:
            outcome[0] = reason_of(error)

    # A timeout of requests holds for each address of a host, and not at all for looking up its name.
    asking = threading.Thread(target=ask, daemon=True)
    asking.start()
    asking.join(ANSWER_S)
    if reason := outcome[0]:
        raise VidmemError(f"download of {url}", reason, str(urlsplit(url).hostname), "offline? run again later")


def download(url: str, partial: Path, report: Callable[[int, int], None] | None = None) -> None:
    """Download a file, with several tries. A partial file is continued if the server allows it.

    Args:
        report: called with the bytes done and the bytes in total (0 if unknown).

    Raises:
        VidmemError: the last try failed, or the server refuses the file.
    """
    for attempt in range(1, TRIES + 1):
        try:
            return _continue_download(url, partial, report)
        except requests.RequestException as error:
            is_refused = error.response is not None and error.response.status_code not in BUSY
            if is_refused or attempt == TRIES:
                expected = f"download of {without_credentials(url)}"
                raise VidmemError(expected, reason_of(error), str(partial), "offline? run again later") from None
        time.sleep(PAUSE_S * 2 ** (attempt - 1))


def _continue_download(url: str, partial: Path, report: Callable[[int, int], None] | None) -> None:
    present = 0
    with suppress(FileNotFoundError):
        present = partial.stat().st_size
    with get(url, SILENCE_S, **({"Range": f"bytes={present}-"} if present else {})) as response:
        if response.status_code == 416:  # nothing left to send
            return
        response.raise_for_status()
        is_continued = response.status_code == 206
        total = int(response.headers.get("Content-Length", 0)) + (present if is_continued else 0)
        with open(partial, "ab" if is_continued else "wb") as file:
            for chunk in response.iter_content(1 << 20):
                file.write(chunk)
                if report:
                    report(file.tell(), total)
