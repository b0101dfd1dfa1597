"""The words of the command, and the configurations that it writes."""

import json
import sys

import pytest
import yaml

from checkpoints import save_checkpoint
from command_calls import snakemake_call
from gate_verdicts import FAILED_EXAMINATIONS, PARTIAL_SEARCHES, verdict
from hostile_names import FOLDERS
from refusals import refused
from trainer_folders import fill, view
from vidmem._cli.arguments import COMMANDS
from vidmem._cli.command import main
from vidmem._config.completion import complete_config
from vidmem.errors import VidmemError
from workflow_helpers import ROOT


@pytest.mark.parametrize(("words", "part"), [
    (["preflight", "mine.yaml"], ["--configfile", "mine.yaml", "--cores", "all", "--", "preflight"]),
    (["mine.yaml", "--cores", "8", "--resources", "gpu=4"], ["mine.yaml", "--cores", "8", "--resources", "gpu=4"]),
    (["mine.yaml", "--workflow-profile", "profiles/slurm"], ["--workflow-profile", str(ROOT / "profiles/slurm")]),
    (["gate", "a b.mp4", "mine.yaml", "--config", "device=cpu"], ["--config", "against=a b.mp4", "device=cpu", "--", "gate"]),
    (["gate", "a b.mp4", "mine.yaml", "--config=device=cpu"], ["--config", "against=a b.mp4", "device=cpu", "--", "gate"]),
    (["find", "a b.mp4", "mine.yaml"], ["mine.yaml", "--config", "clip=a b.mp4", "--cores", "all", "--", "find"]),
    (["--cores", "2", "--configfile", "mine.yaml"], ["--configfile", "mine.yaml", "--cores", "2"]),
    (["--configfile=mine.yaml", "-c2"], ["--configfile", "mine.yaml", "-c2"]),
    (["--config", "against=v.json", "mine.yaml"], ["mine.yaml", "--cores", "all", "--config", "against=v.json"]),
    (["mine.yaml", "-R", "results/a.json", "--", "results/b.json"], ["all", "-R", "results/a.json", "--", "results/b.json"]),
    (["--", "inversion", "mine.yaml"], ["--configfile", "mine.yaml", "--cores", "all", "--", "inversion"]),
    (["--report", "mine.yaml"], ["--configfile", "mine.yaml", "--cores", "all", "--report"]),
    (["--config", "seed=1", "lr=1.yaml"], ["--configfile", "lr=1.yaml", "--cores", "all", "--config", "seed=1"]),
    (["results/x/mine.json"], ["--configfile", "results/x/mine.json", "--cores", "all"]),
    (["find", "a b.mp4", "mine.yaml", "-C", "seed=1", "-C", "seed=2"], ["-C", "clip=a b.mp4", "seed=2", "--", "find"]),
    (["mine.yaml", "results/x/verdict.json"], ["mine.yaml", "--cores", "all", "results/x/verdict.json"]),
    (["configs/motion-study.yaml"], [str(ROOT / "configs/motion-study.yaml"), "--cores", "all"]),
    (["find", "--cores", "4", "a b.mp4", "mine.yaml"], ["--config", "clip=a b.mp4", "--cores", "4", "--", "find"]),
    (["find", "mine.yaml", "-nc", "4", "a b.mp4"], ["clip=a b.mp4", "--cores", "all", "-nc", "4", "--", "find"]),
    (["mine.yaml", "--res", "gpu=1", "gate", "a b.mp4"], ["against=a b.mp4", "--cores", "all", "--res", "gpu=1", "--", "gate"]),
    (["find", "mine.yaml", "-c1", "--until", "find", "a b.mp4"], ["clip=a b.mp4", "-c1", "--until", "find", "--", "find"]),
    (["mine.yaml", "-c1", "gate", "--config", "against=v.json"], ["-c1", "gate", "--config", "against=v.json"]),
    (["mine.yaml", "-c1", "--forcerun", "content"], ["mine.yaml", "-c1", "--forcerun", "content"]),
    (["mine.yaml", "-c1", "gate", "tables", "-C", "against=v.json"], ["-c1", "gate", "tables", "-C", "against=v.json"]),
    (["find", "results/x/mine.json", "-c1", "--", "a b.mp4"], ["--config", "clip=a b.mp4", "-c1", "--", "find"]),
    (["mine.yaml", "-c1", "content", "tables"], ["mine.yaml", "-c1", "content", "tables"]),
    (["mine.yaml", "--motion-threshold", ".6", "-C", "seed=1"], ["-C", "motion={threshold: 0.6}", "seed=1"]),
])  # fmt: skip
def test_a_command_is_a_call_of_snakemake(tmp_path, monkeypatch, words, part):
    monkeypatch.chdir(tmp_path)
    fill(tmp_path, dict.fromkeys(("mine.yaml", "a b.mp4", "lr=1.yaml", "results/x/mine.json", "results/x/verdict.json"), b"{}"))
    assert snakemake_call(words)[-len(part) :] == part


@pytest.mark.parametrize("words", [["adit"], ["find"], ["find", "gone.mp4"], ["audit", "gone.yaml"], ["gate", "--cores"],
                                   ["--content-threshold", "high"], ["audit", "--training", "."], ["--steps", "3"],
                                   ["audit", "--training", "gone", "--generated", "gone"], ["--heldout", "."]])  # fmt: skip
def test_what_no_command_means_is_told(tmp_path, monkeypatch, words):
    monkeypatch.chdir(tmp_path)
    with pytest.raises(VidmemError):
        snakemake_call(words)


def test_folders_of_another_audit_need_another_name(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    for name in ("clips", "1/samples", "2/samples"):
        (tmp_path / name).mkdir(parents=True)
    first = ["audit", "--training", "clips", "--generated", "1/samples"]
    assert snakemake_call(first)[3] == "results/samples/audit.yaml"
    (tmp_path / "results/samples/work/data/corpus-training/0").mkdir(parents=True)
    assert snakemake_call([*first, "--held-out", "clips"])[3] == "results/samples/audit.yaml"
    with pytest.raises(VidmemError, match="--name NAME"):
        snakemake_call(["audit", "--training", "clips", "--generated", "2/samples"])
    both = snakemake_call([*first, "--generated", "2/samples"])[3]
    assert list(yaml.safe_load((tmp_path / both).read_text())["models"]) == ["1-samples", "2-samples"]


@pytest.mark.parametrize("name", FOLDERS)
def test_a_folder_of_samples_may_have_any_name(tmp_path, monkeypatch, schema, name):
    monkeypatch.chdir(fill(tmp_path, {"clips/a.png": view(0), f"{name}/b.png": view(1)}))
    file = tmp_path / snakemake_call(["audit", "--training", "clips", f"--generated={name}"])[3]
    (model,) = complete_config(yaml.safe_load(file.read_text()), schema)["models"].values()
    assert (file.parent / model["path"]).resolve() == tmp_path / name
    assert model["label"] == name or not name.isprintable() or len(name) > 80


def test_no_folder_of_samples_is_lost_for_the_name_of_another(tmp_path, monkeypatch):
    monkeypatch.chdir(fill(tmp_path, {"clips/a.png": view(0), "a/x/out/b.png": view(1), "b/x/out/b.png": view(2)}))
    file = snakemake_call(["audit", "--training", "clips", "--generated", "a/x/out", "--generated", "b/x/out"])[3]
    assert list(yaml.safe_load((tmp_path / file).read_text())["models"]) == ["a-x-out", "b-x-out"]


@pytest.mark.parametrize(("size", "coverage"), [((64, 96), None), ((96, 64), "whole")])
def test_images_of_several_shapes_are_searched_whole(tmp_path, monkeypatch, capsys, size, coverage):
    monkeypatch.chdir(fill(tmp_path, {"clips/a.png": view(0, 96, 144), "made/b.png": view(1, *size)}))
    words = ["audit", "--training", "clips", "--generated", "made"]
    assert yaml.safe_load((tmp_path / snakemake_call(words)[3]).read_text()).get("coverage") == coverage
    fill(tmp_path, {"made/c.png": view(2, 64, 64)})
    assert yaml.safe_load((tmp_path / snakemake_call(words)[3]).read_text()).get("coverage") == coverage
    assert ("coverage=whole" in capsys.readouterr().err) == (coverage is None)


def test_an_audit_of_folders_stores_its_thresholds(tmp_path, monkeypatch):
    monkeypatch.chdir(fill(tmp_path, {"clips/a.png": view(0), "samples/b.png": view(1)}))
    file = snakemake_call(["audit", "--training", "clips", "--generated", "samples", "--content-threshold", "0.7"])[3]
    stored = yaml.safe_load((tmp_path / file).read_text())
    assert (stored["content"]["threshold"], stored["motion"]["threshold"]) == (0.7, "calibrated")


def audit_with(content, **keys):
    """A made-up verdict on two models. Only the second has these keys."""
    made = verdict([])
    made["models"]["m"]["content"] |= {"verified": {"n": 0}, "answer": "no evidence", "rule": "nothing_found"}
    made["models"]["other"] = made["models"]["m"] | keys | {"content": made["models"]["m"]["content"] | content}
    return json.dumps(made).encode()


@pytest.mark.parametrize(("words", "status"), [(["-d", "sub"], 3), (["--directory=sub"], 3), ([], 2), (["-np"], 0)])
def test_the_status_is_that_of_the_run_s_own_verdict(tmp_path, monkeypatch, words, status):
    monkeypatch.chdir(fill(tmp_path, {"a.yaml": b"run: x", "sub/results/x/verdict.json": audit_with({"verified": {"n": 1}})}))
    monkeypatch.setattr("vidmem._cli.command.run_snakemake", lambda *_, **__: 0)
    assert ended(monkeypatch, "a.yaml", "--fail-on-copies", *words) == status


@pytest.fixture
def status_of(tmp_path, monkeypatch):
    """Gives the exit status of an audit that has ended in a verdict."""

    def status(stored, option):
        monkeypatch.chdir(fill(tmp_path, {"a.yaml": b"run: x", "results/x/verdict.json": stored}))
        monkeypatch.setattr("vidmem._cli.command.run_snakemake", lambda *_, **__: 0)
        return ended(monkeypatch, "a.yaml", option)

    return status


@pytest.mark.parametrize(
    ("option", "answer"),
    [("--fail-on-copies", "inconclusive"), ("--fail-on-memorized", "inconclusive"), ("--fail-on-inconclusive", "replays")],
)
@pytest.mark.parametrize("gap", [*FAILED_EXAMINATIONS, *PARTIAL_SEARCHES])
def test_what_was_not_examined_fails_whichever_rule_gave_the_answer(status_of, capsys, option, answer, gap):
    content, keys, words = (FAILED_EXAMINATIONS | PARTIAL_SEARCHES)[gap]
    assert status_of(audit_with({"answer": answer, "rule": "above_real_items"} | content, **keys), option) == 3
    said = capsys.readouterr().err
    assert ("other was not fully examined" in said, words in said) == (True, True)


@pytest.mark.parametrize("rule", ["above_real_items", "held_out_copies", "broken_samples", "no_threshold", "rests_on_guess"])
@pytest.mark.parametrize("n_copies", [0, 1])
def test_other_inconclusive_answers_fail_only_the_option_that_asks(status_of, rule, n_copies):
    stored = audit_with({"answer": "inconclusive", "rule": rule, "verified": {"n": n_copies}})
    statuses = [status_of(stored, f"--fail-on-{what}") for what in ("copies", "memorized", "inconclusive")]
    assert statuses == [3 * n_copies, 0, 3]


def test_a_verified_copy_fails_although_its_name_has_left_it_out(status_of, capsys):
    stored = audit_with({"answer": "inconclusive", "rule": "rests_on_guess", "verified": {"n": 0, "n_set_aside": 2}})
    assert [status_of(stored, f"--fail-on-{what}") for what in ("copies", "memorized")] == [3, 0]
    assert "--include" in capsys.readouterr().err


@pytest.mark.parametrize("option", ["--fail-on-copies", "--fail-on-leaks"])
@pytest.mark.parametrize(
    ("items", "pairs", "expected"),
    [
        ([{"set": "training", "status": "undecodable", "unread": False}] * 2, [], 0),
        ([{"set": "training", "status": "undecodable", "unread": False}] * 3, [], 3),
        ([{"set": "against", "status": "missing", "unread": False}] * 2, [], 3),
        ([{"set": "against", "status": "recovered", "unread": False}] * 2, [], 0),
        ([{"set": "training", "status": "ok", "unread": True}], [], 3),
        ([], [{"file": "a.mp4"}], 3),
    ],
)
def test_a_search_for_duplicates_fails_on_unexamined_footage(tmp_path, monkeypatch, option, items, pairs, expected):
    answer = {"n_items": 4, "n_against": 2, "n_duplicates": 0, "n_leaks": 0, "leaks": [], "conflicts": []}
    answer |= {"not_compared": items, "pairs_not_compared": pairs}
    monkeypatch.chdir(fill(tmp_path, {"a.yaml": b"run: x", "results/x/duplicates.json": json.dumps(answer).encode()}))
    monkeypatch.setattr("vidmem._cli.command.run_snakemake", lambda *_, **__: 0)
    assert ended(monkeypatch, "duplicates", "a.yaml", option) == expected


def test_a_question_is_asked_to_the_only_audit(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "a.mp4").write_bytes(b"x")
    with pytest.raises(VidmemError, match="none that is finished"):
        snakemake_call(["find", "a.mp4"])
    for name in ("one", "two"):
        (tmp_path / "results" / name).mkdir(parents=True)
        for file in ("audit.yaml", "verdict.json"):
            (tmp_path / "results" / name / file).write_text("{}")
        if name == "one":
            assert "results/one/audit.yaml" in snakemake_call(["find", "a.mp4"])
    with pytest.raises(VidmemError, match="results/one/audit.yaml, results/two/audit.yaml"):
        snakemake_call(["find", "a.mp4"])


@pytest.mark.parametrize("command", ["part", "preflight", "estimate", "fetch"])
def test_a_question_before_the_audit_does_not_start_it(command):
    assert snakemake_call([command])[-2:] == ["--", command]


def ended(monkeypatch, *words):
    monkeypatch.setattr(sys, "argv", ["vidmem", *words])
    return main()


@pytest.mark.parametrize("command", COMMANDS)
def test_every_command_has_its_help(monkeypatch, capsys, command):
    for words in ([command, "--help"], ["help", command], [command, "help"]):
        assert ended(monkeypatch, *words) == 0
        assert capsys.readouterr().out.startswith(f"usage: vidmem {command} ")


@pytest.mark.parametrize("file", ["audit.yaml", "configs/mine.yaml"])
def test_a_new_configuration_has_its_paths_in_the_working_folder(tmp_path, monkeypatch, schema, file):
    monkeypatch.chdir(tmp_path)
    assert ended(monkeypatch, "init", file) == 0
    config = complete_config(yaml.safe_load((tmp_path / file).read_text()), schema)
    paths = [config["corpora"]["mine"]["sources"][0]["path"], config["models"]["my-model"]["path"]]
    assert [((tmp_path / file).parent / path).resolve() for path in paths] == [
        tmp_path / "data/clips",
        tmp_path / "data/my-model",
    ]
    assert (tmp_path / file).with_name(config["detection"]["negatives"]["file"]).is_file()


def model_of(schema, *words):
    file = snakemake_call(["audit", "--training", "clips", *words])[3]
    with open(file) as text:
        (model,) = complete_config(yaml.safe_load(text), schema)["models"].values()
    return model


@pytest.mark.parametrize(
    ("pipeline", "expected"),
    [
        ("WanPipeline", {"size": [480, 832], "frames": 81, "fps": 16, "steps": 50, "guidance": 5}),
        ("StableDiffusionPipeline", {"frames": 1, "samples": 2, "unconditional": 0}),
        ("DDPMPipeline", {"frames": 1, "unconditional": 100}),
        ("StableVideoDiffusionPipeline", {"first_frame": "target", "size": [576, 1024], "fps": 7}),
    ],
)
def test_a_model_says_its_class_and_its_sizes(tmp_path, monkeypatch, schema, pipeline, expected):
    monkeypatch.chdir(fill(tmp_path, {"clips/a.png": view(0), "clips/a.txt": "a cat"}))
    save_checkpoint(pipeline, tmp_path / "net")
    model = model_of(schema, "--model", "net", *["--frames", "14"] * ("first_frame" in expected))
    assert {key: model[key] for key in ("pipeline", "path", *expected)} == {
        "pipeline": pipeline,
        "path": "../../net",
        **expected,
    }


def test_options_of_a_model_and_what_is_missing(tmp_path, monkeypatch, schema):
    monkeypatch.chdir(fill(tmp_path, {"clips/a.png": view(0), "prompts.txt": "a cat", "style.safetensors": b""}))
    given = ["--model", str(ROOT / "reference_models/text-to-video")]
    refused(lambda: model_of(schema, *given), "captions", "--prompts")
    refused(lambda: model_of(schema, "--model", "clips"), "model_index.json", "--adapter")
    model = model_of(schema, *given, "--prompts", "prompts.txt", "--adapter", "style.safetensors", "--steps", "3")
    assert (model["size"], model["steps"], model["adapters"][0]["path"]) == ([32, 32], 3, "../../style.safetensors")
    assert model_of(schema, *given, "--prompts", "prompts.txt", "--sampler", "DDIMScheduler")["scheduler"] == "DDIMScheduler"
    fill(tmp_path, {"later/style.safetensors": b""})
    for run in (tmp_path / "results").iterdir():
        (run / "work/data/corpus-training/0").mkdir(parents=True)
    refused(lambda: model_of(schema, *given, "--prompts", "prompts.txt", "--adapter", "later/style.safetensors"), "--name NAME")
