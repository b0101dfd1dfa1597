"""The jobs of an audit of two folders, run one after another in this process.

Each is the script of the rule of its name, and gets what that rule gives it. tests/workflow/test_python_api.py holds that the
results equal those of the workflow.
"""

from __future__ import annotations

import os
import runpy
from collections.abc import Iterator, Mapping
from pathlib import Path
from types import SimpleNamespace
from typing import Any, NamedTuple

import cv2
from tqdm import tqdm

from ..audit import LISTED_SHARDS, Audit
from ..base._weights import fetch_weights
from ..base.code_digest import workflow_folder
from ..base.shards import save_shards
from ..config import _LONGEST_VIDEO_S
from ..corpus._samples import list_made


class Named(list):
    """Files or parameters as a script gets them: all in a row, and each by its name."""

    def __init__(self, named: Mapping[str, Any]) -> None:
        super().__init__(one for value in named.values() for one in (value if isinstance(value, list) else [value]))
        vars(self).update(named)

    def __getitem__(self, key: Any) -> Any:
        return vars(self)[key] if isinstance(key, str) else super().__getitem__(key)

    def get(self, name: str) -> Any:
        """A value by its name; None if there is none."""
        return vars(self).get(name)


class Job(NamedTuple):
    """A script with what it takes and makes."""

    script: str
    input: Mapping[str, Any]
    output: Mapping[str, Any]
    params: Mapping[str, Any]


class Jobs:
    """The jobs of an audit with one corpus, one model of kind 'files', and one shard.

    Args:
        audit: the audit, whose root is a new folder.
    """

    def __init__(self, audit: Audit) -> None:
        self._audit, self._config, self._whole = audit, audit.config, bool(audit._whole)
        (self._corpus,), (self._model,) = audit.audited, audit.models
        self._real, self._made, self._controls = (
            f"corpus-{self._corpus}",
            f"generated-{self._model}",
            f"controls-{self._corpus}",
        )
        self._weights, self._background = self._path("weights"), self._path(f"background/{self._corpus}.parquet")
        self._excerpts = [self._path(f"data/{self._real}/excerpts.parquet")] if self._whole else []
        self._params = {key: self._config[key] for key in ("seed", "search", "calibration", "flow", "controls")} | {
            "corpus": audit.footage(self._corpus), "preset": audit.preset_of(self._real), "motion": audit.motion_search,
            "shards": 1, "parts": 1, "code": "", "given": {}, "regions": False, "longest_s": _LONGEST_VIDEO_S,
        }  # fmt: skip

    def run(self, verdict: bool, progress: bool) -> None:
        """Make the matches and the thresholds in force; with `verdict` also the calibration, the scores and the verdict."""
        list_made(self._model, self._config["models"][self._model])  # its errors must not wait for the training data
        jobs = [*self._matches(), *(self._verdict() if verdict else [self._thresholds([])])]
        fetch_weights(self._audit.descriptor_weights, Path(self._weights))
        threads = cv2.getNumThreads()  # the scripts set their own
        try:
            for job in (shown := tqdm(jobs, "vidmem", unit="step", disable=not progress)):
                shown.set_postfix_str(job.script.replace("_", " "))
                self._run(job)
        finally:
            cv2.setNumThreads(threads)

    def _run(self, job: Job) -> None:
        for name, kind in ((name, kind) for name in (self._real, self._made, self._controls) for kind in LISTED_SHARDS):
            if (path := self._list(name, kind)) in Named(job.input) and not os.path.exists(path):
                save_shards(path, self._audit.listed_shards(name, kind))
        for path in Named(job.output):
            Path(path).parent.mkdir(parents=True, exist_ok=True)
        scripts = workflow_folder() / "workflow_scripts"
        wildcards = SimpleNamespace(corpus=self._corpus, model=self._model, set=job.params.get("set"), shard="0", part="0")
        given = SimpleNamespace(
            input=Named(job.input), output=Named(job.output), params=Named(self._params | dict(job.params)), log=[None],
            wildcards=wildcards, config=self._config, threads=os.cpu_count() or 1, resources={}, scriptdir=scripts,
        )  # fmt: skip
        runpy.run_path(str(scripts / f"{job.script}.py"), {"snakemake": given})

    def _path(self, name: str) -> str:
        return f"{self._audit.root}/{name}"

    def _list(self, name: str, kind: str) -> str:
        return self._audit.lists(kind, [name])[0]

    def _shard(self, name: str, *groups: str) -> dict[str, str]:
        endings = {group: end for own in ("frames", "content", "motion") for group, end in LISTED_SHARDS[own].items()}
        return {group: self._path(f"data/{name}/0.{endings.get(group, f'{group}.parquet')}") for group in groups}

    def _part(self, folder: str, name: str, ending: str = "parquet") -> str:
        return self._path(f"{folder}/{name}/0.{ending}")

    def _matches(self) -> Iterator[Job]:
        scripts = ("read_videos", "read_samples") if self._whole else ("read_corpus", "read_generated")
        kept, model = ("descriptors", "rows") if self._whole else ("frames",), self._config["models"][self._model]
        yield Job(scripts[0], {"weights": self._weights}, self._shard(self._real, "clips", *kept), {})
        listed = {"corpus": self._list(self._real, "clips"), "weights": self._weights}
        yield Job(scripts[1], listed, self._shard(self._made, "clips", "guidance", *kept), {"model": model})
        yield from (*self._features(self._real), *self._features(self._made))
        measured = {"metric": self._config["motion"]["metric"], "background": self._config["motion"]["background"]}
        yield Job("fit_background", {"references": self._list(self._real, "motion")}, {"file": self._background}, measured)
        yield from self._searches(self._made)

    def _features(self, name: str) -> Iterator[Job]:
        stored, clips = name not in self._audit._unstored, self._shard(name, "clips", "frames")
        if stored:
            described = self._shard(name, "descriptors", "rows")
            yield Job(
                "describe_frames",
                clips | {"weights": self._weights},
                described,
                {"batch": self._config["descriptors"]["batch"]},
            )
        if self._whole:
            taken = clips | {"frames": [clips["frames"]] * stored, "weights": []}
            yield Job(
                "flow_videos", taken, self._shard(name, "flows", "pairs"), {"moves": self._params["corpus"]["frames"] > 1}
            )
        else:
            yield Job("compute_flow", clips | {"weights": []}, self._shard(name, "flows", "pooled", "pairs"), {})

    def _searches(self, name: str) -> Iterator[Job]:
        real, exact = name == self._real, dict[str, Any](index=[], certificate=[], given=[])
        content, motion = (self._audit.looked_up(name, 0, kind) | exact for kind in ("content", "motion"))
        found, verified = self._part("matches", name, "content.parquet"), self._part("verified", name)
        pairs = self._part("segments", name) if self._whole else found
        if real and self._whole:
            clips = {"corpus": self._list(name, "clips"), "samples": [self._list(self._made, "clips")]}
            yield Job("choose_excerpts", clips, {"file": self._excerpts}, {})
            taken = {"excerpts": self._excerpts[0], "references": content["references"], "weights": self._weights}
            made = {"negatives": self._part("negatives", self._corpus), "findings": verified, "held_out": found}
            yield Job("search_negatives", taken, made, {})
        else:
            if self._whole:
                taken = content | {"frames": [], "weights": self._weights}
                yield Job("search_videos", taken, {"matches": found, "segments": pairs}, {})
            else:
                yield Job("search_content", content, {"file": found}, {"metric": self._config["content"]["metric"]})
            frames = self._audit.lists("frames", dict.fromkeys([name, self._real]))
            about = {"set": name, "corpus": self._corpus, "corpora": self._config["corpora"]}
            about["negatives"] = self._config["calibration"]["negatives"]
            yield Job("verify_matches", content | {"frames": frames, "pairs": pairs}, {"file": verified}, about)
        moved = motion | {"background": self._background, "excerpts": self._excerpts * real}
        yield Job("search_motion", moved, {"file": self._part("matches", name, "motion.parquet")}, {})

    def _thresholds(self, calibrated: list[str]) -> Job:
        stated = {kind: self._config[kind]["threshold"] for kind in self._audit.kinds}
        params = {"corpora": [self._corpus], "stated": stated, "otherwise": self._config["calibration"].get("otherwise")}
        return Job("write_thresholds", {"calibrated": calibrated}, {"file": self._path("thresholds.json")}, params)

    def _lists(self, **roles: str) -> dict[str, Any]:
        return {f"{role}_{kind}": self._list(name, kind) for role, name in roles.items() for kind in ("content", "motion")}

    def _calibration(self) -> Iterator[Job]:
        whole = {"grid": self._config["flow"]["grid"], "k": self._config["motion"]["k"]} if self._whole else {}
        taken: dict[str, Any] = {kind: self._list(self._real, kind) for kind in ("frames", "motion")}
        params = {"corpus": self._config["corpora"][self._corpus], "parts": 0, "whole": whole}
        yield Job("make_controls", taken, self._shard(self._controls, "frames", "clips"), params)
        yield from self._features(self._controls)
        taken = self._lists(corpus=self._real, controls=self._controls) | {"background": self._background}
        taken |= {"findings": [self._part("verified", self._real)], "corpus_regions": [], "controls_regions": []}
        if self._whole:
            taken |= {"controls_frames": self._list(self._controls, "frames"), "excerpts": self._excerpts[0]}
            taken |= {"negatives": [self._part("negatives", self._corpus)], "weights": self._weights}
        made = {"scores": f"calibration-{self._corpus}.parquet", "thresholds": f"thresholds-{self._corpus}.json"}
        made = {key: self._path(f"scores/{name}") for key, name in made.items()}
        yield Job("calibrate_videos" if self._whole else "calibrate", taken, made, {})
        yield self._thresholds([made["thresholds"]] * self._audit.is_calibrated())

    def _verdict(self) -> Iterator[Job]:
        jobs, sets = [*self._searches(self._real), *self._calibration()], (self._made, self._real)
        for name in sets:
            taken = self._lists(own=name, corpus=self._real) | {"background": self._background, "regions": []}
            taken |= {kind: [self._part("matches", name, f"{kind}.parquet")] for kind in self._audit.kinds}
            params = {"metrics": [self._config[kind]["metric"] for kind in self._audit.kinds], "corpus": self._corpus}
            taken["thresholds"], params["motion"] = self._path("thresholds.json"), self._config["motion"]
            jobs.append(Job("score_clips", taken, {"file": self._path(f"scores/{name}.parquet")}, params))
        judged = {name: self._path(f"detection/tables/{name}.parquet") for name in (*self._audit.kinds, "not_done")}
        jobs.append(Job("judge_detectors", {}, judged, {"settings": self._config}))
        files = [path for job in (*self._matches(), *jobs) for path in Named(job.output)]
        files += [self._list(name, kind) for name in sets for kind in ("frames", "content", "motion")]
        written = {"verdict": self._path("verdict.json"), "statement": self._path("statement.md")}
        yield from (*jobs, Job("write_verdict", {"files": files}, written, {"settings": self._config}))
