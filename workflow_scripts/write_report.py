"""Write the report page of the audit: one HTML file with the answer, playing pairs, all prompts, all clips, and figures."""

import json
from functools import partial
from pathlib import Path

import yaml

from vidmem.analysis.dismissed import dismissed_pairs
from vidmem.analysis.summary import chance_of
from vidmem.base.logs import start_logging
from vidmem.base.store import save_text, write_atomic
from vidmem.exhibits import report_page
from vidmem.exhibits.catalogue import PAGE_FIGURES, PAGE_TABLES
from vidmem.exhibits.contact_sheet import contact_sheet
from vidmem.exhibits.findings import findings
from vidmem.exhibits.run import Run
from vidmem.features.metrics import KINDS


def beside(folder: str, name: str, content: bytes) -> str:
    """Address of a file that is written beside the page."""
    write_atomic(Path(folder, name), lambda file: file.write(content))
    return f"{Path(folder).name}/{name}"


def write_report(run: Run, page: str, folder: str, threads: int) -> None:
    """The settings of the run are its whole configuration. Without a folder, all is in the page."""
    config, address = run.settings, partial(beside, folder) if folder else report_page.data_address
    metrics, made = {kind: config[kind]["metric"] for kind in KINDS}, [f"generated-{name}" for name in run.models]
    rows = report_page.sample_rows(list(run.models), *(list(map(read, made)) for read in (run.clips, run.scores)), metrics)
    corpora = {name: about["corpus"] for name, about in run.models.items()}
    report_page.mark_dismissed(rows, corpora, dismissed_pairs(config["labels"]["file"]))
    training = run.table("clips", na_values={f"{kind}_score": "" for kind in KINDS})
    verdict = json.loads(Path(run.file("verdict.json")).read_text(encoding="utf-8"))
    known = {what: name for what, name in PAGE_TABLES.items() if run.files(f"tables/{name}.csv")}
    tables = {what: run.table(name, keep_default_na=True) for what, name in known.items()}
    pictures = {what: path for what, name in PAGE_FIGURES.items() for path in run.files(f"figures/{name}.png")}
    inversions = config["inversions"].items()
    inverted = {name: f"{about.get('label', name)} ({about['pipeline']}, {about['path']})" for name, about in inversions}
    pairs = report_page.chosen_pairs(rows, training, config["report"]["pairs"])
    sheets = {name: contact_sheet(run, name) for name in run.models}
    save_text(page, report_page.render_page({
        "verdict": verdict, "models": run.models, "rows": rows, "beside": bool(folder),
        "videos": report_page.playing_pairs(run, pairs, address, threads),
        "counts": report_page.clips_of_models(rows, verdict), "training": report_page.clip_records(training),
        "to_fix": run.table("training_to_fix").to_dict("records"), "chance": list(chance_of(list(verdict["models"].values()))),
        "findings": findings(tables, training, run.models, metrics, inverted), "corpora": config["corpora"],
        "status": run.table("corpus_status").to_dict("records"), "level": config["interval"]["level"],
        "configuration": yaml.safe_dump(dict(config), sort_keys=False, allow_unicode=True),
        "sheets": {name: sheet and address(f"sheet-{name}.jpg", sheet) for name, sheet in sheets.items()},
        "pictures": {what: address(f"{what}.png", Path(path).read_bytes()) for what, path in pictures.items()},
    }))  # fmt: skip


if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    output, params = snakemake.output, snakemake.params
    run = Run(f"results/{params.settings['run']}", snakemake.input, output, params.settings)
    write_report(run, output[0], output[1] if len(output) > 1 else "", snakemake.threads)
