"""The cost model: the time and memory of a job are sums of its quantities times the rates of costs.yaml."""

from __future__ import annotations

import math
from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping
from functools import cache
from itertools import combinations_with_replacement
from pathlib import Path
from types import MappingProxyType
from typing import NamedTuple

from ..._config.audit import Audit
from ..._config.descriptors import INTERCHANGEABLE, SSCD, weights_name, with_network
from ..._config.dimension import TYPICAL_DIMENSION
from ..._config.first_pass import stored_estimator, stored_preset
from ..._models.fitting.choice import configured_loading
from ..._models.fitting.denoiser_time import counted_pass_s
from ..._models.fitting.machines import UNSEEN_GPU, Machine
from ..._models.saved_files import with_commits
from ..._run import paths
from .gpus import gpu_uses
from .quantities import Quantities, SetSize
from .table import cost_table, costs_of

Wildcards = Mapping[str, str]
LONGEST_CPU_JOB_S = 4 * 3600
"""A job gets more threads until it ends within this time on a slow core."""
LONGEST_GPU_WAIT_S = 120
"""A job that holds a GPU also gets more threads until its CPU work is shorter than this, or than the work of its GPU."""
LARGEST_PIXEL_MODEL = 64
"""Side in pixels up to which a model is taken to have no autoencoder."""
PIXEL_MODEL_FACTOR = 10
"""Such a denoiser sees 64 times the positions of a latent one, and is assumed to have a sixth of its parameters."""


class Cost(NamedTuple):
    """CPU seconds of all threads together, GPU seconds, and peak memory in MB without the weights of a diffusion model."""

    cpu_s: float
    gpu_s: float
    memory_mb: float


class Term(NamedTuple):
    """A part of the work of a rule.

    Attributes:
        quantity: its key in costs.yaml.
        amount: the product of its quantities.
        seconds_each: seconds for each unit of that.
        device: 'cpu' or 'cuda'.
    """

    quantity: str
    amount: float
    seconds_each: float
    device: str


class CostModel:
    """Predicts the jobs of an audit. Rules have their own names here, without the prefix of a module.

    Args:
        amounts: see Quantities.
        has_gpu: whether jobs that ask for a GPU get one. With `device: cpu` none does.
        own_environments: see why_on_cpu.
        card: the GPU for which jobs choose their offload. A time limit must hold on a small one.

    Attributes:
        gpu_rates: the throughput of a GPU that is assumed.
    """

    def __init__(
        self,
        audit: Audit,
        amounts: Mapping[str, SetSize] = MappingProxyType({}),
        has_gpu: bool = True,
        own_environments: bool = False,
        card: Machine = UNSEEN_GPU,
    ) -> None:
        self.audit = audit
        self.gpu_rates: dict[str, float] = cost_table()["gpu"] | audit.config["estimate"].get("gpu", {})
        self._quantities = Quantities(audit, amounts)
        self._gpu_uses = gpu_uses(audit, own_environments)
        self._card = card
        self._counted_s = cache(self._count_pass)
        self._has_gpu = has_gpu and audit.config["device"] != "cpu"

    def amounts(self, name: str) -> SetSize:
        """The size of a set of clips."""
        return self._quantities.size(name)

    def n_flows(self, name: str) -> float:
        """The flow fields that are stored of a set of clips."""
        return self.amounts(name).pairs * self._quantities.flow_share(name)

    def holds_gpu(self, rule: str) -> bool:
        """Whether the jobs of a rule ask for a GPU."""
        return not self._gpu_uses.isdisjoint(costs_of(rule).gpu)

    def is_known(self, rule: str, wildcards: Wildcards) -> bool:
        """Whether the data of a job could be counted. If not, its prediction is too low."""
        return all(map(self._quantities.is_known, self._sets_of(rule, wildcards)))

    def is_large(self, rule: str, wildcards: Wildcards) -> bool:
        """Whether a job belongs to a corpus that is cut into slices."""
        return any(self.audit.is_large(self.audit.corpus_of(name)) for name in self._sets_of(rule, wildcards))

    # One job. Its number among those that share a subject does not matter, so the wildcards may lack it.

    def job(self, rule: str, wildcards: Wildcards, threads: int | None = None) -> Cost:
        """The cost of a job with some threads; by default with those that it gets on a cluster."""
        terms = self.job_terms(rule, wildcards)
        threads = threads or self.threads(rule, wildcards)
        rates = costs_of(rule).memory_mb
        memory_mb = rates.get("job", 0) + (cost_table()["cuda_mb"] if self._on_gpu(rule) else 0)
        for _, quantities in self._each_set(rule, wildcards):
            quantities |= {"threads": threads, "job": 0}
            memory_mb += sum(rate * _product(term.split(" * "), quantities) for term, rate in rates.items())
        return Cost(_seconds(terms, "cpu"), _seconds(terms, "cuda"), memory_mb)

    def job_terms(self, rule: str, wildcards: Wildcards) -> list[Term]:
        """The parts of the time of a job."""
        rates = costs_of(rule).seconds
        terms = [Term("job", 1, rates.get("job", 0), "cpu")]
        for name, quantities in self._each_set(rule, wildcards):
            shared = self._shared_work(rule, name)
            for term, rate in rates.items():
                factors = term.split(" * ")
                seconds, device = shared[factors.pop()] if factors[-1] in shared else (1, "cpu")
                if term != "job" and (amount := _product(factors, quantities)):
                    terms.append(Term(term, amount, rate * seconds, device))
        return terms

    def threads(self, rule: str, wildcards: Wildcards) -> int:
        """The threads of a job on a cluster."""
        threads, most = costs_of(rule).threads
        if costs_of(rule).scans and self.is_large(rule, wildcards):
            return most
        terms = self.job_terms(rule, wildcards)
        longest_s = LONGEST_CPU_JOB_S / cost_table()["margins"]["cpu"]
        if self._on_gpu(rule):
            longest_s = min(longest_s, max(LONGEST_GPU_WAIT_S, _seconds(terms, "cuda")))
        while threads < most and _seconds(terms, "cpu") / threads > longest_s:
            threads = min(most, 2 * threads)
        return threads

    # All jobs of a rule.

    def subjects(self, rule: str) -> list[dict[str, str]]:
        """The wildcards of a rule's jobs in a whole audit, without the one that splits a subject."""
        row = costs_of(rule)
        if row.wildcard == "inversion":
            return [{"inversion": name} for name in self.audit.inversions]
        if not row.wildcard:
            subjects: list[dict[str, str]] = [{}]
        else:
            names = [name for name in self._all_sets() if name.partition("-")[0] in row.sets]
            if rule in ("read_corpus", "read_features"):  # also the corpora that are only inverted
                names = [f"corpus-{name}" for name in self.audit.read]
            subjects = [{row.wildcard: name if row.wildcard == "set" else name.partition("-")[2]} for name in names]
        if row.by_kind:
            subjects = [subject | {"kind": kind} for subject in subjects for kind in self._indexed_kinds(subject["corpus"])]
        return [one for one in subjects if any(_product(row.when, own) for _, own in self._each_set(rule, one))]

    def pieces(self, rule: str, wildcards: Wildcards) -> list[str]:
        """The values of the wildcard that splits a subject into jobs; [''] if it has one job."""
        row = costs_of(rule)
        if not row.split:
            return [""]
        if row.split == "part" or row.wildcard == "inversion":
            return self.audit.sample_shards
        (name,) = self._sets_of(rule, wildcards)
        if row.split == "shard":
            return self.audit.shards_of(name, "motion" if rule == "flow_videos" else "content")
        if row.split == "slice":
            return self.audit.slices_of(self.audit.corpus_of(name))
        blocks = [str(block) for block in range(self.audit.blocks_of(self.audit.corpus_of(name)))]
        return blocks if row.split == "block" else ["-".join(tile) for tile in combinations_with_replacement(blocks, 2)]

    def terms(self, rule: str) -> list[Term]:
        """The parts of the time of all jobs of a rule."""
        amounts = defaultdict[Term, float](float)
        for subject in self.subjects(rule):
            for term in self.job_terms(rule, subject):
                amounts[term._replace(amount=0)] += term.amount * len(self.pieces(rule, subject))
        return [term._replace(amount=amount) for term, amount in amounts.items()]

    def _all_sets(self) -> list[str]:
        audit = self.audit
        names = {"corpus": audit.audited, "controls": audit.audited, "generated": audit.models, "mitigated": audit.mitigations}
        return [f"{role}-{name}" for role, own in names.items() for name in own]

    def _indexed_kinds(self, corpus: str) -> list[str]:
        return [
            kind for kind in self.audit.kinds if self.audit.path(paths.INDEX, corpus=corpus, kind=kind) in self.audit.indexes
        ]

    def _sets_of(self, rule: str, wildcards: Wildcards) -> list[str]:
        """The sets that a job works on: its own, or every audited corpus."""
        row = costs_of(rule)
        if not row.wildcard:
            return [f"corpus-{name}" for name in self.audit.audited]
        if row.wildcard == "inversion":
            return []
        name = wildcards[row.wildcard]
        return [name if row.wildcard == "set" else f"{row.sets[0]}-{name}"]

    def _each_set(self, rule: str, wildcards: Wildcards) -> Iterator[tuple[str, dict[str, float]]]:
        share = 1 / max(1, len(self.pieces(rule, wildcards)))
        for name in self._sets_of(rule, wildcards):
            yield name, self._quantities.of_job(name, share, wildcards.get("kind", "content"))

    def _on_gpu(self, rule: str) -> set[str]:
        return self._gpu_uses.intersection(costs_of(rule).gpu) if self._has_gpu else set()

    def _shared_work(self, rule: str, name: str) -> dict[str, tuple[float, str]]:
        """Seconds and device of each kind of shared work, in a job of a rule on a set."""
        config = self.audit.config
        shared = cost_table()["shared"]
        presets = shared["describe"]
        on_cpu = shared | {
            "describe": presets.get(_as_sscd(stored_preset(config)), presets["other"]),
            "refine": presets.get(_as_sscd(config["descriptors"]["preset"]), presets["other"]),
            "flow": shared["flow"].get(stored_estimator(config), shared["flow"]["other"]),
        }
        uses = self._on_gpu(rule)
        on_gpu = {}
        if uses & {"descriptors", "pairs", "baseline"}:
            on_gpu["describe"] = on_gpu["refine"] = 1 / self.gpu_rates["descriptors_per_s"]
        if "flow" in uses:
            on_gpu["flow"] = 1 / self.gpu_rates["flows_per_s"]
        if uses & {"search", "index", "index_training"}:
            on_gpu["compare_content"] = 2 * TYPICAL_DIMENSION / (self.gpu_rates["tflops"] * 1e12)
        if model := self._quantities.model_of(name):
            on_gpu["denoise"] = self.evaluation_s(model)
        return {work: (seconds, "cuda" if work in on_gpu else "cpu") for work, seconds in (on_cpu | on_gpu).items()}

    def evaluation_s(self, model: str) -> float:
        """The stated or assumed seconds of a GPU for one pass of one sample through the denoiser of a model."""
        keys = self.audit.model(model)
        assumed = cost_table()["denoiser_s_per_megapixel"] * keys["frames"] * math.prod(keys["size"]) / 1e6
        if max(keys["size"]) <= LARGEST_PIXEL_MODEL:
            assumed *= PIXEL_MODEL_FACTOR
        counted = self._counted_s(model, self.record_of(model).exists())
        return self.audit.config["estimate"]["seconds"].get(model, max(assumed, counted))

    def record_of(self, model: str) -> Path:
        """The file that is written once a model has been fetched."""
        return paths.MODEL_RECORD.below(self.audit.root, model=model)

    def _count_pass(self, model: str, is_fetched: bool) -> float:
        """`is_fetched` only tells the cache that the files may have arrived."""
        if model not in self.audit.loaded:
            return 0
        keys = with_commits(self.audit.model(model), self.record_of(model))
        return counted_pass_s(keys, configured_loading(self.audit.config, model), self._card)


def _product(factors: Collection[str], quantities: Mapping[str, float]) -> float:
    """The product of some quantities. 'not large' is 1 if 'large' is 0, and else 0."""
    return math.prod(
        float(not quantities[factor.removeprefix("not ")]) if factor.startswith("not ") else quantities[factor]
        for factor in factors
    )


def _seconds(terms: Collection[Term], device: str) -> float:
    return sum(term.amount * term.seconds_each for term in terms if term.device == device)


def _as_sscd(descriptor: str) -> str:
    """The preset whose measured cost stands for a descriptor. The other ONNX networks are taken to cost as much as SSCD."""
    return with_network(descriptor, SSCD) if weights_name(descriptor) in INTERCHANGEABLE else descriptor
