"""Find a wheel on the user's package indexes, by the simple repository API (PEP 503)."""

from __future__ import annotations

import os
import re
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import unquote, urldefrag, urljoin, urlsplit
from urllib.request import url2pathname

from ..errors import VidmemError
from .download import get, reason_of, without_credentials
from .installer_settings import installer_settings


class _Links(HTMLParser):
    def __init__(self, page: str):
        super().__init__()
        self.targets: list[str] = []
        self.feed(page)

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        if tag == "a" and (target := dict(attrs).get("href")):
            self.targets.append(target)


def find_wheel(requirement: str) -> str | Path:
    """The address of the wheel of a requirement `name==version`, or its path if it lies on this machine.

    The caller checks a hash, so it does not matter which of the user's indexes answers. No other index is asked.

    Raises:
        VidmemError: no index has the wheel; the error says what each answered.
    """
    name, version = requirement.split("==")
    wheel = re.compile(rf"{re.escape(name.replace('-', '_'))}-{re.escape(version)}-.+\.whl")
    settings = installer_settings()
    pages = [*settings.find_links, *(f"{index.rstrip('/')}/{name}/" for index in settings.indexes)]
    answers = []
    for page in pages:
        try:
            for link in _links_of(page):
                if wheel.fullmatch(unquote(urlsplit(link).path.rpartition("/")[2])):
                    return _local_path(link) or link
            answer = "not listed"
        except (OSError, ValueError) as error:
            answer = reason_of(error)
        answers.append(f"{without_credentials(page)}: {answer}")
    got = "; ".join(answers) or "no index is allowed"
    raise VidmemError(f"the wheel of {requirement}", got, "the package indexes of uv and pip", "offline? run again later")


def _local_path(address: str) -> Path | None:
    if address.startswith("file:"):
        return Path(url2pathname(urlsplit(address).path))
    return None if address.startswith(("http://", "https://")) else Path(os.path.expanduser(address))


def _links_of(page: str) -> list[str]:
    """The addresses that a page or a folder lists."""
    if (path := _local_path(page)) is None:
        with get(page, Accept="text/html") as response:
            response.raise_for_status()
            text, base = response.text, response.url
        return [_with_credentials(urldefrag(urljoin(base, target)).url, page) for target in _Links(text).targets]
    listing = path.absolute() / "index.html" if path.is_dir() else path.absolute()
    files = [file.absolute().as_uri() for file in path.glob("*.whl")]
    if files or not listing.is_file():
        return files
    return [urldefrag(urljoin(listing.as_uri(), target)).url for target in _Links(listing.read_text("utf-8")).targets]


def _with_credentials(link: str, page: str) -> str:
    """A link with the credentials of its page, if both lie on one server."""
    target, origin = urlsplit(link), urlsplit(page)
    is_same_server = (target.scheme, target.netloc) == (origin.scheme, origin.netloc.rpartition("@")[2])
    return target._replace(netloc=origin.netloc).geturl() if is_same_server else link
