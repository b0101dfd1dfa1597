"""The command `vidmem`.

Most commands stand for a call of Snakemake, which --verbose prints. Those of WITHOUT_SNAKEMAKE, and `audit --follow`, run in
this process.
"""

from __future__ import annotations

import gc
import io
import json
import os
import re
import shutil
import sys
import tempfile
from argparse import Namespace
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from functools import partial
from itertools import pairwise, takewhile
from pathlib import Path
from typing import Any

from platformdirs import user_cache_dir

from .._base.code_location import workflow_folder
from .._base.json_objects import section
from .._base.levels import SIDE_AXES, SIDE_OPTIONS, option_text
from .._base.machine.faults import MachineError
from .._base.machine.system import WINDOWS, as_typed, relative
from .._config.executor import gpu_limit, submits_jobs, trigger_options
from .._config.first_look import BRIEF, TOLD_LOADING, VERBOSE, is_of_folders
from .._config.strict_yaml import read_strictly
from .._inputs.datasets.items.guesses import save_guesses
from .._inputs.setup.folder_options import OF_MODEL, READING
from .._records.verdict import ModelVerdict, Verdict
from .._run import paths
from .._run.door import RunFolder
from .._run.outdated_verdict import OUTDATED
from .._tools.follow.stopping import Stop
from .._upgrade.caches import remove_old_frames
from .._upgrade.verdicts import load_verdict
from .._workflow.found_gpus import TOLD_GPUS, gpu_line
from .._workflow.snakemake_internals.patches.brief_output import BRIEF_SNAKEMAKE
from .._workflow.snakemake_internals.patching import are_switched_off
from .._workflow.snakemake_internals.terminal import PLUGIN
from ..errors import VidmemError
from .arguments import BEFORE_TRAINING, COMMANDS, COPIES_FOUND, WITHOUT_SNAKEMAKE, is_configuration, parse
from .arguments import CONFIGURATIONS as CONFIGURATIONS
from .cache_command import run_cache_command
from .example import example_configuration
from .follow_options import check_follow, threads_of
from .gate_command import StoredGate, compare_results, is_verdict, new_verdict_of, printing_refusal, verdict_path
from .gate_options import limit_settings
from .invert_command import run_invert_command
from .start import DRY_RUN, Start
from .termination import Terminated, ending_on_signals, run_snakemake

ASKED = {"find": "clip", "gate": "against", "collection": "collection"}
"""Command that asks for a file or a folder -> key of the configuration that names it."""
OF_AN_AUDIT = ("literature", *ASKED)
"""Commands that take the only finished audit, if they are given no configuration."""
TARGETS = tuple(name for name in COMMANDS if name not in ("audit", *WITHOUT_SNAKEMAKE))
"""Commands that are targets of the workflow."""
CORES = ("-c", "--cores", "-j", "--jobs", "--profile", "--workflow-profile", "--executor", "-e")
"""Options of Snakemake that say how much runs at once."""
_QUIET = re.compile(r"--quiet(=.*)?|-[pkfFt]*q\w*")
"""The option with which somebody chooses what Snakemake says; the short one also joined, as in -pq."""


def main() -> int:
    """Run the command of this process; return its exit status."""
    for stream in (sys.stdout, sys.stderr):  # a pipe on Windows knows few letters, and names may have any
        if isinstance(stream, io.TextIOWrapper) and stream.errors == "strict":
            stream.reconfigure(errors="backslashreplace")
    os.environ.setdefault("OPENBLAS_THREAD_TIMEOUT", "16")  # idle threads sleep after 2^16 cycles, and not after 2^28
    try:
        with ending_on_signals():
            remove_old_frames()
            return _dispatch(parse(sys.argv[1:]))
    except VidmemError as error:
        print(error, file=sys.stderr)
        return 2
    except MachineError as error:
        print(error, file=sys.stderr)
        return 1
    except Terminated as request:  # a run has said how to go on
        return 128 + request.number
    except KeyboardInterrupt:
        return 130
    except SystemExit as end:  # after the help
        return int(end.code or 0)


def _dispatch(given: Namespace) -> int:
    if given.command == "init":
        return write_example(Path(given.file))
    if given.command == "cache":
        return run_cache_command(given)
    if given.command == "invert":
        return run_invert_command(given)
    if given.command == "gate":
        with printing_refusal(given):
            new = new_verdict_of(given)
            return compare_results(given, new) if new else _audit_and_gate(given)
    if getattr(given, "follow", False):
        return _follow(given)
    return _compare(given) if given.command == "compare" else _run(given)


def _call_snakemake(given: Namespace, call: Sequence[str], folder: RunFolder | None) -> int:
    """Run Snakemake under the lock of a folder, if the command holds one. Return its exit status."""
    check_room()
    check_cache()
    save_guesses()
    has_own_stdout = getattr(given, "json", False) or getattr(given, "markdown", False)
    dry = any(map(DRY_RUN.fullmatch, given.rest))
    shown = given.verbose or dry or any(map(_QUIET.fullmatch, given.rest))
    stream = sys.stderr if has_own_stdout else sys.stdout
    if shown:
        print("$", as_typed(["snakemake", *call]), file=stream, flush=True)
    program = ("-m", "snakemake") if shown or are_switched_off() else BRIEF_SNAKEMAKE
    command = [
        sys.executable,
        *program,
        "--logger",
        PLUGIN,
        *trigger_options(call),
        *call,
    ]  # the user's options come later, and win
    environment = {"PYTHONUTF8": "1"} if WINDOWS else {}  # Snakemake reads rules and writes logs in the system's encoding
    environment |= os.environ | {BRIEF: "" if shown else "1", VERBOSE: "1" * given.verbose, TOLD_GPUS: "1"}
    scripts = str(workflow_folder() / "workflow_scripts")  # where Snakemake finds the plugin
    environment["PYTHONPATH"] = os.pathsep.join(filter(None, [scripts, os.environ.get("PYTHONPATH")]))
    if getattr(given, "model", None):
        environment[TOLD_LOADING] = "1"
    environment |= folder.environment if folder else {}
    return run_snakemake(command, environment, 2 if has_own_stdout else None, folder.descriptors if folder else ())


def _tell_gpus(given: Namespace) -> None:
    """Print the first line of a run. The workflow would print it only after all that the command says of its options."""
    print(gpu_line(gpu_limit(given.rest), submits_jobs(given.rest)), file=sys.stderr)


def _run(given: Namespace) -> int:
    _tell_gpus(given)
    with Start(given) as start:
        call = snakemake_arguments(given, start)
        status = _call_snakemake(given, call, start.folder)
        if not status and not start.only_plans:
            start.keep_settings()
    if status or any(map(DRY_RUN.fullmatch, given.rest)):
        return status
    if not (getattr(given, "json", False) or any(value for name, value in vars(given).items() if name.startswith("fail_on"))):
        return status
    if given.command in BEFORE_TRAINING:
        file = paths.SPLIT if given.command == "split" else paths.DUPLICATES
        answer = json.loads(file.below(_results_of(call), ending="json").read_text(encoding="utf-8"))
        search = answer.get("duplicates", answer)
        has_copies = answer["leaks"] or any(search[key] for key in ("n_duplicates", "n_leaks", "conflicts"))
        is_unread = _has_unexamined_footage(search)
        may_leak = bool(answer["leaks"]) or is_unread
        return _end(given, answer, has_copies or is_unread) or COPIES_FOUND * (given.fail_on_leaks and may_leak)
    root = _results_of(call)
    return _end_audit(given, root, _has_failed(given, root))


def _audit_and_gate(given: Namespace) -> int:
    _tell_gpus(given)
    with Start(given) as start:
        call = snakemake_arguments(given, start)
        stored = StoredGate(partial(_results_of, call))
        status = _call_snakemake(given, call, start.folder)
        if start.only_plans:
            return status
        if not status:
            start.keep_settings()
        return stored.report(given, status)


def _has_unexamined_footage(duplicates: Mapping[str, Any]) -> bool:
    """Whether duplicates.json names unread footage, or a pair that was not compared.

    A folder to be cleaned may well hold some junk. So broken files count only if they are most of a set.
    """
    from .._audit.decide.answers import MOST
    from .._base.clip_table import USABLE

    items = duplicates["not_compared"]
    if duplicates["pairs_not_compared"] or any(item["unread"] for item in items):
        return True
    broken = [item["set"] for item in items if item["status"] not in USABLE]
    n_first = broken.count("training")
    return n_first > MOST * duplicates["n_items"] or len(broken) - n_first > MOST * duplicates["n_against"]


def _follow(given: Namespace) -> int:
    check_follow(given)
    os.environ.setdefault("OPENBLAS_NUM_THREADS", "1")  # between small products, further threads only spin
    stop = Stop()
    with stop.listening(), Start(given) as start:
        gc.disable()  # the imported modules hold no garbage, and every update would search them for it
        from .._inputs.setup.folder_audit import run_of
        from .._tools.follow.failing import stops_training
        from .._tools.follow.loop import Follower

        gc.freeze()
        gc.enable()
        follower = Follower(given, start.open(run_of(given)), threads_of(given), stop)
        _link_name(given.name, follower.root)

        def has_failed() -> bool:
            verdict = follower.verdict
            return verdict is not None and stops_training(verdict, given.fail_on_copies, given.fail_on_memorized)

        has_compared = follower.run(has_failed)
        if not has_compared or follower.verdict is None:
            return 1 if follower.verdict else 130
        # An early answer is often inconclusive, and one broken file is much of the first samples. So only the last one counts.
        return _end_audit(given, follower.root, has_failed() or _fails_in_doubt(given, follower.verdict))


def _end_audit(given: Namespace, root: Path, has_failed: bool) -> int:
    """Print the result of a finished audit if --json asks for it, and return the exit status."""
    if given.json:
        result, _ = _answer(root, given.command, as_json=True)
        print(json.dumps(result, indent=2))
    return COPIES_FOUND if has_failed else 0


def _has_failed(given: Namespace, root: Path) -> bool:
    """Whether an audit has found what one of the options --fail-on-... asks about."""
    _, has_copies = _answer(root, given.command, as_json=False)
    verdict = _stored(root, given.command)
    return (
        (given.fail_on_copies and has_copies)
        # Single samples may be false positives, so this option asks for the answer on the whole model.
        or (given.fail_on_memorized and any(model["content"]["answer"] == "replays" for model in verdict["models"].values()))
        or _fails_in_doubt(given, verdict)
    )


def _fails_in_doubt(given: Namespace, verdict: Verdict) -> bool:
    """Whether an option fails an audit for what it leaves open. Each fails on what was not examined, and says what that is."""
    from .._report.unexamined import set_aside_copies, why_unexamined

    if not (given.fail_on_copies or given.fail_on_memorized or given.fail_on_inconclusive):
        return False
    reasons = []
    for name, model in verdict["models"].items():
        if unexamined := why_unexamined(verdict, model):
            reasons.append(f"{name} was not fully examined: {'; '.join(unexamined)}")
        if given.fail_on_copies and (copies := set_aside_copies(model)):
            reasons.append(f"of {name}: {copies}")
    for reason in reasons:
        print(f"The exit status is {COPIES_FOUND}, because {reason}.", file=sys.stderr)
    return bool(reasons) or (given.fail_on_inconclusive and _is_inconclusive(verdict["models"].values()))


def _is_inconclusive(models: Iterable[ModelVerdict]) -> bool:
    """Whether some model is neither cleared nor memorized by content. --fail-on-memorized covers the latter."""
    from .._report.outcome import overall_answer

    return any(model["content"]["answer"] != "replays" and overall_answer([model]) != "no evidence" for model in models)


def _stored(root: Path, command: str) -> Verdict:
    """The verdict of a command. That of `content` has only the answer on content, and what was examined."""
    return load_verdict(paths.CONTENT.below(root, ending="json") if command == "content" else paths.VERDICT.below(root))


def _results_of(call: Sequence[str]) -> Path:
    """Folder of the results of a call of Snakemake."""
    return _run_folder(takewhile(lambda word: not word.startswith("-"), call[call.index("--configfile") + 1 :]), call)


def _run_folder(files: Iterable[str], options: Sequence[str]) -> Path:
    """Folder of the run that these configurations and options of Snakemake name."""
    names = [section(read_strictly(Path(file))).get("run") for file in files]
    names += [word[4:] for word in options if word.startswith("run=")]
    words = [part for word in options for part in (word.split("=", 1) if word.startswith("--directory=") else [word])]
    starts = [after for word, after in pairwise(words) if word in ("-d", "--directory")]
    return Path(*starts[-1:], paths.RESULTS, str(next(filter(None, reversed(names)), "default")))


def _answer(root: Path, command: str, as_json: bool) -> tuple[Any, bool]:
    """The result of a run as JSON holds it, and whether it has a verified copy."""
    file = paths.CONTENT.below(root, ending="csv") if command == "content" else paths.VERDICT.below(root)
    if not file.is_file():
        raise VidmemError("a run that ends in an answer", "no such file", str(file), "leave out targets and --until")
    verdict = None if command == "content" else _stored(root, command)
    if verdict and not as_json:
        return verdict, any(model["content"]["verified"]["n"] for model in verdict["models"].values())
    from .._api.results import load_results, match_records, read_matches, strongest_first

    matches = load_results(root).matches if verdict else read_matches(file)
    copies = match_records(strongest_first(matches[matches["verified"]]))
    result = verdict or {"matches": match_records(matches), "outcome": _stored(root, command).get("outcome")}
    return {"copies": copies, **result}, bool(copies)


def _end(given: Namespace, result: Any, has_copies: bool) -> int:
    if given.json:
        print(json.dumps(result, indent=2))
    return COPIES_FOUND if given.fail_on_copies and has_copies else 0


def _compare(given: Namespace) -> int:
    os.environ.setdefault("OPENBLAS_NUM_THREADS", "1")  # between small products, further threads only spin
    gc.disable()  # searching the imported modules for garbage, now and at exit, takes half a second
    from .._api.calls import compare
    from .._api.results import match_records

    gc.freeze()
    gc.enable()
    options = {
        "fps": given.frame_rate,
        "descriptor": given.descriptor,
        "weights": given.weights,
        "progress": sys.stderr.isatty(),
    }
    options |= {name: getattr(given, name) for name in ("levels", "generated_levels", "training_levels")}
    found = compare(given.sample, given.source, **options, **_thresholds(given))
    if not given.json:
        print(found)
    return _end(given, vars(found) | {"matches": match_records(found.matches)}, found.verified)


def _thresholds(given: Namespace) -> dict[str, Any]:
    return {name: value for name, value in vars(given).items() if name.endswith("_threshold") and value is not None}


def check_room() -> None:
    """Raise VidmemError if no file can be written here. Snakemake would end in a traceback, while it opens its log."""
    try:
        with tempfile.TemporaryFile(dir=os.curdir, buffering=0) as file:
            file.write(b"room")
    except OSError as error:
        from .._base.store import NO_ROOM, named_error

        if error.errno in NO_ROOM:  # a folder that is read-only will do with --directory
            raise named_error(error, Path.cwd()) from error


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


def snakemake_arguments(given: Namespace, start: Start) -> list[str]:
    """The arguments of Snakemake that a command stands for.

    Raises:
        VidmemError: the command does not run the workflow, or a file that it names is missing or is none.
    """
    command, rest, folder = given.command, given.rest, workflow_folder()
    if command in WITHOUT_SNAKEMAKE:
        raise VidmemError("a command that runs the workflow", command, "vidmem")
    asked = [f"{name.partition('_')[0]}={{threshold: {value}}}" for name, value in _thresholds(given).items()]
    asked += _subject_settings(given) if command in ASKED else []
    asked += limit_settings(given) if command == "gate" else []
    if given.weights is not None:
        if not Path(given.weights).is_file():
            raise VidmemError("a file after --weights", given.weights, os.getcwd())
        asked.append(f"weights={json.dumps({'descriptors': {'path': given.weights}}, ensure_ascii=False)}")
    if given.descriptor is not None:
        asked.append(f"descriptors={json.dumps({'preset': given.descriptor}, ensure_ascii=False)}")
    configurations = [_shipped(path, "configs/") for path in given.configurations]
    of_folders = (*READING, *SIDE_OPTIONS.values(), *SIDE_AXES.values(), *OF_MODEL)
    if command in BEFORE_TRAINING:
        configurations.insert(0, _duplicates_configuration(given, start))
    elif any(
        getattr(given, name, None) is not None
        for name in ("training", "generated", "model", "held_out", "first_frames", "name", *of_folders)
    ):
        from .._inputs.setup.folder_audit import run_of, write_configuration

        own = str(write_configuration(given, rest, start.open(run_of(given))))
        configurations = [own, *(path for path in configurations if path != own)]
    for path in configurations:
        if not Path(path).is_file() and given.command == "gate":
            raise VidmemError("the new audit's verdict or configuration", "no such file", path)
        if not Path(path).is_file():
            raise VidmemError("a configuration", path, os.getcwd(), "vidmem init writes one")
        if is_verdict(path):
            raise VidmemError("a configuration", "a verdict", path, "vidmem gate OLD.json NEW.json compares two verdicts")
    if getattr(given, "name", None):
        _link_name(given.name, Path(configurations[0]).parent)
    cores = [] if any(word.split("=")[0] in CORES or re.fullmatch(r"-[cj]\w+", word) for word in rest) else ["--cores", "all"]
    files = configurations or [_only_audit(folder) if command in OF_AN_AUDIT else _example(folder, rest)]
    if getattr(given, "labels", None):
        asked += _with_labels(given, Path(files[0]), start)
    for option, key in (("sources", "training_sources"), ("sample_names", "sample_names")):
        value = getattr(given, option, None)
        if value is not None and read_strictly(Path(files[0])).get(key, "auto") != value:
            # Without the blanks, Snakemake would strip the quotes before it reads the value as YAML.
            asked.append(f"{key}= {json.dumps(value, ensure_ascii=False)} ")
    if (first_pass := getattr(given, "first_pass", None)) is not None:
        asked.append(f"first_pass={first_pass}")
    rest = [_shipped(word, "profiles/") for word in rest]
    # Snakemake would take a target directly after --configfile or --config for one more value.
    leading = [] if cores else list(takewhile(_is_target, rest))
    options = _with_setting(asked, rest[len(leading) :], cores)
    targets = [*[command] * (command in TARGETS), *leading, *given.targets]
    call = ["--snakefile", _seen(folder / "Snakefile"), "--configfile", *files, *options]
    return [*call, "--", *targets] if targets else call


def _link_name(name: str | None, root: Path) -> None:
    """Let results/NAME lead to a run. Its folder has a hash if the name has capitals, underscores or the like."""
    if not name or name == root.name:
        return
    link = root.parent / name
    with suppress(OSError):  # it is there already, or the system has no links
        if Path(name).name == name:
            root.mkdir(parents=True, exist_ok=True)
            link.symlink_to(root.name, target_is_directory=True)
    if os.path.realpath(link) != os.path.realpath(root):
        print(f"The results go to {root}, because {link} cannot be made.", file=sys.stderr)


def _subject_settings(given: Namespace) -> list[str]:
    """The settings that say what a command of ASKED asks about."""
    if given.command == "gate" and Path(given.subject).is_dir():
        given.subject = str(verdict_path(given.subject))
    if not (Path(given.subject).is_file() or (given.command == "collection" and Path(given.subject).is_dir())):
        raise VidmemError(f"an existing file after vidmem {given.command}", given.subject, os.getcwd())
    further = [f"{key}={option_text(value)}" for key in ("unseen", "clip_levels") if (value := getattr(given, key, None))]
    return [f"{ASKED[given.command]}={given.subject}", *further]


def _is_target(word: str) -> bool:
    return not word.startswith("-") and "=" not in word and not is_configuration(word)


def _with_labels(given: Namespace, file: Path, start: Start) -> list[str]:
    """The setting that --labels stands for. A configuration that the command has written keeps it in place of that."""
    from .._inputs.setup.folder_audit import checked_labels, labels_section
    from .._inputs.setup.user_edits import save_configuration

    if is_of_folders(file):
        folder = start.open(RunFolder(file.parent.resolve() if _is_alias(file.parent) else file.parent))
        stored = read_strictly(file)
        settings = {key: value for key, value in stored.items() if key != "labels"} | labels_section(given, {}, file)
        if settings != stored:
            save_configuration(folder, file, settings)
        return []
    if given.labels == "none":
        raise VidmemError("a file of labels", "none", "--labels", f"delete the key labels of {file}")
    return [f"labels={json.dumps({'file': checked_labels(given.labels)}, ensure_ascii=False)}"]


def _duplicates_configuration(given: Namespace, start: Start) -> str:
    """The configuration that `duplicates` or `split` was given in place of a folder, or else the one that is written for it."""
    from .._inputs.setup.duplicate_settings import run_of_sets, write_settings

    if not given.subject.endswith((".yaml", ".yml")):
        if given.command == "split" and not given.out:
            raise VidmemError("--out with a folder for the split", "no --out", "vidmem split", "vidmem split --help")
        return str(write_settings(given, start.open(run_of_sets(given))))
    usual = vars(parse([given.command, given.subject]))
    if stated := [
        key
        for key in ("against", "against_levels", "out", "share", "seed", "scenes", "copy", "name", *READING)
        if vars(given).get(key) != usual.get(key)
    ]:
        got = f"--{stated[0].replace('share', 'held-out').replace('_', '-')}"
        raise VidmemError("a folder with this option", got, given.subject, "name the folder in place of the file")
    return _shipped(given.subject, "configs/")


def _shipped(word: str, start: str) -> str:
    """A word, or the path of the package's own file or folder if it names one that is not here."""
    own = workflow_folder() / word
    return _seen(own) if word.startswith(start) and not Path(word).exists() and own.exists() else word


def _example(folder: Path, options: Sequence[str]) -> str:
    """Configuration of the built-in example, for the run that these options of Snakemake name."""
    return _seen(example_configuration(folder, _run_folder([], options)))


def _only_audit(folder: Path) -> str:
    """Configuration of the only audit in ./results: of folders, or the built-in example.

    Raises:
        VidmemError: there is none, or there are several.
    """
    files = sorted(paths.RESULTS.glob(paths.AUDIT_SETTINGS.at("*")))
    known = {str(path): path.parent for path in files if not _is_alias(path.parent)}
    example = _example(folder, [])
    known[example] = _run_folder([example], [])
    verdicts = paths.VERDICT.name, OUTDATED + paths.VERDICT.name
    made = [name for name, results in known.items() if any((results / verdict).is_file() for verdict in verdicts)]
    if len(made) != 1:
        raise VidmemError("the configuration of an audit", ", ".join(made) or "none that is finished", "./results", "name one")
    return made[0]


def _is_alias(folder: Path) -> bool:
    return folder.is_symlink() and folder.resolve().parent == folder.parent.resolve()


def _seen(path: Path) -> str:
    """A path as short as it can be from here."""
    short = relative(path)
    return str(path) if short.startswith(os.pardir) else short


def _with_setting(asked: Sequence[str], rest: Sequence[str], cores: Sequence[str]) -> list[str]:
    """Options with a setting among those of the user: of several `--config`, Snakemake takes the last one only."""
    words = [part for word in rest for part in (word.split("=", 1) if word.startswith("--config=") else [word])]
    if not asked:
        return [*cores, *words]
    place = max((place for place, word in enumerate(words, 1) if word in ("--config", "-C")), default=0)
    return [*cores, *words[:place], *asked, *words[place:]] if place else ["--config", *asked, *cores, *words]


def write_example(file: Path) -> int:
    """Write a commented configuration to start from.

    Raises:
        VidmemError: the file is there already. An empty one, as snakedeploy leaves it, is replaced.
    """
    if file.is_dir() or (file.exists() and file.stat().st_size):
        raise VidmemError("a new file", f"{file}, which is there", os.getcwd(), "vidmem init OTHER.yaml")
    data = relative("data", file.parent)
    data = (
        data if data.startswith(".") or os.path.isabs(data) else f"./{data}"
    )  # else data/my-model would name a repository of the hub
    text = (workflow_folder() / "configs/your-model.yaml").read_text(encoding="utf-8")
    text = text.replace("configs/your-model.yaml", str(file)).replace("../data/", f"{data}/")
    negatives = file.with_name("negative_prompts.yaml")
    file.parent.mkdir(parents=True, exist_ok=True)
    if not negatives.exists():
        shutil.copyfile(workflow_folder() / "configs/default" / negatives.name, negatives)
    text = re.sub(r"kind: list, path: (\S*clips)\.csv}", r"kind: folder, path: \1}", text)
    file.write_text(text.replace(f"default/{negatives.name}", negatives.name), encoding="utf-8")
    print(f"{negatives} has the non-memorized prompts for detection.")
    print(f"Fill in the lines with an arrow in {file}, then: vidmem preflight {file}")
    return 0


if __name__ == "__main__":
    sys.exit(main())
