"""The weights, models and data sets that an audit downloads, with their sizes."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

from ..._config.audit import Audit
from ..._config.model_locations import hub_repository, model_places, named_file, named_models
from ..._config.schema import Config
from ..._inputs.listing.hub_datasets import located
from ..._models.kept_conversions import kept_record
from ..._weights.choice import network_of
from ..._weights.fetch import cached_weights
from ..._weights.of_run import file_of
from ..._weights.pinned import Network, published_file
from ...errors import VidmemError


def weight_names(config: Config) -> list[str]:
    """Names of the weights for the descriptors, those of the inversions, too, and for the flow."""
    return Audit(config).all_weights


def presets_of(config: Config) -> list[str]:
    """Descriptors that an audit uses: the one of its clips, and those of its inversions."""
    own = [inversion["descriptor"] for inversion in config["inversions"].values()]
    return list(dict.fromkeys([config["descriptors"]["preset"], *own]))


def download_of(network: Network) -> tuple[str, int | None] | None:
    """Where weights would be downloaded from, and their size in bytes if it is known; None if no download gives them."""
    if repository := network.encoder.get("repository"):
        return f"hub repository {repository}", None
    published = published_file(network)
    return (published.url or f"hub repository {published.repository}", published.size) if published else None


def download_rows(config: Config, results: Path) -> list[dict]:
    """What the fetch stage downloads (weights, models and data sets), from where, and the size in bytes if it is known."""
    rows = []
    for name in weight_names(config):
        network = network_of(config, name)
        is_here = file_of(config, name, results).is_file() or "function" in network.encoder
        local = "here" if is_here else network.path or cached_weights(network)
        source, size = (str(local), 0) if local else download_of(network) or ("no such file", None)
        rows.append({"what": name, "from": source, "bytes": size})
    rows += _model_rows([model for model in named_models(config).values() if "trained" not in model])
    sources = [source for corpus in config["corpora"].values() for source in corpus["sources"]]
    return rows + [_data_set_row(source) for source in sources if source["repository"]]


def _model_rows(models: Sequence[Config]) -> list[dict]:
    """Downloads of models, each once: saved pipelines, bases of conversions, components and official checkpoints."""
    rows = []
    places = (place for model in models for place in model_places(model).values())
    for path, local in sorted({(str(named_file(path, name) or path), Path(path).is_dir()) for path, _, name in places}):
        absent = "hub repository" if hub_repository(path) else "no such folder"
        rows.append({"what": path, "from": "here" if local else absent, "bytes": 0 if local else None})
    official = [(model["checkpoint"], Path(model["path"])) for model in models if "checkpoint" in model]
    for path in sorted({checkpoint["file"] for checkpoint, folder in official if not kept_record(checkpoint, folder)}):
        there = Path(path).is_file()
        rows.append({"what": path, "from": "here" if there else "no such file", "bytes": 0 if there else None})
    return rows


def _data_set_row(source: Config) -> dict:
    try:
        located(source)
    except VidmemError:
        return {"what": source["repository"], "from": "data set of the hub", "bytes": None}
    return {"what": source["repository"], "from": "here", "bytes": 0}
