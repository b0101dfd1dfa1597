"""Was a whole collection of clips in the training data? Tests of the clips together, against clips that no model saw.

A test of membership is worth nothing if the two sets differ by themselves, by their camera, year or encoder (Das et al.
2406.16201). So a blind test, which knows no model, comes first: if it tells them apart, nothing else can be told.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np
from scipy.stats import norm

from .looks import LOOKS

LEVEL = 0.01
"""Evidence is a p-value below this: so often a collection that was not used seems to be."""
BLIND_LEVEL = 0.02
"""The sets differ by themselves if the p-value of the blind test is below this."""
FEWEST = 10
"""Clips of a set below which nothing is told."""
NEAR = 0.75
"""Similarity of two descriptors from which two pictures count as one. A clip that is in both sets says nothing."""
CONTENTS = 16
"""Principal components of the descriptors that the blind test sees."""
SHUFFLES = 2000
RIDGE = 10.0
BALANCE = 0.3
"""Ridge of the regression on the content. Chosen with 1,000 pictures a side of CIFAR-10, which judge nothing."""


@dataclass(frozen=True)
class ClipSet:
    """What was measured of N clips.

    Attributes:
        evidence: float [N], see upright_evidence.
        looks: float [N, len(LOOKS)], see looks_of.
        descriptors: float [N, d] of their middle frames, each of length 1.
        captions: number of characters of each caption, int [N].
    """

    evidence: np.ndarray
    looks: np.ndarray
    descriptors: np.ndarray
    captions: np.ndarray

    def __len__(self) -> int:
        return len(self.evidence)

    def chosen(self, rows: np.ndarray) -> ClipSet:
        """The clips of some rows."""
        return ClipSet(self.evidence[rows], self.looks[rows], self.descriptors[rows], self.captions[rows])


def near_duplicates(one: ClipSet, other: ClipSet) -> np.ndarray:
    """Whether each clip of a set is also in the other one, bool [N]."""
    if not (len(one) and len(other)):
        return np.zeros(len(one), bool)
    return (one.descriptors @ other.descriptors.T).max(axis=1) >= NEAR


def repeated(clips: ClipSet) -> np.ndarray:
    """Whether a near-duplicate of each clip comes before it, bool [N]. Ten copies of a clip say no more than one."""
    if not len(clips):
        return np.zeros(0, bool)
    return (np.tril(clips.descriptors @ clips.descriptors.T, -1) >= NEAR).any(axis=1)


@dataclass(frozen=True)
class Surplus:
    """Evidence of N clips beyond what their content explains.

    Attributes:
        ranks: float [N]: the place of each clip's evidence among the unseen clips, 0 to 1, less the place that unseen clips
            of the same content have.
        spread: standard deviation of the ranks of unseen clips.
        chance: variance that the mean of the ranks has because there are few unseen clips, as a share of spread squared.
    """

    ranks: np.ndarray
    spread: float
    chance: float

    def limit(self, count: int) -> float:
        """Mean of the ranks that `count` unused clips exceed with a probability of LEVEL."""
        return float(norm.isf(LEVEL) * self.spread * np.sqrt(1 / count + self.chance))


def surplus(clips: ClipSet, unseen: ClipSet) -> Surplus:
    """Evidence of clips beyond what their content explains.

    A model knows some subjects better upright than others, whether it saw the clip or not: cars more than frogs. So a ridge
    regression on the descriptors of the unseen clips says what to expect of each clip. Ranks are compared, because a single
    clip that the model replays has more evidence than all others together.
    """
    order = np.sort(unseen.evidence)
    own, other = ((np.searchsorted(order, one.evidence) + np.searchsorted(order, one.evidence, "right")) / 2 / len(order)
                  for one in (clips, unseen))  # fmt: skip
    centre, scale = unseen.descriptors.mean(axis=0), unseen.descriptors.std(axis=0) + 1e-6
    seen, asked = ((one.descriptors - centre) / scale / np.sqrt(len(scale)) for one in (unseen, clips))
    alike = seen @ seen.T
    smoother = np.linalg.inv(alike + BALANCE * np.eye(len(alike)))
    hat, weights = alike @ smoother + 1 / len(alike), asked @ seen.T @ smoother
    weights += (1 - weights.sum(axis=1, keepdims=True)) / len(alike)  # what all clips have in common is not shrunk
    left = (other - hat @ (other - other.mean()) - other.mean()) / (1 - np.diag(hat))
    return Surplus(own - weights @ other, float(left.std()), float((weights.mean(axis=0) ** 2).sum()))


def evidence_p(own: ClipSet, unseen: ClipSet) -> float:
    """How often as much evidence for a collection, or more, comes from chance."""
    found = surplus(own, unseen)
    return float(norm.sf(found.ranks.mean() / max(found.limit(len(own)), 1e-9) * norm.isf(LEVEL)))


def found_share(members: ClipSet, unseen: ClipSet, count: int) -> float:
    """Share of collections of `count` clips that evidence_p would find, if they were used as the known members were."""
    found = surplus(members, unseen)
    spread = np.sqrt(found.ranks.var(ddof=1) / count + found.spread**2 * found.chance)
    return float(norm.cdf((found.ranks.mean() - found.limit(count)) / max(spread, 1e-9)))


def blind_test(own: ClipSet, unseen: ClipSet, seed: int) -> tuple[float, list[str]]:
    """Do two sets of clips differ by themselves?

    A linear model guesses the set of each clip from the looks, descriptors and captions of all others. Its success is compared
    with that on sets that are dealt anew.

    Returns:
        The p-value, and what differs most.
    """
    numbers, names = _blind_numbers(own, unseen)
    label = np.repeat([1.0, 0.0], [len(own), len(unseen)])
    stream = np.random.default_rng(seed)
    dealt = np.stack([label, *(stream.permutation(label) for _ in range(SHUFFLES))], axis=1)
    success = _left_out(numbers, dealt)
    gaps = np.abs(numbers[: len(own)].mean(axis=0) - numbers[len(own) :].mean(axis=0))
    worst = list(dict.fromkeys(names[place] for place in np.argsort(-gaps)[:6]))
    return float((success >= success[0]).mean()), worst


def _blind_numbers(own: ClipSet, unseen: ClipSet) -> tuple[np.ndarray, Sequence[str]]:
    """What the blind test sees of all clips, float [N, k] of mean 0 and spread 1 or less, and what each column describes."""
    both = [np.concatenate(pair) for pair in zip(*((one.looks, one.descriptors, one.captions) for one in (own, unseen)))]
    looks, descriptors, lengths = both
    _, _, axes = np.linalg.svd(descriptors - descriptors.mean(axis=0), full_matrices=False)
    contents = descriptors @ axes[:CONTENTS].T
    captions = np.stack([lengths > 0, np.log1p(lengths)], axis=1)
    numbers = np.concatenate([looks, contents, captions], axis=1)
    numbers = (numbers - numbers.mean(axis=0)) / (numbers.std(axis=0) + 1e-6)
    return numbers, (*LOOKS, *["content"] * contents.shape[1], "captions", "captions")


def _left_out(numbers: np.ndarray, labels: np.ndarray) -> np.ndarray:
    """How well a ridge regression on all other clips tells the two sets apart, for each column of labels [N, S]: float [S]."""
    inner = np.linalg.solve(numbers.T @ numbers + RIDGE * np.eye(numbers.shape[1]), numbers.T)
    hat = numbers @ inner + 1 / len(numbers)
    own = np.diag(hat)[:, None]
    guessed = (hat @ labels - own * labels) / (1 - own)
    return (guessed * labels).sum(axis=0) / labels.sum(axis=0) - (guessed * (1 - labels)).sum(axis=0) / (1 - labels).sum(axis=0)
