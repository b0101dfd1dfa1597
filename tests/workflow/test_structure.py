"""The workflow is as its manual says: its files, its graph, its targets, the order of its jobs, and the way to add a rule."""

import html
import re
import runpy
import shutil
import subprocess
import sys

import pandas as pd
import pytest

from vidmem._report.exhibits.catalogue import FIGURES, TABLES
from vidmem._workflow.run.configuration import WHAT_TO_COPY
from workflow_helpers import ROOT, SMOKE

DRY = ("-n", "--cores", "1", "--quiet", "host")
DEPLOYED = f"""configfile: "config/config.yaml"
module vidmem:
    snakefile: {str(ROOT / "Snakefile")!r}
    config: config
use rule * from vidmem
"""
UNDEFINED_NAMES = """include: "Snakefile"
import builtins, dis, types
def loaded(code):
    yield from (step.argval for step in dis.get_instructions(code) if step.opname == "LOAD_GLOBAL")
    for inner in code.co_consts:
        if isinstance(inner, types.CodeType):
            yield from loaded(inner)
functions = [getattr(one, "__wrapped__", one) for one in list(globals().values()) if callable(one)]
ours = [one.__code__ for one in functions if "/inputs/" in getattr(getattr(one, "__code__", None), "co_filename", "")]
print(len(ours), "functions lack", {name for code in ours for name in loaded(code)} - {*globals(), *vars(builtins)})
"""


def planned_jobs(text):
    """Each job of a dry run as its rule and its fields."""
    jobs = re.findall(r"^(?:local)?rule (\w+):\n((?:    .*\n)+)", text, re.M)
    return [(rule, dict(re.findall(r"^    (\w+): (.*)$", fields, re.M))) for rule, fields in jobs]


def jobs_behind(target, jobs):
    """The planned job that makes a file, and all that it waits for."""
    makers = {path: job for job in jobs for path in job[1].get("output", "").split(", ") if path}
    found, wanted = [], [makers[target]]
    while wanted:
        if (job := wanted.pop()) not in found:
            found.append(job)
            wanted += [makers[path] for path in job[1].get("input", "").split(", ") if path in makers]
    return found


def test_a_file_of_rules_has_rules_and_no_function():
    texts = {path.name: path.read_text() for path in (ROOT / "rules").glob("*.smk")}
    assert [name for name, text in texts.items() if not re.search(r"^rule ", text, re.M)] == ["library.smk"]
    assert [name for name, text in texts.items() if re.search(r"^\s*def ", text, re.M)] == []


def test_input_functions_use_only_defined_names(project, run):
    """No linter reads them, and some are called by few configurations."""
    folder = project()
    (folder / "outer.smk").write_text(UNDEFINED_NAMES)
    text = run(folder, "--snakefile", "outer.smk", "--list-rules", *SMOKE).text
    assert re.search(r"\d\d functions lack (.*)", text)[1] == "set()"


def test_the_picture_shows_the_rule_graph_of_today():
    drawing = runpy.run_path(str(ROOT / "docs/pictures/rule_graph.py"))
    columns, arrows = drawing["grouped_graph"]()
    titles = set(re.findall(r"<title>(.*)</title>", html.unescape(drawing["PICTURE"].read_text())))
    expected = {"rules", *columns, *(rule for rules in columns.values() for rule in rules), *map("->".join, arrows)}
    assert titles == expected, "python docs/pictures/rule_graph.py draws it again"


def test_tables_and_figures_are_all_that_the_whole_audit_has(project, run):
    jobs = dict(planned_jobs(run(project(), *DRY, "--", "all", "tables", "figures").text))
    for target in ("tables", "figures"):
        asked = {path for path in jobs[target]["input"].split(", ") if not re.search(r"/tables/\w+\.(md|tex)$", path)}
        assert asked == {path for path in jobs["all"]["input"].split(", ") if f"/{target}/" in path or "/paper/" in path}
        assert {"results/default/paper/table2.csv", "results/default/paper/paper.tex"} <= asked
        assert any("invmm" in path for path in asked)


def test_an_audit_without_samples_has_only_the_exhibits_of_invmm(project, run):
    folder = project()
    text = (folder / "config.yaml").read_text()
    (folder / "config.yaml").write_text(re.sub(r"^(models|mitigations):.*\n(?:[ #].*\n)+", "", text, flags=re.M))
    jobs = dict(planned_jobs(run(folder, *DRY, "--", "tables", "figures").text))
    names = re.findall(r"(\w+)\.(?:csv|png)", jobs["tables"]["input"] + jobs["figures"]["input"])
    assert "invmm_detection" in names  # of the paper
    assert {(TABLES | FIGURES)[name].subject for name in {*names} - {"invmm_detection"}} == {"inversion"}


def test_paper_tex_names_only_the_papers_of_todays_configuration(project, run):
    folder, name = project(), "results/default/paper/paper.tex"
    run(folder, "--cores", "1", "--", name)
    assert "{invmm_detection}" in (folder / name).read_text()
    text = (folder / "config.yaml").read_text()
    (folder / "config.yaml").write_text(re.sub(r"^inversions:.*\n(?:[ #].*\n)+", "", text, flags=re.M))
    run(folder, "--cores", "1", "--", name)
    assert "{invmm_detection}" not in (folder / name).read_text()
    assert "{table2}" in (folder / name).read_text()


def test_the_jobs_behind_an_answer_come_before_all_others(project, run):
    jobs = planned_jobs(run(project(), *DRY, "--config", "coverage=whole", "--", "all").text)

    def priorities(target=None):
        planned = jobs_behind(target, jobs) if target else jobs
        working = [(rule, fields) for rule, fields in planned if not rule.startswith(("fetch_", "list_shards"))]
        return {(rule, fields.get("wildcards")): int(fields.get("priority", 0)) for rule, fields in working}

    everything = priorities()
    for answer in ("content.txt", "verdict.json"):
        behind = priorities(f"results/default/{answer}")
        least = min(behind.values())
        assert {job for job, priority in everything.items() if priority >= least} - set(behind) <= {("write_content", None)}
    assert min(priorities("results/default/report.html").values()) > 0


def test_the_stage_of_the_manual_reaches_the_workflow_and_scan(finished, run):
    manual = (ROOT / "docs/reference/workflow.md").read_text()
    path, stage, rule, script, line = re.findall(r"^```\w+\n(.*?)```", manual, re.M | re.S)
    library = finished / "workflow_scripts/vidmem"
    for file, added in (
        (library / "_run/paths.py", path),
        (finished / "rules/score.smk", rule),
        (library / "_audit/steps.py", line),
    ):
        file.write_text(file.read_text() + ("" if added is line else "\n\n") + added)
    with (library / "_audit/steps.py").open("a") as steps:
        steps.write("from .stages.flagged import count_flagged\n")
    (library / "_audit/stages/flagged.py").write_text(stage)
    (finished / "workflow_scripts/scores/count_flagged.py").write_text(script)

    scores = min(finished.glob("results/smoke/work/scores/generated-*.parquet"))
    flagged = f"results/smoke/work/flagged/{scores.stem}.csv"
    run(finished, "--cores", "1", *SMOKE, "--allowed-rules", "count_flagged", "--", flagged)
    assert pd.read_csv(finished / flagged)["flagged"].sum() == pd.read_parquet(scores)["verdict"].sum()

    program = """import vidmem; from skimage import data
result = vidmem.scan([data.chelsea(), data.coffee()], [data.chelsea()], descriptor="sscd-128", progress=False)
print((result.path / "work/flagged/generated-generated.csv").read_text())"""
    ended = subprocess.run([sys.executable, "-c", program], cwd=library.parent, capture_output=True, text=True)
    assert "gsscd,1" in ended.stdout, ended.stderr


@pytest.fixture
def deployed(tmp_path):
    """What snakedeploy leaves."""
    shutil.copytree(ROOT / "profiles", tmp_path / "profiles")
    for name, text in (("workflow/Snakefile", DEPLOYED), ("config/config.yaml", "")):
        (tmp_path / name).parent.mkdir()
        (tmp_path / name).write_text(text)
    return tmp_path


@pytest.mark.parametrize(("content", "profile"), [("", "default"), ("", "slurm"), ("{}", "default")])
def test_an_empty_configuration_says_what_to_copy(deployed, run, content, profile):
    (deployed / "config/config.yaml").write_text(content)
    ended = run(deployed, *DRY, "--workflow-profile", f"profiles/{profile}", check=False)
    assert ended.returncode == 1
    assert f"Where: config/config.yaml\nHint: {WHAT_TO_COPY}" in ended.text
    assert ".py" not in ended.text


def test_the_copied_configuration_can_be_planned(deployed, run, monkeypatch):
    monkeypatch.setenv("PYTHONPATH", str(ROOT / "workflow_scripts"))
    subprocess.run([sys.executable, "-m", "vidmem", "init", "config/config.yaml"], cwd=deployed, check=True)
    assert "config/negative_prompts.yaml" in dict(planned_jobs(run(deployed, *DRY).text))["list_negatives"]["input"]
