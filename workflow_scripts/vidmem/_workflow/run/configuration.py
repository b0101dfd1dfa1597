"""From the configuration that Snakemake has read to the checked and completed one that the rules use."""

from __future__ import annotations

import json
import os
import sys
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ..._base.file_contents import share_contents
from ..._base.json_objects import read_object, section
from ..._base.machine.gpu_driver import visible_gpus
from ..._config.completion import MOST_SAMPLE_SHARDS, check_schema, complete_config, preset_notices
from ..._config.coverage import has_only_pairs, why_not_whole
from ..._config.executor import only_plans
from ..._config.first_look import is_of_folders
from ..._config.inversion_sizes import corpora_for_inversions
from ..._config.other_scale import check_scale, drop_threshold_for_sscd
from ..._config.paths import Origin, keep_typed, resolve_paths
from ..._config.schema import Config, load_schema
from ..._config.sharding import FITTED, MINIATURE, models_to_fit
from ..._config.strict_yaml import read_strictly
from ..._config.typed_settings import type_settings
from ..._inputs.datasets.items.guesses import share_guesses
from ..._inputs.listing.listing_files import KEPT_LISTS
from ..._inputs.setup import sides
from ..._inputs.setup.descriptor import restate_descriptor, settle_networks
from ..._inputs.setup.run_defaults import add_defaults, model_notices
from ..._inputs.setup.user_edits import edits_of
from ..._models.families.records import family_pipelines, official_call
from ..._models.trainer_outputs import loose_notices, place_trainings
from ..._run import paths
from ..._run.door import LOCKED, NAME_OPTION, RunFolder, check_run, left_out_runs
from ..._run.paths import RESULTS
from ..._upgrade.caches import remove_old_frames
from ...errors import VidmemError
from ..sizing.gpus import NO_GPUS, spread
from ..sizing.requests import GPU_KEYS
from ..sizing.sharding import shard_audit
from ..snakemake_internals.directives import UNWRITABLE, refusing
from ..snakemake_internals.invocation import Invocation
from .job_sizes import gpus_of_run

WHAT_TO_COPY = "copy vidmem's configs/your-model.yaml and fill it in"
"""The profiles say the same of the empty file that snakedeploy leaves, which Snakemake refuses before it reads our rules."""


@dataclass
class StartNotes:
    """What a start has found out. Its jobs take that from files, because a training may go on and change the folders.

    Attributes:
        name: the name of the run.
        checkpoints: the checkpoints that were found for each training.
        folder_keys: the keys of the configuration that follow from the contents of the user's folders.
        gpus: the number of GPUs that the audit is sharded for.
        defaults: those that the run records; see add_defaults.
        descriptor: the descriptor that the run records as stated; see restate_descriptor.
        notices: what this start was the first to say about the configuration.
    """

    name: str
    checkpoints: dict[str, Any] = field(default_factory=dict)
    folder_keys: dict[str, Any] = field(default_factory=dict)
    gpus: int = 0
    defaults: dict[str, Any] | None = None
    descriptor: str | None = None
    notices: list[str] = field(default_factory=list)

    def file(self, kind: str, ending: str = "json") -> Path:
        """Where the notes of a kind are kept."""
        return Path(".snakemake", kind, f"{self.name}.{ending}")

    def tell_once(self, notices: Iterable[str]) -> None:
        """Print the notices that no earlier start with jobs has printed."""
        earlier = self._earlier_notices()
        new = [notice for notice in notices if notice not in earlier]
        tell(new)
        self.notices += new

    def save(self) -> None:
        """Keep the notes for the jobs of this start, and the notices for later starts."""
        from ..._base.store import save_json, save_text  # it loads NumPy, which a plan does without

        if self.checkpoints:
            save_json(self.file("checkpoints"), self.checkpoints)
        if self.folder_keys or self.file("folders").exists():
            save_json(self.file("folders"), self.folder_keys)
        if self.notices:
            save_text(self.file("notices", "txt"), "".join(f"{line}\n" for line in [*self._earlier_notices(), *self.notices]))

    def _earlier_notices(self) -> list[str]:
        file = self.file("notices", "txt")
        return file.read_text(encoding="utf-8").splitlines() if file.is_file() else []


def tell(lines: Iterable[str]) -> None:
    """Print lines for the user, where Snakemake prints its own."""
    for line in lines:
        print(line, file=sys.stderr)


def settle_config(config: Config, invocation: Invocation, home: Path) -> tuple[RunFolder, StartNotes]:
    """Check a configuration, open its run, and fill in its paths, defaults and shards, in place.

    Raises:
        VidmemError: it is empty, or has a wrong key or value.
    """
    if not config:
        where = ", ".join(map(str, invocation.configfiles())) or "the `config` of the module"
        raise VidmemError("the configuration of an audit", "an empty one", where, f"{WHAT_TO_COPY}; `vidmem init` makes a copy")
    is_main = invocation.is_main_process
    # The process of a job reads a configuration that the main process has checked.
    names, families = _registered() if is_main else ({}, {})
    given = _read_files(invocation, home)
    schema = load_schema(home / "rules/schemas/config.schema.yaml", names)
    keep_typed(config, invocation.config_words, ("clip", "clip_levels", "against", "collection", "unseen"))
    type_settings(config, invocation.config_values, schema)
    origins = [*given, Origin(None, invocation.config_values)]
    notices = resolve_paths(config, origins, Path.cwd())
    notices += corpora_for_inversions(config)

    notes = StartNotes(str(config.get("run")))
    trainings = place_trainings(config, {} if is_main else read_object(notes.file("checkpoints")))
    notes.checkpoints = trainings.patterns
    check_schema(config, schema)
    if is_main:  # before the defaults that the run has stored are read
        with refusing(UNWRITABLE):
            check_run(RESULTS / config["run"], _other_name())
    share_guesses(RESULTS / config["run"])
    share_contents(RESULTS / config["run"])
    notes.descriptor = restate_descriptor(config, is_job=not is_main)
    notes.defaults = add_defaults(config, schema, is_job=not is_main)
    is_minimum = _has_shards_of_command(origins)
    notes.gpus = spread(config, lambda: _gpus_to_fill(config, invocation, is_minimum))
    if is_main:
        notes.tell_once([*notices, *trainings.notices])

    completed = complete_config(config, schema, families, official_call)
    with refusing(UNWRITABLE):
        folder = _open_run(completed, is_main)
    os.environ[KEPT_LISTS] = os.path.abspath(paths.KEPT_LISTS.below(folder.root))
    if is_main:
        notes.tell_once([*loose_notices(completed), *left_out_runs(sides.paths_of(completed))])
        notes.tell_once(model_notices(completed, notes.defaults or {}))
        tell(preset_notices(completed, schema))  # at every start: the name of the preset promises other values
        if unmet := why_not_whole(completed):
            tell([f"The {unmet}."])
        if has_only_pairs(config.get("motion", {})) and not has_only_pairs(completed["motion"]):
            tell(["motion.search: pairs needs coverage: whole. All windows get optical flow, and are searched by motion."])
        notes.folder_keys, left_out = sides.settle(completed)
        tell(left_out)
    else:
        notes.folder_keys = read_object(notes.file("folders"))
    sides.add_keys(completed, notes.folder_keys)
    settle_networks(completed, notes.descriptor, is_job=not is_main, may_download=not only_plans(sys.argv))
    check_scale(completed)
    if (dropped := drop_threshold_for_sscd(completed, origins)) and is_main:
        tell(dropped)
    completed[FITTED] = models_to_fit(config)
    available = gpus_of_run(completed, invocation) if is_main else NO_GPUS
    shard_audit(completed, config, notes.gpus, is_job=not is_main, available=available, is_minimum=is_minimum)
    completed |= json.loads(os.environ.get(MINIATURE) or "{}")

    config.clear()
    config.update(completed)
    _export_cache(config.get("cache", {}))
    remove_old_frames()
    return folder, notes


def _open_run(config: Config, is_main: bool) -> RunFolder:
    """The folder of a run. Raises VidmemError if it is not the run's own."""
    return RunFolder(RESULTS / config["run"], sides.paths_of(config), _other_name(), is_checked=not is_main)


def _other_name() -> str:
    """How the user chooses another folder, for hints."""
    return NAME_OPTION if LOCKED in os.environ else "add --config run=NAME"


def _registered() -> tuple[dict[str, Any], dict[str, Any]]:
    """The names that a configuration may use, and the pipelines of the model families; both with those of plugins."""
    from ..registries import registered_names

    with refusing("A plugin is broken."):
        return registered_names(), family_pipelines()


def _read_files(invocation: Invocation, home: Path) -> list[Origin]:
    """Read the configuration files again. Snakemake tells neither of a key that stands twice, nor which file set a path."""
    if invocation.is_main_process:
        for profile in sorted(home.glob("profiles/*/*.yaml")):
            read_strictly(profile)
    return [Origin(Path(file).absolute(), read_strictly(Path(file)) or {}) for file in invocation.configfiles()]


def _has_shards_of_command(origins: Sequence[Origin]) -> bool:
    """Whether the key `shards` is the one that the command wrote for some folders, and no wish of the user."""
    file = next((origin.file for origin in reversed(origins) if "shards" in origin.content), None)
    return file is not None and is_of_folders(file) and ("shards",) not in edits_of(file)


def _gpus_to_fill(config: Config, invocation: Invocation, is_minimum: bool) -> int:
    """Number of the GPUs that `gpus: all` stands for in a new audit; no more than the shards that the user states."""
    from ..._base.machine.devices import hide_unusable_or_full

    if not invocation.is_main_process:
        return 0
    has_own_torch = not invocation.is_for_cluster and not invocation.deploys_software
    if has_own_torch and visible_gpus() and (fault := hide_unusable_or_full()):
        tell([f"This audit is laid out without a GPU that is here, because {fault}"])
    count, on_cluster = gpus_of_run(config, invocation)
    if on_cluster:
        count = min(max(1, count), MOST_SAMPLE_SHARDS) if _any_rule_gets_gpus(config, invocation) else 0
    stated = config.get("shards")
    return min(count, stated) if isinstance(stated, int) and not is_minimum else count


def _any_rule_gets_gpus(config: Config, invocation: Invocation) -> bool:
    """Whether a cluster would give a GPU to any rule that asks. An audit of folders must also run on one without GPUs."""
    if not GPU_KEYS.keys().isdisjoint(invocation.default_resources()):
        return True
    if any(own.keys() & {"slurm_partition", "gpu", "gres"} for own in invocation.rule_settings().values()):
        return False  # the profile leads single rules to their GPUs, and the usual partition may have none
    generates = any(section(config, "models", name).get("kind") == "diffusers" for name in section(config, "models"))
    return generates or bool(invocation.gpu_limit)


def _export_cache(cache: Config) -> None:
    """Tell every job where the feature cache is. That is no parameter of a rule, because the cache changes no result."""
    variables = {
        "VIDMEM_CACHE": cache.get("path") if cache.get("use", True) else "off",
        "VIDMEM_CACHE_GB": cache.get("limit_gb"),
    }
    os.environ.update({name: str(value) for name, value in variables.items() if value})
