"""The command `vidmem`. Each call prints the Snakemake call that it stands for, and runs it."""

from __future__ import annotations

import os
import shlex
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path

from platformdirs import user_cache_dir

from . import __version__
from .base.code_digest import workflow_folder
from .errors import VidmemError

ASKED = {"find": "clip", "gate": "against", "collection": "collection"}
"""Command that asks for a file or a folder -> key of the configuration that names it."""
TARGETS = ("content", "preflight", "trial", "estimate", "fetch", "tables", "figures", "hidden", *ASKED)
"""Commands that are targets of the workflow."""
CONFIGURATIONS = (".yaml", ".yml", ".json")
CORES = ("-c", "--cores", "-j", "--jobs", "--profile", "--workflow-profile", "--executor", "-e")
"""Options of Snakemake that say how much runs at once."""
USAGE = """\
vidmem [audit] [CONFIGURATION.yaml] [options of Snakemake]
    Audit a model, to the answer. Without a configuration: the default audit.
vidmem audit --training CLIPS --generated CLIPS [--generated CLIPS ...] [--held-out CLIPS] [--name NAME]
    Audit clips that were made elsewhere, from folders: one of each model. --held-out has real clips that no model saw.
    A folder may be a zip, a tar or an .npz. These options override what the inventory says was guessed:
    --sequences auto|always|never  --frame-rate HZ  --grid auto|none|ROWSxCOLUMNS  --transparency white|black|stored
    --levels auto|full|LOW,HIGH  --caption-lines all|first  --caption-extension .caption  --repeats true|false
    --include PATTERN  --exclude PATTERN  --max-unpacked-gb GB
vidmem content [what vidmem audit takes]    Only the answer on content, and where each sample matches.
vidmem find CLIP [CONFIGURATION.yaml]       Is this clip, or a part of it, in there?
vidmem collection CLIPS [CONFIGURATION.yaml] Was a model trained on this folder or list of clips?
vidmem gate VERDICT.json [CONFIGURATION.yaml]  Does the model replay more than the released one?
    Without a configuration, these ask the only audit in ./results.
vidmem preflight | trial | estimate | fetch | tables | figures | hidden [CONFIGURATION.yaml]
vidmem init [CONFIGURATION.yaml]            Write a commented configuration of your own.
Results go to ./results. Every call is printed as the Snakemake call that it stands for.
"""


def main() -> int:
    """Run the command of this process; return its exit status."""
    words = sys.argv[1:]
    if {"-h", "--help", "help"} & set(words[:1] + words[-1:]):
        print(USAGE, end="")
        return 0
    if words == ["--version"]:
        print(f"vidmem {__version__}")
        return 0
    try:
        if words[:1] == ["init"]:
            if words[2:] or words[-1].startswith("-"):
                raise VidmemError("at most the name of a file", shlex.join(words[1:]), "vidmem init", "set keys in the file")
            return write_example(Path(words[1] if len(words) > 1 else "audit.yaml"))
        call = snakemake_call(words)
        check_cache()
    except VidmemError as error:
        print(error, file=sys.stderr)
        return 2
    print("$", shlex.join(["snakemake", *call]), flush=True)
    return subprocess.call([sys.executable, "-m", "snakemake", *call])


def check_cache() -> None:
    """Raise VidmemError if Snakemake cannot write its cache. It would end in a traceback, before it reads the workflow."""
    folder = Path(user_cache_dir("snakemake", "snakemake"))
    try:
        folder.mkdir(parents=True, exist_ok=True)
        usable = os.access(folder, os.W_OK)
    except OSError:
        usable = False
    if not usable:
        raise VidmemError("a cache of Snakemake that can be written", "none", str(folder), "export XDG_CACHE_HOME=FOLDER")


def snakemake_call(words: Sequence[str]) -> list[str]:
    """Arguments of Snakemake for the words after `vidmem`.

    Raises:
        VidmemError: an unknown command, or a file that is missing or is none.
    """
    command, rest = (words[0], list(words[1:])) if words and words[0] in ("audit", *TARGETS) else ("audit", list(words))
    if rest and not rest[0].startswith("-") and not rest[0].endswith(CONFIGURATIONS) and command not in ASKED:
        raise VidmemError(f"a command of audit, init, {', '.join(TARGETS)}, or a configuration", rest[0], "vidmem", USAGE)
    asked = _asked(command, rest)
    if command in ("audit", "content") and any(word.startswith(("--training", "--generated")) for word in rest):
        from .planning.folder_audit import write_audit

        file, rest = write_audit(rest)
        configurations = [str(file)]
    else:
        configurations = [word for word in rest if word.endswith(CONFIGURATIONS)]
        rest = [word for word in rest if word not in configurations]
    for path in configurations:
        if not Path(path).is_file():
            raise VidmemError("a configuration", path, os.getcwd(), "vidmem init writes one")
    folder = workflow_folder()
    cores = [] if any(word.split("=")[0] in CORES for word in rest) else ["--cores", "all"]
    files = configurations or [_only_audit(folder) if command in ASKED else _seen(folder / "config.yaml")]
    rest = [_seen(folder / word) if word.startswith("profiles/") and not Path(word).exists() else word for word in rest]
    call = ["--snakefile", _seen(folder / "Snakefile"), "--configfile", *files, *_with_setting(asked, rest, cores)]
    return [*call, "--", command] if command in TARGETS else call


def _only_audit(folder: Path) -> str:
    """Configuration of the only audit in ./results: of folders, or the default one.

    Raises:
        VidmemError: there is none, or there are several.
    """
    known = {str(path): path.parent for path in sorted(Path("results").glob("*/audit.yaml"))}
    known |= {_seen(folder / "config.yaml"): Path("results/default")}
    made = [name for name, results in known.items() if (results / "verdict.json").is_file()]
    if len(made) != 1:
        raise VidmemError("the configuration of an audit", ", ".join(made) or "none that is finished", "./results", "name one")
    return made[0]


def _seen(path: Path) -> str:
    """A path as short as it can be from here."""
    relative = os.path.relpath(path)
    return str(path) if relative.startswith(os.pardir) else relative


def _asked(command: str, rest: list[str]) -> list[str]:
    """The file that a command asks for, as a setting such as clip=FILE; it leaves `rest`."""
    if command not in ASKED:
        return []
    if not rest or not (Path(rest[0]).is_file() or (command == "collection" and Path(rest[0]).is_dir())):
        raise VidmemError(f"a file after vidmem {command}", rest[0] if rest else "nothing", os.getcwd())
    return [f"{ASKED[command]}={rest.pop(0)}"]


def _with_setting(asked: Sequence[str], rest: Sequence[str], cores: Sequence[str]) -> list[str]:
    """Options with a setting among those of the user: of several `--config`, Snakemake takes the last one only."""
    words = [part for word in rest for part in (word.split("=", 1) if word.startswith("--config=") else [word])]
    if not asked:
        return [*cores, *words]
    place = next((place for place, word in enumerate(words, 1) if word in ("--config", "-C")), 0)
    return [*cores, *words[:place], *asked, *words[place:]] if place else ["--config", *asked, *cores, *words]


def write_example(file: Path) -> int:
    """Write a commented configuration to start from.

    Raises:
        VidmemError: the file is there already.
    """
    if file.exists():
        raise VidmemError("a new file", f"{file}, which is there", os.getcwd(), "vidmem init OTHER.yaml")
    text = (workflow_folder() / "configs/your-model.yaml").read_text(encoding="utf-8")
    for target in ("preflight", "estimate"):
        text = text.replace(f"snakemake --cores 1 --configfile configs/your-model.yaml -- {target}", f"vidmem {target} {file}")
    text = text.replace("snakemake --cores all --configfile configs/your-model.yaml", f"vidmem {file}")
    negatives = os.path.relpath(workflow_folder() / "configs/default/negative_prompts.yaml", file.resolve().parent)
    file.write_text(text.replace("default/negative_prompts.yaml", negatives), encoding="utf-8")
    print(f"Fill in the lines with an arrow in {file}, then: vidmem preflight {file}")
    return 0


if __name__ == "__main__":
    sys.exit(main())
