"""Where the user's package installer looks for wheels, and how it reaches the network.

vidmem downloads one wheel by itself, because an environment may have no pip. It reads the settings of uv and of pip for that.

Special cases:
    * Indexes and folders of wheels are read from `pip.conf`, `uv.toml`, `[tool.uv]` of the nearest project, and variables such
      as `PIP_INDEX_URL`, `PIP_FIND_LINKS` and `UV_DEFAULT_INDEX`. PyPI is asked only if no other index replaces it.
    * Credentials are read from the address of the index, from `.netrc`, and from `UV_INDEX_<NAME>_USERNAME` and `_PASSWORD`. A
      keyring is not asked.
    * All downloads of weights follow `HTTPS_PROXY`, `NO_PROXY` and pip's `proxy`.
    * They trust the certificates of the system, `SSL_CERT_FILE` and `REQUESTS_CA_BUNDLE`, and follow pip's `cert`,
      `client-cert` and `trusted-host`.
"""

from __future__ import annotations

import configparser
import os
import re
import sys
import tomllib
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from urllib.parse import quote, urlsplit

import platformdirs

from .._base.machine.system import WINDOWS

PYPI = "https://pypi.org/simple"


@dataclass(frozen=True)
class InstallerSettings:
    """The settings of uv and pip together.

    Attributes:
        indexes: addresses of package indexes, which may hold credentials. PyPI is the last, unless another replaces it.
        find_links: folders and pages that list wheels.
        proxy: pip's own proxy, or ''. The variables HTTPS_PROXY and NO_PROXY hold without it.
        certificates: file with further trusted certificates, or ''.
        client_certificate: file with the user's key and certificate, or ''.
        trusted_hosts: hosts whose certificates are not checked, each with or without its port.
    """

    indexes: tuple[str, ...]
    find_links: tuple[str, ...]
    proxy: str
    certificates: str
    client_certificate: str
    trusted_hosts: tuple[str, ...]


def installer_settings() -> InstallerSettings:
    """Read the variables and the configuration files of uv and pip. A variable replaces the same setting of a file."""
    pip, uv = _pip_settings(), _uv_settings()

    def listed(key: str) -> list[str]:
        return [*uv.get(key, ()), *pip.get(key, "").split()]

    indexes = [*listed("extra-index-url"), *(listed("index-url") or [PYPI])]
    if uv.get("no-index") or _is_true(pip.get("no-index", "")):
        indexes = []
    return InstallerSettings(
        indexes=tuple(dict.fromkeys(indexes)),
        find_links=tuple(dict.fromkeys(listed("find-links"))),
        proxy=pip.get("proxy", ""),
        certificates=os.path.expanduser(pip.get("cert", "")),
        client_certificate=os.path.expanduser(pip.get("client-cert") or os.environ.get("SSL_CLIENT_CERT", "")),
        trusted_hosts=tuple(listed("trusted-host")),
    )


def _is_true(word: str) -> bool:
    return word.lower() in ("1", "true", "yes", "on")


def _pip_files() -> list[Path]:
    """pip's configuration files, the weakest first: those of the machine, of the user, and of the environment."""
    named = os.environ.get("PIP_CONFIG_FILE", "")
    if named == os.devnull:
        return []
    folders = platformdirs.site_config_dir("pip", False, multipath=True).split(os.pathsep) + ["/etc"] * (not WINDOWS)
    if not os.path.exists(named):
        folders += [os.path.expanduser("~/pip" if WINDOWS else "~/.pip"), os.path.expanduser("~/.config/pip")]
        folders += [platformdirs.user_config_dir("pip", False, roaming=True)]
    files = [Path(folder, "pip.ini" if WINDOWS else "pip.conf") for folder in (*folders, sys.prefix)]
    return files + [Path(named)] * bool(named)


def _pip_settings() -> dict[str, str]:
    parser = configparser.RawConfigParser(strict=False)
    for file in _pip_files():
        with suppress(configparser.Error, UnicodeError):  # pip itself reports a file that it cannot read
            parser.read(file)
    stated = [item for section in ("global", "install", "download") if section in parser for item in parser.items(section)]
    stated += [(name[4:], value) for name, value in os.environ.items() if name.startswith("PIP_") and value]
    return {key.lower().replace("_", "-"): value for key, value in stated}


def _uv_tables() -> Iterator[Mapping[str, Any]]:
    """uv's configuration files, the weakest first: those of the machine, of the user, and of the nearest project."""
    if named := os.environ.get("UV_CONFIG_FILE"):
        yield _toml(Path(named))
        return
    if _is_true(os.environ.get("UV_NO_CONFIG", "")):
        return
    machine = os.environ.get("PROGRAMDATA", "") if WINDOWS else "/etc"
    user = os.environ.get("APPDATA" if WINDOWS else "XDG_CONFIG_HOME") or os.path.expanduser("~/.config")
    for folder in (machine, user):
        yield _toml(Path(folder, "uv", "uv.toml"))
    for project in (Path.cwd(), *Path.cwd().parents):
        if table := _toml(project / "uv.toml") or _toml(project / "pyproject.toml").get("tool", {}).get("uv"):
            yield table
            return


def _toml(file: Path) -> dict[str, Any]:
    with suppress(OSError, ValueError):  # uv itself reports a file that it cannot read
        return tomllib.loads(file.read_text(encoding="utf-8"))
    return {}


def _uv_settings() -> dict[str, Any]:
    """uv's settings under pip's names, with lists as values. Further indexes add up, and the strongest comes first."""
    found: dict[str, Any] = {}
    for table in (*_uv_tables(), _uv_variables()):
        table = {**table, **table.get("pip", {})}
        lists = {key: list(table.get(key, ())) for key in ("extra-index-url", "find-links")}
        lists["trusted-host"] = [host.rpartition("://")[2] for host in table.get("allow-insecure-host", ())]
        if table.get("index-url"):
            found["index-url"] = [table["index-url"]]
        for index in table.get("index", ()):
            if index.get("default"):
                found["index-url"] = [_with_credentials(index)]
            elif not index.get("explicit"):  # such an index serves only the packages that name it
                lists["find-links" if index.get("format") == "flat" else "extra-index-url"].append(_with_credentials(index))
        for key, values in lists.items():
            found[key] = [*values, *found.get(key, ())]
        found["no-index"] = table.get("no-index", found.get("no-index"))
    return found


def _uv_variables() -> dict[str, Any]:
    """uv's variables, as its configuration files would state them."""

    def indexes(variable: str) -> Iterator[dict[str, Any]]:
        for word in os.environ.get(variable, "").split():
            name, url = word.split("=", 1) if re.match(r"[\w.-]+=", word) else ("", word)
            yield {"name": name, "url": url, "default": variable == "UV_DEFAULT_INDEX"}

    return {
        "index": [*indexes("UV_INDEX"), *indexes("UV_DEFAULT_INDEX")],
        "index-url": os.environ.get("UV_INDEX_URL"),
        "extra-index-url": os.environ.get("UV_EXTRA_INDEX_URL", "").split(),
        "find-links": [link for link in os.environ.get("UV_FIND_LINKS", "").split(",") if link],
        "allow-insecure-host": os.environ.get("UV_INSECURE_HOST", "").split(),
    }


def _with_credentials(index: Mapping[str, Any]) -> str:
    """The address of one of uv's indexes, with the credentials of UV_INDEX_<NAME>_USERNAME and _PASSWORD."""
    prefix = "UV_INDEX_" + re.sub(r"\W", "_", index.get("name", "")).upper()
    user, password = (quote(os.environ.get(f"{prefix}_{part}", ""), safe="") for part in ("USERNAME", "PASSWORD"))
    address = urlsplit(index.get("url", ""))
    if user or password:
        address = address._replace(netloc=f"{user}:{password}@{address.netloc.rpartition('@')[2]}")
    return address.geturl()
