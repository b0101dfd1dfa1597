"""Give a configuration the defaults that the command and `scan` have, and let a stored run keep those that it began with.

The schema states the fixed defaults. The others follow from the data (data_defaults.py) and from the models (saved_model.py).
A key that the configuration or its preset states always wins.

Special cases:
    * A run records these defaults beside its sharding. They bind once it has results, and those of a model once it has samples.
    * `keep_frames: true` and several `windows` ask for windows, because whole videos have neither.
    * A section `controls` with any key, and a paper's preset, take the numbers of controls from the schema.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from functools import cached_property
from typing import TYPE_CHECKING, Any

from ..._base.json_objects import section
from ..._base.machine.faults import suppress_file_faults
from ..._config.completion import over_preset, preset_of
from ..._config.schema import Config, fill_defaults
from ..._run import paths
from ..._run.record import folder_of, has_stored_work, read_record, update_record
from ..._upgrade.defaults import former_defaults
from ...errors import VidmemError
from .user_edits import flat_values

if TYPE_CHECKING:
    from .data_defaults import AuditData

OF_MODEL = ("size", "frames", "fps", "steps", "guidance", "first_frame", "prompts.limit", "samples", "unconditional")
"""Keys of a model that follow from its pipeline."""
RECORDED = "defaults"
"""Key of the run's record."""

Defaults = dict[str, Any]
"""Key, such as 'models.mine.steps' -> its value; None where the default of the schema holds."""


def add_defaults(config: Config, schema: Config, is_job: bool = False) -> Defaults | None:
    """Set the keys that a configuration leaves open, and whose defaults the schema cannot know.

    Args:
        config: a configuration that the schema accepts; changed in place.
        is_job: whether this is the process of a job. It takes what the start of its run has recorded.

    Returns:
        What the run must record; None for a run from before such records, which keeps the defaults of its time.
    """
    record, root = read_record(config), folder_of(config)
    has_results = has_stored_work(root)
    if record and RECORDED not in record and has_results:
        for key, value in former_defaults(config).items():
            if _is_open(config, schema, key):
                _set(config, key, value)
        return None

    recorded = record.get(RECORDED, {})
    pipelines = {
        f"models.{name}.pipeline": keys["pipeline"] for name, keys in section(config, "models").items() if "pipeline" in keys
    }

    def binds(key: str, value: Any) -> bool:
        part, *names = key.split(".")
        if part != "models":
            return has_results
        if names[-1] == "captions":  # the first prompt of a folder may come at any time
            return has_results and value != "none"
        of_pipeline = f"models.{names[0]}.pipeline"  # the settings of another pipeline would not fit
        return recorded.get(of_pipeline) == pipelines.get(of_pipeline) and bool(
            (paths.SET / "*").find(root, set=f"generated-{names[0]}")
        )

    defaults = {key: value for key, value in recorded.items() if is_job or binds(key, value)} | pipelines
    usual = _UsualValues(config, schema)
    for key in _keys(config):
        if _is_open(config, schema, key):
            if key not in defaults:
                defaults[key] = usual.of(key)
            _set(config, key, defaults[key])
    return defaults


def keep_defaults(config: Config, defaults: Defaults | None) -> None:
    """Record the result of add_defaults, for the jobs of this start and for later starts."""
    if defaults is not None:
        update_record(config, {RECORDED: defaults})


def model_notices(config: Config, defaults: Defaults) -> Iterator[str]:
    """Yield a line for each model whose steps or guidance come from its pipeline."""
    for name, model in config["models"].items():
        keys = [key for key in OF_MODEL if (value := defaults.get(f"models.{name}.{key}")) and value == model.get(key)]
        if {"steps", "guidance"} & {*keys}:
            yield f"models.{name} takes the usual settings of its pipeline: {', '.join(f'{key} {model[key]}' for key in keys)}."


def _keys(config: Config) -> Iterator[str]:
    """Yield the keys whose defaults are not in the schema. Each may depend on those before it."""
    models = config.get("models", {})
    for name, model in models.items():
        yield from (f"models.{name}.{key}" for key in (OF_MODEL if model["kind"] == "diffusers" else ["captions"]))
    if corpora := _searched(config):
        yield from ("coverage", *(f"corpora.{name}.frames" for name in corpora), "first_pass")
        yield from ("controls", "report.pairs", "gpus") if models else ()


def _searched(config: Config) -> list[str]:
    """The corpora that are searched. A wrong name gets its error when the configuration is completed."""
    named = {config.get("duplicates"), *(model["corpus"] for model in config.get("models", {}).values())}
    return [name for name in config["corpora"] if name in named]


def _is_open(config: Config, schema: Config, key: str) -> bool:
    *above, name = key.split(".")
    return name not in section(over_preset(preset_of(config, schema), config), *above)


def _set(config: Config, key: str, value: Any) -> None:
    """Set a key in copies of its sections, which an alias of YAML may share with another model."""
    if value is None:
        return
    top, *below = key.split(".")
    if not below:
        config[top] = value
        return
    config[top] = dict(config.get(top, {}))
    _set(config[top], ".".join(below), value)


class _UsualValues:
    """Today's defaults of a configuration. Its data and its models are looked at only if a key needs that."""

    def __init__(self, config: Config, schema: Config) -> None:
        self._config = config
        self._schema = schema
        self._of_models: dict[str, Mapping[tuple[str, ...], Any]] = {}

    def of(self, key: str) -> Any:
        """The default of one of the keys of `_keys`."""
        from .data_defaults import PAIRS

        config, is_standard = self._config, self._config.get("preset", "standard") == "standard"
        match key.split("."):
            case ["models", name, "captions"]:
                return self._captions(name)
            case ["models", name, *below]:
                return self._of_model(name).get(tuple(below))
            case ["coverage"]:
                return self._coverage()
            case ["corpora", name, "frames"]:
                return self._data[name].frames(self._coverage_in_force)
            case ["first_pass"]:
                return "auto" if any(data.first_pass(self._coverage_in_force) for data in self._data.values()) else None
            case ["controls"] if is_standard:
                return max((data.controls() for data in self._data.values()), key=lambda one: (one["clips"], one["camera"]))
            case ["report", "pairs"] if is_standard and self._coverage_in_force == "whole":
                return PAIRS if any(data.has_videos for data in self._data.values()) else None
            case ["gpus"] if is_standard and "preset" not in config.get("descriptors", {}):
                return "all"
        return None

    @property
    def _coverage_in_force(self) -> str:
        return over_preset(preset_of(self._config, self._schema), self._config)["coverage"]

    @cached_property
    def _data(self) -> dict[str, AuditData]:
        from .data_defaults import data_of_corpus

        filled = fill_defaults(self._config, self._schema, self._schema)
        return {name: data_of_corpus(filled, name) for name in _searched(self._config)}

    def _coverage(self) -> str:
        if self._config.get("first_pass") is True or "duplicates" in self._config:
            return "whole"
        for corpus in (self._config["corpora"][name] for name in _searched(self._config)):
            if corpus.get("keep_frames") or any(source.get("windows", 1) > 1 for source in corpus["sources"]):
                return "windows"
        return "whole" if any(data.coverage == "whole" for data in self._data.values()) else "windows"

    def _captions(self, name: str) -> str | None:
        from ..listing.samples.listing import is_folder
        from .data_defaults import captions_of, sample_items

        model = fill_defaults(self._config, self._schema, self._schema)["models"][name]
        with suppress_file_faults(VidmemError, OSError, ValueError):  # the checks of a run explain it
            if is_folder(model):
                return captions_of(sample_items(name, model))
        return None

    def _of_model(self, name: str) -> Mapping[tuple[str, ...], Any]:
        from .saved_model import usual_keys

        if name not in self._of_models:
            self._of_models[name] = flat_values(usual_keys(self._config["models"][name]))
        return self._of_models[name]
