"""The configuration of a followed audit, and its list of samples. Both are what a plain audit of the same files would have."""

from __future__ import annotations

import glob
import io
import sys
from argparse import Namespace
from collections.abc import Hashable
from contextlib import redirect_stderr
from copy import deepcopy
from pathlib import Path
from typing import Any

from ..._audit.growing_audit import Samples
from ..._base.code_location import workflow_folder
from ..._config.completion import complete_config
from ..._config.descriptors import CHOSEN
from ..._config.paths import Origin, resolve_paths
from ..._config.schema import Config, load_schema
from ..._inputs.datasets.items.places import files_of
from ..._inputs.listing.samples.inputs import Inputs
from ..._inputs.listing.samples.listing import as_source, list_searched
from ..._inputs.listing.trainers.name_parts import ARRAY_SUFFIX
from ..._inputs.setup.data_defaults import footage_of
from ..._inputs.setup.descriptor import keep_descriptor, restate_descriptor, settle_networks
from ..._inputs.setup.folder_audit import configuration_of, stored_configuration
from ..._inputs.setup.inventory import inventory
from ..._inputs.setup.sample_kinds import key_of, kind_of
from ..._inputs.setup.sheet_keys import training_sizes
from ..._inputs.setup.sides import add_keys, settle
from ..._inputs.setup.training_sources import source_lines
from ..._inputs.setup.training_steps import check_sample_names
from ..._inputs.setup.user_edits import save_configuration
from ..._run.door import RunFolder
from ..._run.record import read_record, update_record
from ...errors import VidmemError
from .arrivals import Snapshot, may_become_sample


class Configuration:
    """Configures the audit from the options of the command, and again whenever a new kind of sample appears.

    Attributes:
        file: results/<run>/audit.yaml.
        config: the completed configuration.

    Raises:
        VidmemError: an option is wrong, or there are no training data. This is checked before the first sample exists.
    """

    def __init__(self, given: Namespace, folder: RunFolder) -> None:
        self._given = given
        self._folder = folder
        self._said: set[str] = set()
        self._kinds: dict[str, Hashable] = {}
        self._chosen: Config = {}
        self.file, self._stored = stored_configuration(folder)
        self._configure()
        for source in self.config["corpora"]["training"]["sources"]:
            if not footage_of(source):
                raise VidmemError("at least one video or image", "none", source["path"], "only the samples may come later")
        self._sizes = training_sizes(self.config["corpora"]["training"]["sources"])
        self._say_once(source_lines(self.config, "training"))

    @property
    def model(self) -> tuple[str, Config]:
        """Name and keys of the model whose samples are followed."""
        return next(iter(self.config["models"].items()))

    def samples_in(self, snapshot: Snapshot) -> Samples:
        """The samples whose files are complete. `config` then fits them. Errors: see list_searched and check_sample_names."""
        samples = self._listed(snapshot)
        kinds = {key: self._kinds.get(key) or kind_of(made) for key, made in samples.items()}
        if samples and set(kinds.values()) != set(self._kinds.values()):
            settings = self._configure()
            if not self._kinds:
                check_sample_names(self.config)
            self._save(settings)
            if not self._kinds:
                self._say_once(inventory(self.config))
            samples = self._listed(snapshot)
        self._kinds = kinds
        return samples

    def _configure(self) -> dict[str, Any]:
        """Set `config`, and return the content of its file. No GPU is asked for, because the training needs it."""
        with redirect_stderr(io.StringIO()) as notices:
            settings = configuration_of(self._given, [], self.file, deepcopy(self._stored))
        config = deepcopy(settings)
        resolve_paths(config, [Origin(self.file.absolute(), settings)], Path.cwd())
        if self._given.weights:
            config["weights"] = {"descriptors": {"path": self._given.weights}}
        if self._given.descriptor:
            config["descriptors"] = config.get("descriptors", {}) | {"preset": self._given.descriptor}
        self._descriptor = restate_descriptor(config)
        config = complete_config(config, load_schema(workflow_folder() / "rules/schemas/config.schema.yaml"))
        if not self._chosen:
            settle_networks(config, self._descriptor)
            self._chosen = {key: config[key] for key in ("descriptors", CHOSEN)}
        config |= self._chosen
        added, left_out = settle(config)
        add_keys(config, added)
        self.config = config
        self._say_once([*notices.getvalue().splitlines(), *left_out])
        return settings

    def _save(self, settings: dict[str, Any]) -> None:
        save_configuration(self._folder, self.file, settings)
        self._folder.begin()
        keep_descriptor(self.config, self._descriptor)
        if "gpus" not in read_record(self.config):  # a later plain audit then takes the same network, and the cached features
            update_record(self.config, {"gpus": 0})

    def _listed(self, snapshot: Snapshot) -> Samples:
        if not snapshot.complete:
            return {}
        name, model = self.model
        # Half an array would change the range of values of the others.
        growing = (path for path in snapshot.unfinished if may_become_sample(path) or ARRAY_SUFFIX.search(path.name))
        unfinished = [path.relative_to(model["path"]).as_posix() for path in growing]
        excluded = [*model.get("exclude", ()), *(f"/{glob.escape(file)}" for file in unfinished)]
        model = model | {"exclude": excluded, "captions": "sidecar"}  # the first prompt may come at any time
        model["training_sizes"] = self._sizes  # and so may the first sheet
        try:
            listed = list_searched(name, model)
        except VidmemError:
            inputs = Inputs(model)
            if any(not inputs.is_input(item.name, item) for item in footage_of(as_source(name, model))):
                raise
            return {}
        samples = {}
        for made in listed:
            states = [snapshot.complete.get(Path(file)) for file in files_of(*made.item.place)]
            if None not in states:  # else it has appeared after the snapshot
                samples[key_of(made, states)] = made
        return samples

    def _say_once(self, lines: list[str]) -> None:
        for line in lines:
            if line not in self._said:
                print(line, file=sys.stderr)
        self._said.update(lines)
