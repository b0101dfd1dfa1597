"""Read single files of git repositories at a commit: from local clones, or by downloading only those files."""

import os
import shutil
import subprocess
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

from vidmem.errors import VidmemError

CLONE_DEPTH = 2
"""Levels below a folder in which clones are found, as in owner/name."""
LFS_POINTER = b"version https://git-lfs.github.com/spec/"
FETCH = ("fetch", "--quiet", "--no-tags", "--no-auto-gc", "--filter=blob:none")


class GitError(Exception):
    """A git command failed."""


def git(repository: Path, *arguments: str, online: bool = False, stdin: bytes = b"") -> bytes:
    """The output of a git command in a git directory. Raises GitError if it fails."""
    if not shutil.which("git"):
        raise VidmemError("the program git", "none", "PATH", "install git")
    # GitHub asks for a password if a repository was deleted.
    environment = {**os.environ, "GIT_TERMINAL_PROMPT": "0"}
    if not online:
        environment["GIT_ALLOW_PROTOCOL"] = "none"  # else a partial clone downloads what it lacks
    command = ["git", f"--git-dir={repository}", *arguments]
    done = subprocess.run(command, input=stdin, env=environment, capture_output=True)
    if done.returncode:
        raise GitError(" ".join(done.stderr.decode(errors="replace").split()))
    return done.stdout


def find_clones(folder: Path, depth: int = CLONE_DEPTH) -> Iterator[Path]:
    """The git directories of the clones in a folder, bare or not. The folder may be a clone itself."""
    if (folder / ".git").exists():
        yield folder / ".git"
    elif (folder / "HEAD").is_file() and (folder / "objects").is_dir():
        yield folder
    elif depth:
        for child in sorted(folder.iterdir()):
            if child.is_dir():
                yield from find_clones(child, depth - 1)


def has_object(repository: Path, name: str) -> bool:
    try:
        git(repository, "cat-file", "-e", name)
    except GitError:
        return False
    return True


def read_file(repositories: Sequence[Path], commit: str, path: str) -> bytes | None:
    """A file from the first repository that has it; None if none has."""
    for repository in repositories:
        try:
            content = git(repository, "cat-file", "blob", f"{commit}:{path}")
        except GitError:
            continue
        if not content.startswith(LFS_POINTER):
            return content
    return None


def download(store: Path, url: str, commit: str, paths: Sequence[str]) -> None:
    """Bring a commit without its history, and those of the paths that it has, into a bare repository."""
    store.mkdir(parents=True, exist_ok=True)
    git(store, "init", "--quiet", "--bare")
    git(store, "config", "remote.origin.url", url)
    if not has_object(store, commit):
        git(store, *FETCH, "--depth=1", "origin", f"{commit}:refs/pinned/{commit}", online=True)
    wanted = {path.encode() for path in paths}
    blobs = []
    for line in git(store, "ls-tree", "-r", "-z", commit).split(b"\0"):
        description, _, path = line.partition(b"\t")
        if path in wanted:
            blobs.append(description.split()[2] + b"\n")
    if blobs:
        # Git fills a partial clone in the same way. After a negotiation, the server would assume that we have these files.
        git(store, "-c", "fetch.negotiationAlgorithm=noop", *FETCH, "--stdin", "origin", online=True, stdin=b"".join(blobs))


@dataclass(frozen=True)
class Repositories:
    """Where files come from.

    Attributes:
        downloads: folder that keeps what was downloaded.
        clones: git directories that are tried first, and only read. Their commits identify them, so names do not matter.
        server: address before owner/name; None downloads nothing.
    """

    downloads: Path
    clones: Sequence[Path]
    server: str | None

    def read(self, repository: str, commit: str, paths: Sequence[str]) -> tuple[dict[str, bytes], str]:
        """The content of the paths that can be had, and the reason why the others cannot."""
        store = self.downloads / f"{repository}.git"
        local = [clone for clone in (*self.clones, store) if has_object(clone, commit)]
        files = {path: read_file(local, commit, path) for path in paths}
        lacking = [path for path, content in files.items() if content is None]
        reason = "no local clone has it, and downloads are off"
        if lacking and self.server is not None:
            reason = "the commit has no such file, or only a pointer of Git LFS"
            try:
                download(store, f"{self.server.rstrip('/')}/{repository}", commit, lacking)
            except GitError as error:
                reason = str(error)
            files |= {path: read_file([store], commit, path) for path in lacking}
        return {path: content for path, content in files.items() if content is not None}, reason
