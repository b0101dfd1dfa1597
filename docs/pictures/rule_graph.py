"""Draw the rule graph of the built-in example, grouped by the stages of the Snakefile. It needs Graphviz.

python docs/pictures/rule_graph.py
"""

from __future__ import annotations

import re
import subprocess
import sys
import tempfile
from functools import cache
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PICTURE = Path(__file__).with_suffix(".svg")
HIDDEN = ("all", "list_shards", "write_document")
"""Rules that compute nothing. Nearly every arrow would pass through the first two."""
COLOURS = ("#59636e", "#9a6700", "#bc4c00", "#1a7f37", "#0969da", "#8250df", "#0e7c86")
COLUMN = 130
ROW = 31
"""Distances between the centres of two boxes, in points."""

Arrow = tuple[str, str]


def stages() -> dict[str, list[str]]:
    """Title of each numbered stage of the Snakefile -> the rules of the files that it includes."""
    found = {}
    for title, includes in re.findall(r"^# (\d\. [^:]+):.*\n((?:include: .*\n)+)", (ROOT / "Snakefile").read_text(), re.M):
        text = "".join((ROOT / file).read_text() for file in re.findall(r'"(.*)"', includes))
        found[title] = re.findall(r"^rule (\w+):", text, re.M) + (["show_*"] if '"show_{subject}"' in text else [])
    return found


def job_graph() -> tuple[dict[str, str], list[Arrow]]:
    """The rule of each job of the built-in example, and the arrows between the jobs, as Snakemake plans them."""
    command = [sys.executable, "-m", "snakemake", "--snakefile", str(ROOT / "Snakefile"), "--cores", "1", "--dag"]
    with tempfile.TemporaryDirectory() as empty:
        dot = subprocess.run(command, cwd=empty, capture_output=True, text=True, check=True).stdout
    rules = {job: re.sub(r"^show_\w+", "show_*", rule) for job, rule in re.findall(r'(\d+)\[label = "(\w+)', dot)}
    return rules, re.findall(r"(\d+) -> (\d+)", dot)


def grouped_graph() -> tuple[dict[str, list[str]], list[Arrow]]:
    """The rules of each stage, and the arrows within and between the stages."""
    rules, job_arrows = job_graph()

    @cache
    def producers(job: str) -> set[str]:
        direct = [before for before, after in job_arrows if after == job]
        return {shown for one in direct for shown in (producers(one) if rules[one] in HIDDEN else [one])}

    arrows = {(rules[before], rule) for job, rule in rules.items() if rule not in HIDDEN for before in producers(job)}
    stage_of = {rule: stage for stage, own in stages().items() for rule in own}
    within = _without_implied({(before, after) for before, after in arrows if stage_of[before] == stage_of[after]})
    between = {(stage_of[before], stage_of[after]) for before, after in arrows}
    forward = _without_implied({(before, after) for before, after in between if before < after})
    backward = {(max(before for before, to in between if to == after), after) for before, after in between if before > after}
    shown = {rule for arrow in arrows for rule in arrow}
    columns = {stage: _in_order([rule for rule in own if rule in shown], within) for stage, own in stages().items()}
    return columns, sorted(within | forward | backward)


def _in_order(rules: list[str], arrows: set[Arrow]) -> list[str]:
    """Rules as their files have them, but each after those that it waits for."""
    ordered: list[str] = []
    left = list(rules)

    def place(rule: str) -> None:
        if rule in left:
            left.remove(rule)
            for before in rules:
                if (before, rule) in arrows:
                    place(before)
            ordered.append(rule)

    for rule in rules:
        place(rule)
    return ordered


def _without_implied(arrows: set[Arrow]) -> set[Arrow]:
    """The arrows that no longer path implies."""
    for arrow in sorted(arrows):
        others = arrows - {arrow}
        reached = {arrow[0]}
        while new := {after for before, after in others if before in reached} - reached:
            reached |= new
        if arrow[1] in reached:
            arrows = others
    return arrows


def _route(start: tuple[int, int], end: tuple[int, int]) -> str:
    """Attributes of an arrow between two centres. One that would cross a box goes around it, as a Bezier curve."""
    x, y = start
    to_x, to_y = end
    if to_x > x:
        return "penwidth=2"
    if to_x < x:
        return f'style=dashed, pos="e,{to_x},20 {x},20 {x},42 {to_x + 20},42 {to_x + 5},24"'
    rows = abs(to_y - y) // ROW
    if rows == 1:
        return ""
    side = 1 if rows > 2 else -1
    edge = x + 52 * side
    return f'pos="e,{edge},{to_y} {edge},{y} {edge + 18 * side},{y} {edge + 18 * side},{to_y + 8} {edge + 5 * side},{to_y + 2}"'


def as_dot(columns: dict[str, list[str]], arrows: list[Arrow]) -> str:
    """The graph in the language of Graphviz, with a column for each stage. Positions are in points."""
    lines = [
        "graph [pad=0.1]",
        'node [shape=box, style="rounded,filled", penwidth=0, fontname=Helvetica, fontsize=12, fixedsize=true, width=1.45]',
        'edge [color="#555555", arrowsize=0.6]',
    ]
    places = {}
    for column, ((stage, rules), colour) in enumerate(zip(columns.items(), COLOURS, strict=True)):
        places[stage] = (COLUMN * column, 0)
        title = stage.replace(" and ", "\\nand ")
        look = f'fillcolor="{colour}", fontcolor=white, fontname="Helvetica-Bold", height=0.55'
        lines.append(f'"{stage}" [pos="{COLUMN * column},0", label="{title}", {look}]')
        for row, rule in enumerate(rules):
            places[rule] = (COLUMN * column, -38 - ROW * row)
            lines.append(f'"{rule}" [pos="{COLUMN * column},{places[rule][1]}", fillcolor="{colour}28", height=0.27]')
    lines += [f'"{before}" -> "{after}" [{_route(places[before], places[after])}]' for before, after in arrows]
    return "\n".join(["digraph rules {", *lines, "}"])


if __name__ == "__main__":
    draw = ["neato", "-n2", "-Tsvg", "-o", str(PICTURE)]
    subprocess.run(draw, input=as_dot(*grouped_graph()), text=True, check=True)
