"""Rehearse configs/paper-video.yaml on a synthetic WebVid, and project each rule to the real one.

    python benchmarks/rehearse.py FOLDER [--runs NAME ...] [--again RULE ...]

The command goes on where it stopped, and ends with status 1 if a limit is exceeded. rehearsal/README.md has the method.
"""

from __future__ import annotations

import argparse
import json
import shutil
import sys
from collections.abc import Sequence
from dataclasses import asdict, replace
from pathlib import Path

import pandas as pd

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "workflow_scripts"))

from shared_network import use_sscd

from rehearsal import login, planted, report, threads
from rehearsal.launch import snakemake
from rehearsal.projection import fit_models, load_measurements, scan_rates
from rehearsal.runs import DESIGN, LISTED_MODEL, RESULTS, Design, Run, prepare
from vidmem._base.store import save_csv, save_json


def rehearse(run: Run, home: Path, again: Sequence[str] = ()) -> None:
    """Run the jobs of a run that are due. In a finished run, repeat those of the rules `again`, and no others."""
    folder = prepare(run, home)
    finished = folder / "finished"
    listed = [str(RESULTS / f"work/prompts/{LISTED_MODEL}.parquet"), "--configfile", "listed.yaml"]
    if not finished.exists():
        snakemake(folder, "--keep-going")
        snakemake(folder, *listed, "--allowed-rules", "list_prompts")
        finished.touch()
    elif again:
        jobs = [json.loads(path.read_text()) for rule in again for path in folder.glob(f"measured/{rule}.*json")]
        if unknown := set(again) - {job["rule"] for job in jobs}:
            raise ValueError(f"Expected rules that were measured in {folder}, got {sorted(unknown)}.")
        outputs = [job["output"] for job in jobs if LISTED_MODEL not in job["wildcards"].values()]
        snakemake(folder, *outputs, "--force", "--allowed-rules", *again)
        if "list_prompts" in again:
            snakemake(folder, *listed, "--force", "--allowed-rules", "list_prompts")


def estimate(run: Run, home: Path) -> Path:
    """The file of `vidmem estimate` for a run. It is made in a folder without results, so it cannot learn from their times."""
    folder = home / "estimate"
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir()
    login.measure_command(folder, "estimate", home / run.name / "config.yaml")
    return folder / RESULTS / "estimate.json"


def summarize(design: Design, home: Path) -> bool:
    """Print and save the results of the finished runs. Return whether all limits hold."""
    measured = load_measurements(home, design)
    models = fit_models(measured, design)
    thread_mb = threads.thread_mb(home / design.features.name)
    projection = report.project_plan(login.plan_of_paper(home / "plan"), models, design, thread_mb)
    predictions = report.compare_predictions(measured, models, design.check, estimate(design.check, home))
    commands = login.measure_commands(home / "login", home / design.more_rows.name)
    copies = planted.found_copies(home / design.features.name)
    clusters = planted.found_clusters(home / design.features.name)
    checks = [*report.check_projection(projection), *report.check_measurements(copies, clusters, commands, predictions)]
    limits = pd.DataFrame(checks).assign(holds=[check.holds for check in checks])

    save_csv(home / "measurements.csv", measured.drop(columns=["functions", "scans", "wildcards"]))
    for name, table in (("projection", projection), ("predictions", predictions), ("limits", limits)):
        save_csv(home / f"{name}.csv", table)
        print(f"\n{home / name}.csv\n{table.to_string(index=False, na_rep='', float_format=_rounded)}")
    rates = {kind: {"read_s": read, "compare_s": compare} for kind, (read, compare) in scan_rates(measured, design).items()}
    summary = {"runs": [*map(asdict, design)], "scans": rates, "thread_mb": thread_mb}
    save_json(home / "summary.json", summary | {"limits": limits.to_dict("records")})
    return all(check.holds for check in checks)


def _rounded(value: float) -> str:
    return f"{value:,.0f}" if value >= 10 else f"{value:.2f}"


def main() -> int:
    """The command."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("folder", type=Path, help="for the data and the results")
    parser.add_argument("--runs", nargs="+", choices=Design._fields, help="only these runs, and no report")
    parser.add_argument("--again", nargs="+", default=[], metavar="RULE", help="measure these rules again")
    parser.add_argument("--check", type=int, metavar="CLIPS", help="another size of the run that tests the estimate")
    options = parser.parse_args()
    design = DESIGN
    if options.check:
        design = design._replace(check=replace(design.check, name=f"check-{options.check}", clips=options.check))
    home = options.folder.resolve()
    use_sscd(home)
    for name in options.runs or Design._fields:
        run = getattr(design, name)
        print(f"{name}: {run.clips:,} videos; see {home / run.name}/snakemake.log", flush=True)
        rehearse(run, home, options.again)
    return 0 if options.runs or summarize(design, home) else 1


if __name__ == "__main__":
    sys.exit(main())
