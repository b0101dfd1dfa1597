"""Hundreds of runs read the same rules and the same schema. The tests parse each of these texts once."""

import pickle
from pathlib import Path
from types import SimpleNamespace

from vidmem._config import schema

read_yaml = schema.read_yaml
_YAML: dict[str, bytes] = {}


def reuse_yaml() -> None:
    """Let each later reader of the schema get a copy of the first one's result."""

    def read_once(path: Path) -> dict:
        text = path.read_text(encoding="utf-8")
        if text not in _YAML:
            _YAML[text] = pickle.dumps(read_yaml(path))
        return pickle.loads(_YAML[text])  # our own bytes, and twenty times faster than deepcopy

    schema.read_yaml = read_once


def reuse_rules(root: Path) -> None:
    """Translate the workflow of a project to Python, for this process and its forks. An edited file is translated anew."""
    from snakemake import workflow
    from snakemake.sourcecache import LocalSourceFile

    parse, translated = workflow.parse, {}
    for path in (root / "Snakefile", *root.glob("rules/**/*.smk")):
        lines, opener = {}, SimpleNamespace(open=lambda _, path=path: path.open(encoding="utf-8"))
        code, n_rules = parse(LocalSourceFile(str(path)), SimpleNamespace(sourcecache=opener), linemap=lines)
        translated[path.read_bytes()] = (str(path), code, n_rules, lines)

    def parse_once(file, run, linemap, rulecount, **options):
        path = str(file.path)
        if not (known := translated.get(Path(path).read_bytes())):
            return parse(file, run, linemap=linemap, rulecount=rulecount, **options)
        original, code, n_rules, lines = known
        linemap |= lines
        return code.replace(repr(original), repr(path)), rulecount + n_rules

    workflow.parse = parse_once
