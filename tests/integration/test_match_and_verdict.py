"""The records of a match and of a verdict are the one source of the table, the schema and the reference pages."""

import json
import math
import re
import shutil
import tarfile

import pytest
from jsonschema import Draft202012Validator

from docs.generate.records import verdict_schema
from vidmem._api.results import match_records, read_matches
from vidmem._base.store import save_csv
from vidmem._records import values
from vidmem._records.match import Match
from vidmem._report.answer_words import ALL_KINDS, headline, whole_answer
from vidmem._report.empty_audit import nothing_compared
from vidmem._report.match_rows import COLUMNS, table_of
from vidmem._report.notes import notes_on
from vidmem._report.outcome import n_copies, outcome_of
from vidmem._report.summary import summary_lines, summary_of_audit
from vidmem._tools.gate.limits import why_no_reference
from vidmem._tools.gate.record import gate_record, gate_table
from vidmem._upgrade.verdicts import upgraded_verdict

COPY = Match(
    model="mine", kind="content", sample="s-1", source="t-2", sample_file="a.mp4", source_file="b.mp4", score=0.912345678,
    flagged=True, memorized=True, verified=True, sample_s=1.5, source_s=math.nan, duration_s=2.0, speed=-1.0, versions=3,
)  # fmt: skip


def test_the_table_keeps_its_released_columns_in_their_order():
    released = (
        "model kind generated_file generated_s training_file training_s duration_s score flagged threshold speed view "
        "generated_id training_id reason verified grade finding tested memorized training_source versions more_versions"
    ).split()
    assert COLUMNS[: len(released)] == released


def test_a_verdict_spells_a_match_as_it_was_released():
    assert COPY.to_verdict() == {
        "generated": "s-1", "training": "t-2", "generated_file": "a.mp4", "training_file": "b.mp4", "score": 0.912346,
        "flagged": True, "memorized": True, "verified": True, "generated_s": 1.5, "training_s": None,
        "duration_s": 2.0, "speed": -1.0, "versions": 3, "generated_frame": -1, "training_frame": -1, "prompt": "",
        "caption": "", "copies": 0, "preset": "", "search": "", "view": "",
    }  # fmt: skip
    assert {"versions", "verified", "generated_file"}.isdisjoint(Match(score=0.1, versions=1).to_verdict())


def test_a_row_of_the_table_gives_its_match_back():
    (row,) = table_of([COPY]).to_dict("records")
    match = Match.from_row(row)
    assert match.to_verdict() == COPY.to_verdict()
    assert (match.model, match.kind) == ("mine", "content")


def test_a_prompt_stays_text_and_a_seed_keeps_its_digits_beside_a_sample_without_one(tmp_path):
    seed = 2**63 - 25
    save_csv(tmp_path / "matches.csv", table_of([Match(prompt="=1+1", seed=seed), Match(prompt="007"), Match()]))
    assert f",'=1+1,{seed}\n" in (tmp_path / "matches.csv").read_text()
    records = match_records(read_matches(tmp_path / "matches.csv"))
    assert [(one["prompt"], one["seed"]) for one in records] == [("=1+1", str(seed)), ("007", None), ("", None)]


def test_a_sample_without_a_match_is_named_by_its_id_and_has_no_numbers():
    (row,) = table_of([Match(sample="s-1")]).to_dict("records")
    assert (row["generated_file"], row["training_file"], row["verified"]) == ("s-1", "", False)
    assert all(math.isnan(row[column]) for column in ("score", "generated_s", "speed", "versions"))


@pytest.fixture(scope="module")
def stored_verdicts(root):
    """The verdicts of the audits in the museum that state the rule of each answer."""
    verdicts = []
    for path in sorted((root / "tests/museum").glob("*/*.tar.xz")):
        with tarfile.open(path) as archive:
            verdicts += [json.load(archive.extractfile(file)) for file in archive if file.name.endswith("/verdict.json")]
    verdicts = [
        upgraded_verdict(verdict)
        for verdict in verdicts
        if all("rule" in model["content"] for model in verdict["models"].values())
    ]
    assert len(verdicts) > 5
    return verdicts


def test_annotated_values_can_be_hashed_as_early_versions_of_python_3_11_need():
    assert len({values.Count, values.Positive, values.Share, values.Seconds, values.Sentence, values.Sha256}) == 6


def with_whole_matches(part):
    """A part of a verdict whose matches have all the keys that the schema requires of a new one."""
    if "worst" not in part:
        return part
    return part | {"worst": [{**Match.from_verdict(stored).to_verdict(), **stored} for stored in part["worst"]]}


def test_the_stored_verdicts_of_releases_fit_the_schema_and_keep_their_matches(stored_verdicts):
    validator = Draft202012Validator(verdict_schema())
    for verdict in stored_verdicts:
        validator.validate(json.loads(json.dumps(verdict), object_hook=with_whole_matches))
        for stored in (match for model in verdict["models"].values() for match in model["content"]["worst"]):
            assert stored.items() <= Match.from_verdict(stored).to_verdict().items()


def test_copies_get_no_heading_below_an_answer_that_ends_with_them(stored_verdicts):
    endings = set()
    for model in (model for verdict in stored_verdicts for model in verdict["models"].values() if n_copies(model)):
        if "expected_by_chance" not in model["content"]["memorized"].get("test", ["expected_by_chance"]):
            continue  # its release ended the sentence otherwise
        for verbose, answer in ((False, headline(model, ["content"])[0]), (True, whole_answer(model, "content"))):
            ends_with_copies = answer.endswith(("verified copy.", "verified copies."))
            assert ("Copies:" not in summary_of_audit([model], ["content"], verbose)) == ends_with_copies, answer
            endings.add((verbose, ends_with_copies))
    assert endings >= {(False, True), (True, True), (True, False)}


def with_mark(value, key=""):
    """A verdict with an X before each of its sentences."""
    if isinstance(value, dict):
        return {name: with_mark(inner, name) for name, inner in value.items()}
    if isinstance(value, list):
        return [with_mark(inner, key) for inner in value]
    return f"X{value}" if isinstance(value, str) and key in ("reason", "text", "remedy", "doubt", "cause", "notes") else value


def what_follows_from(verdict):
    """The answers, the kinds of the notes, the pairs and headings of the summary, and the gate against the verdict itself."""
    models = list(verdict["models"].values())
    before = None if any(why_no_reference(verdict, model) for model in models) else verdict  # the gate refuses such a one
    gate = gate_table(gate_record(verdict, before, {"limits": {"memorized_rate": 0.01}, "common": 0.9, "margin": 0.0}, 0.95))
    return (
        outcome_of(verdict["models"]),
        nothing_compared(verdict),
        [(note.kind, note.priority, note.numbers) for model in models for note in notes_on(model)],
        [len(headline(model, ALL_KINDS)) for model in models],
        [line for line in summary_lines(models, 0.95) if re.fullmatch(r"[A-Z][\w ,]+:|  \d\.\d\d  .*", line)],
        gate.drop(columns="note").to_csv(),
    )


def test_no_decision_reads_a_sentence_of_the_verdict(stored_verdicts):
    for verdict in stored_verdicts:
        marked = with_mark(verdict)
        assert all(model["content"]["reason"].startswith("X") for model in marked["models"].values())
        assert what_follows_from(marked) == what_follows_from(verdict)


@pytest.mark.parametrize(
    ("reading", "is_refused"),
    [
        ('model["content"]["verified"]["n"], model.get("doubt"), "coverage" in model', False),
        ('model["content"]["verifed"]', True),
        ('model.get("dobt")', True),
        ('"coverge" in model', True),
    ],
)
def test_a_misspelt_key_of_the_verdict_fails_mypy(root, tmp_path_factory, monkeypatch, reading, is_refused):
    api = pytest.importorskip("mypy.api")
    folder = tmp_path_factory.getbasetemp() / "mypy"
    folder.mkdir(exist_ok=True)
    if not (folder / "records").exists():  # by themselves, so that mypy does not follow the whole library
        shutil.copytree(root / "workflow_scripts/vidmem/_records", folder / "records")
    (folder / "mypy.ini").write_text(f"[mypy]\nplugins = {root / '.ci/mypy_plugin.py'}\n")
    program = f"from records.verdict import ModelVerdict\ndef read(model: ModelVerdict) -> object:\n    return {reading}\n"
    monkeypatch.chdir(folder)
    report, _, status = api.run(["-c", program])
    assert (status, "has no key" in report) == (int(is_refused), is_refused), report
