"""Cost of an audit before it runs: jobs, hours, storage, network calls and downloads, each as one figure.

Special cases:
    * Run the estimate without `--sdm conda`. The default corpus takes videos from Python packages, and no single stage's
      environment has them all.
    * The keys `estimate.clips`, `estimate.heldout` and `estimate.prompts` count only while the data is missing. The other keys
      always replace what the estimate finds.
    * The length of a list with more than 100,000 rows is extrapolated from its first rows and its file size. Each item then
      counts as having its own caption, unless `estimate.prompts` states their number.
    * Without a video to look at, the estimate assumes 10 seconds at 30 Hz. It assumes 596 x 336 pixels for WebVid, 320 x 240
      for UCF-101, and else 1280 x 720.
    * A search of an index is priced as an exact scan.
    * Finished jobs of `describe_frames` and `compute_flow` in any of your runs give the rates of descriptors and flow. Finished
      GPU jobs of this run give the time of the other shards. A job that resumed shows only its last attempt, so the figure is
      then too low.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path

from ..._base.machine.gpu_driver import visible_gpus
from ..._base.quantities import number
from ..._base.spans import Span, total
from ..._config.audit import MODEL_RULES
from ..._config.first_pass import stored_estimator, stored_preset
from ..._config.schema import Config
from ..._invmm.planning.cost import InversionCost, configured_costs
from ..._run import paths
from ..sizing.costs import CostModel, Term
from ..sizing.table import costs_of
from .downloads import download_rows
from .dry_run import own_name
from .model_rates import model_rate
from .rates import OWN_RUN, Rate, find_rate, job_seconds_of, known_rate, machine_factor, rates_by_class
from .rule_work import Work, network_calls
from .sizes import size_audit
from .storage import audit_storage

UNITS = {
    "decode": "megapixels",
    "describe": "frames",
    "flow": "pairs",
    "queries": "clips",
    "scored_queries": "clips",
    "clips": "clips",
}
"""Last factor of a term of the cost model -> the unit in which the estimate names its work."""
TELLING_GPU_S = 300
"""A job with less work on its GPU tells more about its start than about the GPU."""
TARGET = "all"
"""Rule whose job Snakemake counts although it does nothing."""


@dataclass(frozen=True)
class Cost:
    """Cost of all jobs of a rule.

    Attributes:
        rule: name of the rule.
        jobs: jobs in the whole audit; to_do: how many of them are not done yet.
        work: the work in words; gpu: whether the jobs hold a GPU.
        seconds: time of all its jobs: for how long they reserve a GPU if they hold one, and else on one core.
        sources: where the rates come from; missing: work without a known rate.
        cpu_s, gpu_s: seconds in which cores and GPUs compute, summed over all of them.
        of_subjects: the name of a set, corpus, model or inversion -> the seconds of one job on it.
    """

    rule: str
    jobs: int
    to_do: int
    work: str
    seconds: Span
    gpu: bool
    sources: tuple[str, ...]
    missing: tuple[str, ...]
    cpu_s: float | None = None
    gpu_s: float | None = None
    of_subjects: Mapping[str, float] = field(default_factory=dict)


@dataclass(frozen=True)
class Estimate:
    """Estimate of an audit before it runs.

    Attributes:
        run: name of the audit; device: 'cpu' or 'cuda', the device that the rates are for.
        costs: costs by rule; storage: bytes by what the files hold; calls: network evaluations; downloads: see download_rows.
        unknown: what could not be counted, and which configuration key would tell it.
        inversions: the cost of one item by inversion, for those whose model is on this machine.
        assumptions: what the figures rest on, each with the key that replaces it.
    """

    run: str
    device: str
    costs: Sequence[Cost]
    storage: Mapping[str, Span]
    calls: Sequence[Work]
    downloads: Sequence[dict]
    unknown: Sequence[str]
    inversions: Mapping[str, InversionCost] = field(default_factory=dict)
    assumptions: Sequence[str] = ()


def estimate_audit(
    config: Config,
    jobs: Mapping[str, int],
    to_do: Mapping[str, int],
    results: Path,
    with_downloads: bool = True,
    on_cluster: bool = False,
) -> Estimate:
    """Estimate an audit.

    Args:
        config: completed configuration.
        jobs: numbers of jobs by rule in the whole audit; to_do: how many of them are not done yet.
        results: folder of all runs, where earlier runs left measured times.
        with_downloads: whether to list the downloads, for which the weights are hashed.
        on_cluster: whether jobs get their GPUs from a cluster, so that this machine needs none.
    """
    device = planned_device(config, on_cluster)
    sized = size_audit(config, has_gpu=device == "cuda")
    prices = _Prices(sized.model, results)
    bounds = network_calls(sized.model.audit.config, sized.work)
    calls = [replace(one, amount=Span.of(_likely(one))) for one in bounds]
    costs = [
        replace(prices.cost(own_name(rule), count, calls), rule=rule, to_do=to_do.get(rule, 0)) for rule, count in jobs.items()
    ]
    assumptions = [*sized.assumptions, *prices.assumptions, *_inversion_assumptions(bounds)]
    if config["search"]["method"] == "index":
        assumptions.append("a search of the index takes as long as an exact scan")
    downloads = download_rows(config, results) if with_downloads else []
    storage = {kind: Span.of(span.high) for kind, span in audit_storage(sized).items()}
    return Estimate(config["run"], device, costs, storage, calls, downloads, sized.unknown, prices.inversions, assumptions)


def _likely(work: Work) -> float:
    """One figure for some evaluations. An inversion may end at any test; other bounds are limits that most audits reach."""
    return (work.amount.low + work.amount.high) / 2 if work.rule == "invert_images" else work.amount.high


def _inversion_assumptions(bounds: Sequence[Work]) -> list[str]:
    if not any(one.rule == "invert_images" for one in bounds):
        return []
    return ["an inversion ends halfway between its first test and its last step; it can take up to twice as long"]


class _Prices:
    """Prices the rules of an audit.

    Attributes:
        assumptions: its keys are the assumptions behind the costs that were asked for so far.
    """

    def __init__(self, model: CostModel, results: Path) -> None:
        self.model = model
        self.config = model.audit.config
        self.has_gpu = self.config["device"] == "cuda"
        self.benchmarks = paths.BENCHMARKS.below(results / self.config["run"])
        self.rates = rates_by_class(results, self.config, self.config["device"])
        self.inversions = configured_costs(self.config, self.config["device"])
        self.assumptions: dict[str, None] = {}

    def cost(self, rule: str, jobs: int, calls: Sequence[Work]) -> Cost:
        """The cost of all jobs of a rule, none of which counts as done."""
        if rule == TARGET:
            return Cost(rule, jobs, jobs, "", Span.of(0), False, (), (), 0.0, 0.0)
        if rule == "train_model":
            return self._of_training(jobs)
        if rule in MODEL_RULES:
            return self._of_evaluations(rule, jobs, [one for one in calls if one.rule == rule])
        return self._of_terms(rule, jobs)

    def _assume(self, line: str) -> None:
        self.assumptions[line] = None

    def _of_evaluations(self, rule: str, jobs: int, calls: Sequence[Work]) -> Cost:
        known = self.rates["gpu"]  # also for a CPU: these leave out what the run has measured on another device
        seconds = 0.0
        sources = set()
        of_subjects = {}
        for one in calls:
            rate = model_rate(one, known, self.model, self.inversions)
            seconds += one.amount.high * rate.seconds
            sources.add(rate.source)
            if (subject := {costs_of(rule).wildcard: one.name}) in self.model.subjects(rule):
                shared_s = one.amount.high * rate.seconds / len(self.model.pieces(rule, subject))
                of_subjects[one.name] = shared_s + known_rate(self.rates["cpu"], "torch").seconds
            if not rate.variant:  # a measured rate has the shape of its samples there
                key = f"estimate.seconds.{one.name}"
                origin = "as stated" if key in rate.source else rate.source
                self._assume(f"{one.name}: {rate.seconds:.2g} s a network evaluation, {origin} ({key})")
        work = f"{number(total([one.amount for one in calls]))} evaluations"
        return replace(self._of_network(rule, jobs, work, seconds, sources), of_subjects=of_subjects)

    def _of_training(self, jobs: int) -> Cost:
        plans = self.config["train"]["models"]
        audited = {Path(model["path"]).name for model in self.model.audit.loaded.values()}
        samples = {kind: plans[kind]["steps"] * plans[kind]["batch"] for kind in (audited & plans.keys() or plans)}
        rates = [rate for rate in self.rates["cpu"] if rate.of == "train_model" and rate.variant in samples]
        seconds = sum(samples[rate.variant] * rate.seconds for rate in rates)
        self._assume("train_model: a training sample takes as long as one of the reference models on one core")
        work = f"{sum(samples.values()):,} training samples"
        return self._of_network("train_model", jobs, work, seconds, {rate.source for rate in rates})

    def _of_network(self, rule: str, jobs: int, work: str, seconds: float, sources: set[str]) -> Cost:
        """The cost of jobs that load a network, and run it for some seconds together."""
        whole = seconds + jobs * known_rate(self.rates["cpu"], "torch").seconds
        gpu_s = seconds if self.has_gpu else 0.0
        return Cost(rule, jobs, jobs, work, Span.of(whole), self.has_gpu, tuple(sorted(sources)), (), whole - gpu_s, gpu_s)

    def _of_terms(self, rule: str, jobs: int) -> Cost:
        """The cost of a rule by the cost model."""
        sources = {f"costs.yaml, times {machine_factor():.1f} for this machine"}
        start_s = costs_of(rule).seconds.get("job", 0) * machine_factor()
        cpu_s = reserved_s = jobs * start_s
        gpu_s = 0.0
        holds_gpu = self.has_gpu and self.model.holds_gpu(rule)
        of_subjects = {}
        for subject in self.model.subjects(rule):
            pieces = self.model.pieces(rule, subject)
            job_cpu_s, job_gpu_s, measured = self._of_job(rule, subject)
            sources = measured or sources
            job_s = job_gpu_s + job_cpu_s / self.model.threads(rule, subject)
            if job_gpu_s > TELLING_GPU_S and (took_s := self._mean_job_s(rule, subject)):
                job_gpu_s *= took_s / job_s
                job_s = took_s
                sources = sources | {f"{OWN_RUN} {self.config['run']}"}
            cpu_s += len(pieces) * job_cpu_s
            gpu_s += len(pieces) * job_gpu_s
            reserved_s += len(pieces) * job_s
            if len(subject) == 1:
                of_subjects[subject[costs_of(rule).wildcard]] = start_s + (job_s if holds_gpu else job_cpu_s)
        if holds_gpu:
            self._assume_gpu()
        seconds = Span.of(reserved_s if holds_gpu else cpu_s)
        work = _in_words(self.model.terms(rule))
        return Cost(rule, jobs, jobs, work, seconds, holds_gpu, tuple(sorted(sources)), (), cpu_s, gpu_s, of_subjects)

    def _of_job(self, rule: str, subject: Mapping[str, str]) -> tuple[float, float, set[str]]:
        """CPU and GPU seconds of a job after its start, and the user's runs whose rates were taken."""
        cpu_s = gpu_s = 0.0
        measured = set()
        for term in self.model.job_terms(rule, subject):
            if term.device == "cuda":
                gpu_s += term.amount * term.seconds_each
            elif own := self._own_rate(term):
                cpu_s += term.amount * costs_of(rule).seconds[term.quantity] * own.seconds
                measured.add(own.source)
            elif term.quantity != "job":
                cpu_s += term.amount * term.seconds_each * machine_factor()
        return cpu_s, gpu_s, measured

    def _own_rate(self, term: Term) -> Rate | None:
        """The rate at which the user's runs have described frames or computed flow, if a term is such work."""
        keys = {
            "describe": ("describe_frames", stored_preset(self.config), "frame"),
            "flow": ("compute_flow", stored_estimator(self.config), "pair"),
        }.get(_last_factor(term))
        rate = find_rate(self.rates["cpu"], *keys) if keys else None
        return rate if rate and rate.is_own else None

    def _mean_job_s(self, rule: str, subject: Mapping[str, str]) -> float:
        """The mean wall time of the finished jobs of a rule on one subject; 0 if there are none."""
        files = (self.benchmarks / rule).glob(".".join([*subject.values(), "*tsv"]))
        seconds = list(filter(None, map(job_seconds_of, files)))
        return sum(seconds) / max(1, len(seconds))

    def _assume_gpu(self) -> None:
        words = {
            "descriptors_per_s": "describes {:,g} frames a second",
            "flows_per_s": "computes RAFT's flow of {:,g} frame pairs a second",
            "tflops": "searches at {:,g} TFLOP/s",
        }
        for key, text in words.items():
            origin = "as stated" if key in self.config["estimate"].get("gpu", {}) else "assumed"
            self._assume(f"a GPU {text.format(self.model.gpu_rates[key])}, {origin} (estimate.gpu.{key})")
        self._assume("a job reserves its GPU during its CPU work, too, which has the threads that it gets on a cluster")


def _last_factor(term: Term) -> str:
    return term.quantity.rpartition(" * ")[2]


def _in_words(terms: Sequence[Term]) -> str:
    amounts = defaultdict[str, float](float)
    for term in terms:
        if unit := UNITS.get(_last_factor(term)):
            amounts[unit] += term.amount
    return ", ".join(f"{number(Span.of(amount))} {unit}" for unit, amount in amounts.items())


def planned_device(config: Config, on_cluster: bool = False) -> str:
    """Device that the rates are for: as estimate.device says, else as the audit's device says, else a GPU if there is one."""
    named = [device for device in (config["estimate"]["device"], config["device"]) if device not in ("auto", "mps")]
    return named[0] if named else "cuda" if on_cluster or visible_gpus() else "cpu"
