"""Every call of the workflow in the documentation is planned, on a finished smoke audit.

Files that a reader writes are those of the smoke audit here. What is planned runs in the other tests of this folder.
"""

import contextlib
import re
import shlex
import shutil

import pytest

from command_calls import snakemake_call
from vidmem._cli.arguments import WITHOUT_SNAKEMAKE, parse
from workflow_helpers import ROOT, SMOKE

PAGES = sorted([ROOT / "README.md", *(ROOT / "docs").rglob("*.md"), *ROOT.glob("benchmarks/studies/*/*.md")])
NOT_PLANNED = ("--unlock", "--force", "--sdm")
"""Options of calls that are left out: one plans nothing, one names a file of the reader, and one asks for Conda."""


def documented() -> list[str]:
    """Calls of vidmem and of Snakemake in the code of all pages, without comments, each once."""
    code = "\n".join(block for page in PAGES for block in re.findall(r"^ *```bash\n(.*?)```", page.read_text(), re.M | re.S))
    lines = (shlex.join(shlex.split(line, comments=True)) for line in re.sub(r"\\\n\s*", "", code).splitlines())
    return sorted(
        {line for line in lines if line.startswith(("snakemake ", "vidmem ")) and not any(word in line for word in NOT_PLANNED)}
    )


def arguments(call: str, clip: str) -> list[str]:
    """The call as a dry run: with the smoke audit for the default one and for configurations that only a reader has."""
    words = shlex.split(call)[1:]
    for place, word in enumerate(words):
        if words[place - 1] == "--configfile" and not (ROOT / word).exists():
            words[place] = SMOKE[1]
        words[place] = re.sub(r"^clip=.*", f"clip={clip}", words[place])
        words[place] = re.sub(r"^against=.*", "against=released.json", words[place])
    return ["-n", *([] if "--configfile" in words else SMOKE), *words]


def as_snakemake(call: str, clip: str) -> str:
    """The call of Snakemake that a command stands for, with the files of the smoke audit."""
    given = parse(shlex.split(call)[1:])
    subject = {"find": [clip], "collection": [clip], "gate": ["released.json"]}.get(given.command, [])
    files = [path if (ROOT / path).exists() else SMOKE[1] for path in given.configurations] or [SMOKE[1]]
    return shlex.join(["snakemake", *snakemake_call([given.command, *subject, *files, *given.rest, "--", *given.targets])])


def is_planned(call: str) -> bool:
    """Commands for a reader's own folders run in test_python_api.py, and those without Snakemake plan nothing."""
    if call.startswith("snakemake "):
        return True
    return call.split()[1] not in WITHOUT_SNAKEMAKE and not re.search("--training|--help|--version", call)


@pytest.mark.parametrize("call", [call for call in documented() if call.startswith("vidmem ") and "--help" not in call])
def test_its_words_are_those_of_a_command(call):
    assert parse(shlex.split(call)[1:]).command


@pytest.mark.slow
@pytest.mark.parametrize("call", [*filter(is_planned, documented())])
def test_it_can_be_planned(smoke, run, call):
    clip = next((smoke[0] / "results/smoke/clips").glob("*.mp4"))
    shutil.copy(smoke[0] / "results/smoke/verdict.json", smoke[0] / "released.json")
    with contextlib.chdir(smoke[0]):
        call = as_snakemake(call, str(clip)) if call.startswith("vidmem ") else call
    words = [str(smoke[0] / "Snakefile") if word.endswith("Snakefile") else word for word in arguments(call, str(clip))]
    assert run(smoke[0], *words).returncode == 0
