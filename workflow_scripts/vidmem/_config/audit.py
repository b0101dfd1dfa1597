"""What the configuration says of an audit: its names, sets of clips, files, and the keys that decide each result.

This module uses the standard library only, because the workflow imports it in every job.
"""

from __future__ import annotations

import os
from collections.abc import Iterable, Mapping, Sequence
from functools import cached_property
from itertools import combinations_with_replacement
from pathlib import Path
from typing import Any

from .._base.code_digest import digest_files
from .._run import paths
from .._run.paths import RunPath
from .coverage import has_only_pairs, is_whole, searched_corpora
from .descriptors import CHOSEN, OPEN, runs_in_torch, weights_name
from .first_pass import stored_estimator, stored_preset
from .gate_limits import GIVEN_LIMITS
from .schema import Config
from .sharding import FITTED, SHARDING, CorpusSize, sharding_of

FEATURES = {
    "content": (paths.DESCRIPTORS, paths.DESCRIPTOR_ROWS),
    "motion": (paths.FLOWS, paths.FLOW_ROWS),
    "regions": (paths.REGIONS, paths.REGION_ROWS),
}
"""Kind of memorization -> the array of the features that measure it, and the table of its rows."""
LISTED_SHARDS = {
    "clips": {"clips": paths.CLIP_TABLE},
    "frames": {"clips": paths.CLIP_TABLE, "frames": paths.FRAMES},
    "content": {"clips": paths.CLIP_TABLE, "descriptors": paths.DESCRIPTORS, "rows": paths.DESCRIPTOR_ROWS},
    "motion": {"clips": paths.CLIP_TABLE, "flows": paths.FLOWS, "pooled": paths.POOLED_FLOWS, "pairs": paths.FLOW_ROWS},
    "regions": {"clips": paths.CLIP_TABLE, "descriptors": paths.REGIONS, "rows": paths.REGION_ROWS},
}
"""Files that a list of shards names: kind of list -> name of a group of files -> their path.

Regions are described as frames are. So their list has the groups of that of the content, and is read as one.
"""
MODEL_RULES = ("generate_clips", "probe_guidance", "mitigate_clips", "invert_images", "probe_model")
"""Rules that load a diffusion model. Their work is network evaluations."""
RECIPES: dict[str, int | str] = {
    "generate_clips": 5,
    "train_model": 2,
    "invert_images": 6,
    "probe_guidance": 4,
    "mitigate_clips": 3,
    "read_corpus": 4,
    "read_features": 5,
    "list_shards": "709328a5fda3",
    "list_prompts": 2,
    "list_negatives": 2,
    "fit_detectors": 4,
    "convert_model": 2,
    "fit_background": "fdc83846c9d9",
    "train_index": "519eea05d17f",
    "fill_index": "7347eb6d2c18",
    "merge_index": "ee701a8650c4",
    "cluster_corpus": "02df173540e2",
    "link_clips": 1,
    "compare_captions": 1,
    "compute_flow": "56e4856f34ba",
    "describe_frames": "ca7f0502a49a",
    "probe_model": 3,
    "read_generated": "5ade739e3313",
    "train_autoencoder": "dda711033e49",
    "read_videos": 1,
    "read_samples": 1,
    "flow_videos": 1,
}
"""Recipes (versions) of the stages that take hours, and of the stages that feed them.

A finished result stays valid while its recipe stays. Somebody changes a recipe by hand when a change of the code alters the
result. A test compares the output of each such stage with that of its recipe. Every other stage states a digest of its code
instead, and runs again by itself when its code changes. The fetch stage states neither: hashes and commits pin what it brings.

The recipes that look like digests are digests of the code at the time they became recipes: results of that time stay valid.
"""
FLOW_FOLLOWS = "VIDMEM_FLOW_FOLLOWS"
"""Variable by which a run tells its jobs that it will compute flow. A parameter would rerun them when the target changes."""
PAIRED = "paired-"
"""Start of the names of the shards that hold the flow of a corpus, where only its paired videos have any."""
PLAYED = 4
"""Playable clips of a model: its best matches."""
CALIBRATED = "calibrated"
"""Value of a threshold that the configuration leaves to the calibration."""
UNGENERATED = (
    "label", "corpus", "prompts", "kind", "unconditional", "batch", "offload", "checkpoint", "base_revision", "trained_steps",
    "device_map", "trained",
)  # fmt: skip
OPTIONAL = ("vae", "compile", "components", "first_frame", "drop_frames", "arguments", "adapters", "words", "weights")
BY_CLASS = ("DiTPipeline", "ConsistencyModelPipeline")
"""Pipelines that take a class in place of a prompt."""
_PACKED = (".npy", ".npz", ".zip", ".tar", ".gz", ".tgz", ".bz2", ".tbz2", ".xz", ".txz")
_TENSORS = (".pt", ".pth", ".pkl", ".pickle", ".safetensors", ".bin", "")
NOT_INVERTED = ("label", "corpus", "checkpoint", "slots", "offload", "study", "base_revision")


def is_small(size: Sequence[int], corpus: Sequence[int]) -> bool:
    """Whether generated frames are at most half as high and as wide as those of the corpus.

    >>> is_small([32, 32], [256, 256]), is_small([320, 512], [256, 256])
    (True, False)
    """
    return all(2 * side <= other for side, other in zip(size, corpus, strict=True))


class Audit:
    """Names and files of a configured audit.

    Attributes:
        config: completed configuration.
        run: name of the audit.
        root: folder of everything that the audit makes, `results/<run>`.
        models: names of all audited models.
        prompted: names of the models that generate here.
        from_files: names of the models whose clips were generated elsewhere.
        guided: names of the models for which detection is defined.
        inversions: names of the inverted models.
        mitigations: name of a mitigation -> its keys in the configuration.
        loaded: name of a model that is loaded here -> its keys in the configuration.
        converted: names of the models that are converted from an official checkpoint.
        conversions: name of a folder of converted files -> name of a model that is loaded from it.
        audited: names of the corpora that models are audited against.
        inverted: names of the corpora whose images are inverted.
        read: names of all corpora that are audited or inverted.
        kinds: what the audit gives a verdict on; each is a section of the configuration.
        streamed: names of the corpora whose frames are not stored.
        shards: numbers of the shards of the corpus that has the most, as text; see shards_of.
        sample_shards: numbers of the shards of every set that is no corpus, as text.
        region_shards: the same where regions are looked up; else none.
        only_pairs: whether motion is compared in pairs alone.
        paired_shards: names of the shards of a corpus's paired videos.
    """

    def __init__(self, config: Config):
        self.config, self.run = config, config["run"]
        self.root = paths.run_folder(self.run)
        models = config["models"]
        self.models = list(models)
        self.prompted = [name for name in models if models[name]["kind"] == "diffusers"]
        self.from_files = [name for name in models if models[name]["kind"] == "files"]
        self.guided = [name for name in self.prompted if not models[name]["unconditional"]]
        self.guided = [name for name in self.guided if models[name]["pipeline"] not in BY_CLASS]
        self.inversions, self.mitigations = list(config["inversions"]), config["mitigations"]
        self.loaded = {name: models[name] for name in self.prompted} | config["inversions"]
        self.converted = [name for name, model in self.loaded.items() if "checkpoint" in model]
        self.conversions = {Path(self.loaded[name]["path"]).name: name for name in reversed(self.converted)}
        self.trained = [name for name, model in self.loaded.items() if "trained" in model]
        self.audited = searched_corpora(config)
        self.inverted = sorted({inversion["corpus"] for inversion in config["inversions"].values()})
        self.read = sorted({*self.audited, *self.inverted})
        self.streamed = [name for name, corpus in config["corpora"].items() if not corpus["keep_frames"]]
        self.whole = self.audited if is_whole(config) else []  # corpora whose videos are searched whole
        self.unstored = [f"corpus-{name}" for name in self.streamed]  # sets whose frames are read again
        self.unstored += [f"generated-{name}" for name in self.from_files if self.whole]
        self.kinds = ["content", "motion", *(["regions"] if config["regions"]["use"] else [])]
        self.shards = [str(shard) for shard in range(config["shards"])]
        self.sample_shards = [str(shard) for shard in range(config["sample_shards"])]
        self.region_shards = self.sample_shards if "regions" in self.kinds else []
        self.only_pairs = has_only_pairs(config["motion"])
        self.paired_shards = [PAIRED + shard for shard in self.sample_shards]

    # What is computed, and with which keys and weights.

    @property
    def descriptor_weights(self) -> str:
        """Name of the weights of the descriptor."""
        return weights_name(self.config["descriptors"]["preset"])

    def inverted_weights(self, name: str) -> str:
        """Name of the weights of the descriptor for the tests of an inversion."""
        return weights_name(self.config["inversions"][name]["descriptor"])

    @property
    def all_weights(self) -> list[str]:
        """Names of all weights that the audit fetches."""
        return list(dict.fromkeys([self.descriptor_weights, *map(self.inverted_weights, self.inversions), *self.flow_weights]))

    @property
    def descriptor_gpus(self) -> int:
        """GPUs of a job that describes frames: 0 for the presets that ONNX Runtime computes on the CPU."""
        return int(runs_in_torch(self.config["descriptors"]["preset"]))

    @cached_property
    def flow_weights(self) -> list[str]:
        """Names of the weights of the flow estimator; DIS needs none, and no GPU."""
        estimator = self.config["flow"]["estimator"]
        return [] if estimator == "dis" else [estimator.replace("-", "_")]

    @cached_property
    def motion_search(self) -> Config:
        """Keys of the motion metric that a search depends on. The threshold is no such key: a new one needs no new search."""
        return {key: self.config["motion"][key] for key in ("metric", "k", "cosine", "pairing", "filter", "views")}

    @cached_property
    def index(self) -> Config:
        """Keys of the search that an index depends on. A new number of candidates needs no new index."""
        return {key: self.config["search"][key] for key in ("index", "parameters", "train", "motion_grid", "block")}

    @cached_property
    def regions(self) -> Config:
        """Keys of the regions that their descriptors depend on. A new threshold needs no new descriptors."""
        return {key: self.config["regions"][key] for key in ("use", "scales", "overlap", "frames", "min_information")}

    @cached_property
    def background_files(self) -> list[str]:
        """Background of another audit, if the user gives one."""
        listed = self.config["motion"]["background"]["file"]
        return [listed] if listed else []

    @cached_property
    def labelled(self) -> list[str]:
        """Names of the sets whose clips a human label may name."""
        return [f"corpus-{corpus}" for corpus in self.audited] + [f"generated-{model}" for model in self.models]

    def is_calibrated(self) -> bool:
        """Whether the configuration leaves a threshold to the calibration."""
        return any(self.config[kind]["threshold"] == CALIBRATED for kind in self.kinds)

    def model(self, name: str) -> Config:
        """Keys of an audited or inverted model in the configuration."""
        return self.config["models"].get(name) or self.config["inversions"][name]

    def models_of(self, corpus: str, names: Iterable[str]) -> list[str]:
        """The given models that are audited against a corpus."""
        return [name for name in names if self.config["models"][name]["corpus"] == corpus]

    def preset_of(self, clips: str) -> str:
        """Preset of the descriptors of a set of clips; see preset_named.

        Large frames do not resemble small ones. So where every model of the corpus makes clips of at most half its size, all
        frames are compared at the size of the models. Regions of a frame are compared at their own size.
        """
        preset, corpus = self.config["descriptors"]["preset"], self.corpus_of(clips)
        made = [model["size"] for model in self.config["models"].values() if model["corpus"] == corpus]
        if (
            not made
            or "regions" in self.kinds
            or not all(is_small(size, self.config["corpora"][corpus]["size"]) for size in made)
        ):
            return preset
        return f"{preset} at {max(size[0] for size in made)}x{max(size[1] for size in made)}"

    def stored_preset_of(self, clips: str) -> str:
        """The same for its stored descriptors, which a first pass computes at a smaller size."""
        return self.preset_of(clips).replace(self.config["descriptors"]["preset"], stored_preset(self.config))

    @cached_property
    def stored_flow(self) -> Config:
        """The section `flow`, with the estimator of the stored flow."""
        return self.config["flow"] | {"estimator": stored_estimator(self.config)}

    def corpus_of(self, clips: str) -> str:
        """Corpus that a set of clips is compared with.

        Args:
            clips: name of the set, such as 'generated-mine', 'mitigated-less', 'controls-films' or 'corpus-films'.
        """
        kind, _, name = clips.partition("-")
        model = self.mitigations[name]["model"] if kind == "mitigated" else name
        return self.config["models"][model]["corpus"] if kind in ("generated", "mitigated") else name

    def source(self, corpus: str, name: str) -> Config:
        """Keys of a source of a corpus that decide what the fetch stage downloads."""
        sources = {source["name"]: source for source in self.config["corpora"][corpus]["sources"]}
        return {key: sources[name][key] for key in ("name", "repository", "revision", "path", "fetch")}

    def footage(self, corpus: str) -> Config:
        """Keys of a corpus that change its frames."""
        return {key: value for key, value in self.config["corpora"][corpus].items() if key != "keep_frames"}

    @cached_property
    def moving(self) -> list[str]:
        """Audited models that make videos and are compared with videos."""
        corpora = self.config["corpora"]
        both = {name: (model["frames"], corpora[model["corpus"]]["frames"]) for name, model in self.config["models"].items()}
        return [name for name, frames in both.items() if min(frames) > 1]

    def frame_size(self, clips: str) -> list[int]:
        """Height and width of the frames of a set of clips, in pixels."""
        kind, _, name = clips.partition("-")
        model = self.mitigations[name]["model"] if kind == "mitigated" else name
        return self.config["models" if kind in ("generated", "mitigated") else "corpora"][model]["size"]

    def described(self, name: str) -> Config:
        """What exhibits say about a model; see described."""
        return described(name, self.config["models"][name])

    # Sizes.

    def size_of(self, corpus: str) -> CorpusSize:
        """The approximate size of a corpus, as the start of the run has measured it."""
        return sharding_of(self.config, corpus).size

    def shard_count(self, corpus: str) -> int:
        """Number of the shards of a corpus."""
        return sharding_of(self.config, corpus).shards

    def shards_of(self, clips: str, kind: str = "content") -> list[str]:
        """Names of the shards in which a set of clips has one kind of features. Most are numbers."""
        role, _, name = clips.partition("-")
        if role == "corpus" and kind == "motion" and self.only_pairs:
            return self.paired_shards
        return [str(shard) for shard in range(self.shard_count(name))] if role == "corpus" else self.sample_shards

    def slices_of(self, corpus: str) -> list[str]:
        """Numbers of the slices in which the motion of a corpus is scanned, as text. A slice is a group of shards."""
        return [str(number) for number in range(sharding_of(self.config, corpus).slices)]

    def blocks_of(self, corpus: str) -> int:
        """Number of the blocks in which a corpus is curated; 0 if one job curates it."""
        return self.config["curation"].get("blocks", sharding_of(self.config, corpus).blocks)

    def tiles_of(self, corpus: str) -> list[str]:
        """Names of the pairs of these blocks, such as '0-1'. A block is paired with itself, too."""
        return [f"{first}-{second}" for first, second in combinations_with_replacement(range(self.blocks_of(corpus)), 2)]

    @property
    def clustered_kind(self) -> str:
        """Kind of the features by which the curation finds near-duplicates."""
        return {"frames": "content", "regions": "regions"}[self.config["curation"]["by"]]

    def is_large(self, corpus: str) -> bool:
        """Whether one job cannot scan the motion of a corpus, so that it has several slices."""
        return sharding_of(self.config, corpus).slices > 1

    # Files.

    def path(self, path: RunPath, /, **fields: object) -> str:
        """A path of this run. In a rule, the fields that are left open are its wildcards."""
        return path.at(self.root, **fields)

    def each(self, path: RunPath, /, **fields: str | Iterable[object]) -> list[str]:
        """Paths of this run; see RunPath.each."""
        return path.each(self.root, **fields)

    def clip_table(self, clips: str, shard: str) -> str:
        """Path of a shard's clip table. That of paired videos has another ending, so that the others have each clip once."""
        return self.path(paths.PAIRED_CLIP_TABLE if shard.startswith(PAIRED) else paths.CLIP_TABLE, set=clips, shard=shard)

    def stored_frames(self, clips: str, shard: str) -> list[str]:
        """Path of the frames of a shard; none for a set whose frames are read again."""
        return [] if clips in self.unstored else self.each(paths.FRAMES, set=clips, shard=shard)

    def lists(self, kind: str, sets: Iterable[str]) -> list[str]:
        """Paths of the lists of shards of sets. A job that reads whole sets takes one list a set, not one file a shard."""
        return self.each(paths.SHARD_LIST, set=sets, kind=kind)

    def shard_list(self, kind: str, clips: str) -> str:
        """Path of the list of shards of one set."""
        return self.path(paths.SHARD_LIST, set=clips, kind=kind)

    def corpus_list(self, kind: str, corpus: str) -> str:
        """Path of the list of shards of one corpus."""
        return self.shard_list(kind, f"corpus-{corpus}")

    def listed_shards(self, clips: str, kind: str, shards: Sequence[str] | None = None) -> dict[str, list[str]]:
        """Files of a list of shards, by the name of their group. The group of frames is empty where none are stored.

        Args:
            shards: some shards of the set; by default all.
        """
        shards = self.shards_of(clips, kind) if shards is None else shards
        files = {group: self.each(path, set=clips, shard=shards) for group, path in LISTED_SHARDS[kind].items()}
        files["clips"] = [self.clip_table(clips, shard) for shard in shards]
        if kind == "motion" and self.whole:  # these flows are pooled already
            files["pooled"] = files["flows"]
        if kind == "frames" and clips in self.unstored:
            files["frames"] = []
        return files

    def shards_of_part(self, clips: str, part: int, kind: str) -> list[str]:
        """The shards of a set that one search looks up.

        A search reads the whole corpus. So a set is cut into no more parts than there are sample shards.
        A corpus may have fewer shards than that, and its spare parts have none.
        """
        return self.shards_of(clips, kind)[part :: len(self.sample_shards)]

    def looked_up(self, clips: str, part: int, kind: str) -> dict[str, list[str]]:
        """The clip tables, arrays and row tables of one part of a set. A spare part gets the first shard, for its columns.

        Args:
            kind: one of FEATURES.
        """
        shards = self.shards_of_part(clips, part, kind) or ["0"]
        arrays, rows = FEATURES[kind]
        return {
            "query_clips": [self.clip_table(clips, shard) for shard in shards],
            "query_arrays": self.each(arrays, set=clips, shard=shards),
            "query_rows": self.each(rows, set=clips, shard=shards),
        }

    def scanned_motion(self, clips: str) -> list[str]:
        """Path of the candidates that the slices of a large corpus have for a set; none for a small corpus."""
        is_sliced = self.is_large(self.corpus_of(clips)) and not self.only_pairs
        return self.each(paths.MOTION_CANDIDATES, set=clips) if is_sliced else []

    def paired_motion(self, clips: str) -> list[str]:
        """Path of the pairs of a set, if its motion is compared in these alone; else none."""
        return self.each(paths.PAIRS, set=clips) if self.only_pairs else []

    def pairs_of_samples(self, corpus: str) -> list[str]:
        """The same for all sets of samples that are compared with a corpus, also the mitigated ones."""
        mitigated = [f"mitigated-{name}" for name in self.mitigations if self.corpus_of(f"mitigated-{name}") == corpus]
        return [path for clips in (*self.samples_of(corpus), *mitigated) for path in self.paired_motion(clips)]

    def samples_of(self, corpus: str) -> list[str]:
        """The sets of the samples of all models that are audited against a corpus."""
        return [f"generated-{name}" for name in self.models_of(corpus, self.models)]

    def index_files(self, corpus: str, kind: str) -> dict[str, list[str]]:
        """The `index` that a kind of queries goes through, with its lists, and its `certificate`; none for an exact scan."""
        if not self.uses_index(corpus, kind):
            return {"index": [], "certificate": []}
        index = [self.path(path, corpus=corpus, kind=self.compared_with(kind)) for path in (paths.INDEX, paths.INDEX_LISTS)]
        return {"index": index, "certificate": self.each(paths.INDEX_CERTIFICATE, corpus=corpus, kind=kind)}

    def uses_index(self, corpus: str, kind: str) -> bool:
        """Whether a kind of queries goes through an index of a corpus.

        Motion never does in a large corpus: its index would not fit, and the unfiltered scan makes the same products anyway.
        """
        if kind == "motion" and (self.only_pairs or self.is_large(corpus)):
            return False
        return self.config["search"]["method"] == "index"

    @cached_property
    def indexes(self) -> list[str]:
        """Paths of the indexes that an audit leaves. One that no search uses is made only where it is small."""
        small = ["content"] if self.whole else ["content", "motion"]
        return [
            self.path(paths.INDEX, corpus=corpus, kind=kind)
            for corpus in self.audited
            for kind in ("content", "motion")
            if self.uses_index(corpus, kind) or (kind in small and not self.is_large(corpus) and not self.blocks_of(corpus))
        ]

    def compared_with(self, kind: str) -> str:
        """Kind of the features of the references that a kind of queries is compared with: regions often with whole frames."""
        return "content" if kind == "regions" and self.config["regions"]["use"] == "queries" else kind

    def training_files(self, copy: RunPath, stored: RunPath) -> list[str]:
        """Paths of one kind of files in all shards of the corpus that the reference models are trained on.

        If the audit stores no frames of that corpus, the training gets a `copy`: the first window of every video.
        """
        corpus = self.config["train"]["corpus"]
        shards = self.shards_of(f"corpus-{corpus}")
        if corpus in self.streamed:
            return self.each(copy, corpus=corpus, shard=shards)
        return self.each(stored, set=f"corpus-{corpus}", shard=shards)

    def fetched_sources(self, corpus: str) -> list[str]:
        """Paths of the records of the data sets that the fetch stage downloads for a corpus."""
        sources = self.config["corpora"][corpus]["sources"]
        return self.each(paths.CORPUS_RECORD, corpus=corpus, source=[one["name"] for one in sources if one["repository"]])

    def prompt_files(self, model: str) -> list[str]:
        """File with the prompts of a model, if the user gives one."""
        listed = self.config["models"][model].get("prompts", {}).get("file")
        return [listed] if listed else []

    @cached_property
    def negative_files(self) -> list[str]:
        """File with the negative prompts, if the user gives one."""
        listed = self.config["detection"]["negatives"]["file"]
        return [listed] if listed else []

    @cached_property
    def label_files(self) -> list[str]:
        """File with human labels, if the user gives one."""
        return [self.config["labels"]["file"]] if self.config["labels"]["file"] else []

    @cached_property
    def looked_up_file(self) -> list[str]:
        """File that `snakemake find` looks up, if the user gives one."""
        return [self.config["clip"]] if self.config["clip"] else []

    @cached_property
    def collections(self) -> list[str]:
        """Folders or lists of `snakemake collection`: the collection, and clips that no model saw, if the user gives any."""
        return [self.config[key] for key in ("collection", "unseen") if self.config[key]]

    @cached_property
    def asked(self) -> dict[str, Config]:
        """Models that can be asked about a collection, because they run here."""
        return {name: {"label": name, **self.config["models"][name]} for name in self.prompted}

    @cached_property
    def prompt_lists(self) -> list[str]:
        """Paths of the published lists of prompts that the curation adds."""
        return [entry["path"] for entry in self.config["curation"]["lists"]]

    def user_files(self, rule: str, wildcards: Mapping[str, str]) -> list[str]:
        """Files of the user that the jobs of a rule read. The jobs that read a corpus find its folders and lists themselves."""
        if rule == "list_prompts":
            return self.prompt_files(wildcards["model"])
        if rule in ("read_generated", "read_samples"):
            return [self.config["models"][wildcards["model"]]["path"]]
        files = {
            "list_negatives": self.negative_files,
            "curate_prompts": self.prompt_lists,
            "show_labels": self.label_files,
            "show_paper": self.label_files,
            "list_paired_videos": self.label_files,
            "write_duplicates": self.label_files,
            "write_content": self.label_files,
            "decide": self.label_files,
            "fit_background": self.background_files,
            "find": self.looked_up_file,
            "collection": self.collections,
        }
        return files.get(rule, [])


def audited_keys(config: Config) -> Config:
    """The keys that say what was audited, whose hash a verdict states.

    Hints, the cache, and what find and gate are asked for, are left out, beside those that shown_keys leaves out.
    """
    left_out = ("clip", "clip_levels", "against", GIVEN_LIMITS, "cache", SHARDING)
    return {key: value for key, value in shown_keys(config).items() if key not in left_out}


def shown_keys(config: Config) -> Config:
    """The keys that the page shows.

    It leaves out keys that change no finding: an estimate plans with another value of FITTED, and would count the page as due.
    It also leaves out the place of the file that --weights names, because results state the hash of their weights.
    """
    shown = {key: value for key, value in config.items() if key not in ("estimate", "obtain", FITTED, OPEN, CHOSEN)}
    return shown | {"weights": {name: given for name, given in config["weights"].items() if name != "descriptors"}}


def described(name: str, model: Config) -> Config:
    """What exhibits say about a model: its label, its corpus, and whether it takes a prompt."""
    trained = {"trained_steps": model["trained_steps"]} if model.get("trained_steps") is not None else {}
    return {"label": model.get("label", name), "corpus": model["corpus"], "prompted": is_prompted(model), **trained}


def is_prompted(model: Config) -> bool:
    """Whether a model takes prompts. For clips generated elsewhere: whether they come with prompts."""
    return not model.get("unconditional", 0) and not (model.get("captions") == "none" and _has_no_list(model))


def _has_no_list(model: Config) -> bool:
    """Whether samples lie in a folder, an archive or an array."""
    path = Path(model["path"])
    return path.is_dir() or path.suffix.lower() in _PACKED or (path.is_file() and path.suffix.lower() in _TENSORS)


def generation_keys(model: Config) -> Config:
    """Keys of a model that change what it generates.

    Its label, prompts, corpus and the settings of the machine are left out. An optional key counts only where it has a value:
    so a new optional key leaves earlier results valid.
    """
    return _stated(model, UNGENERATED)


def _stated(model: Config, left_out: Sequence[str]) -> Config:
    """Keys of a model without some, and without optional keys that have no value."""
    kept = {key: value for key, value in model.items() if key not in left_out}
    return {key: value for key, value in kept.items() if value not in (None, False, {}, []) or key not in OPTIONAL}


def probe_keys(model: Config, told_rate: bool | None) -> Config:
    """Keys of a model that change its first denoising step.

    Args:
        told_rate: whether the network takes the frame rate as an input; None where this is unknown.
    """
    beside = ("fps", "samples") if told_rate is False else ("samples",)
    return {key: value for key, value in generation_keys(model).items() if key not in beside}


def inversion_keys(inversion: Config) -> Config:
    """Keys of an inversion that change its scores."""
    keys = _stated(inversion, NOT_INVERTED)
    if absent_group_lists(inversion):
        del keys["groups"]
    return keys | ({"listed": digest_files(*lists)} if (lists := _group_lists(keys)) else {})


def _group_lists(inversion: Config) -> list[str]:
    groups = inversion.get("groups", {})
    return [groups] if isinstance(groups, str) else sorted(own["list"] for own in groups.values() if "list" in own)


def absent_group_lists(inversion: Mapping[str, Any]) -> list[str]:
    """The optional lists of an inversion's groups that the user does not have. It then draws its images without groups."""
    groups = inversion.get("groups")
    lists = [own["list"] for own in groups.values() if own.get("optional")] if isinstance(groups, Mapping) else []
    return [path for path in lists if not os.path.isfile(path)]
