"""The outputs of InvMM: the tables of an audit's inversions, the paper's experiments, and the files of `vidmem invert`."""

from __future__ import annotations

from ..._run import paths
from .layout import Layout, shown
from .shared import AUC

_INVERSION = {"model": "Name of the inversion."}
_MODE = {"mode": "The conditioning: `none`, `empty`, `caption`, `prompt` or `embedding`."}
_DESCRIPTOR = {"descriptor": "The descriptor that accepted the samples."}
_COPIES = {"copies, split": "How often the image is duplicated in training, and its split."}
_SEPARATION = {"auc, auc_low, auc_high": "AUC of duplicated against held-out images, with its interval."}
_COST = {"steps, network_calls, seconds": "What the inversion cost. The seconds are its share of the time of its batch."}
_VERIFIED = {"verified": "Whether the replica is a verified copy; empty without a replica."}
_CHECKS = {
    "n_shown, n_ordinary": "Samples of the model's own sampler that show the item without any inversion, and all that were "
    "drawn. A sample shows it if it passes the test, or is a verified copy.",
    "n_verified, n_not_finite": "Those of the samples that are verified copies of it, and those with NaN or infinite values.",
    "denoising_loss": "The model's training loss on the item, as a mean over ten noise levels. It is low for a known item.",
}
_DOUBT = {
    "inconclusive": "Whether it was not replicated, and that [says nothing](methods/inversion.md#inconclusive).",
    "doubt": "Why it is inconclusive: `not_finite`, `ordinary_copies`, `other_sampler`, `low_loss` or `unchecked`.",
}
_PROBE = {
    **_CHECKS,
    "own_sampler, sampler": "The model's own sampler, and the one that the test uses.",
    "sampler_is_alike": "Whether the two samplers draw alike.",
    **_DOUBT,
}
_SCORE = "The KL divergence in nats per dimension; `inf` if the image was not replicated."
_BEST_SIMILARITY = "The highest similarity of any check. Only each check's first noise draw counts, so that images compare."


def _by_preset(names: str) -> str:
    """Columns that have a suffix for each preset of SSCD, and none if all inversions share one."""
    return ", ".join(f"{name}{suffix}" for suffix in ("", "_<preset>") for name in names.split(", "))


SCORES = Layout(
    "tables/invmm_scores.csv",
    "A row for each image and seed.",
    {
        "image_id": "Clip id of the image.",
        **_INVERSION,
        **_COPIES,
        **_MODE,
        **_DESCRIPTOR,
        "seed": "The seed of this inversion.",
        "status": "`replicated`; `not_replicated` within the limit of steps; or `diverged` if values were not finite.",
        **_COST,
        "test": "`copy` if a replica must be a verified copy, or `similarity` if it must only be similar, as in the paper.",
        **_VERIFIED,
        **_PROBE,
    },
    {
        _by_preset("score"): _SCORE,
        _by_preset("kl_mean_part, kl_variance_part"): "The two terms of the divergence at the end of the inversion.",
        _by_preset("best_similarity"): _BEST_SIMILARITY,
    },
)
IMAGES = Layout(
    "tables/invmm_images.csv",
    "A row for each image, over all its seeds.",
    {
        **_INVERSION,
        **_MODE,
        **_DESCRIPTOR,
        "image_id": "Clip id of the image.",
        **_COPIES,
        "n_seeds, n_replicated": "Number of seeds, and of those that replicated the image.",
        **_PROBE,
    },
    {
        _by_preset("score, score_low, score_high"): "The mean score of the seeds that replicated it, with its interval.",
        _by_preset("best_similarity"): "The highest similarity of any seed.",
    },
)
SEPARATION = Layout(
    "tables/invmm_separation.csv",
    "How well the score separates duplicated from held-out images. The bootstrap of the interval resamples images.",
    {
        **_INVERSION,
        **_MODE,
        **_DESCRIPTOR,
        "planted": "The least number of copies from which an image counts as duplicated.",
        "n_positive, n_negative": "Numbers of duplicated and of held-out images.",
        **_SEPARATION,
    },
)
FACTORS = Layout(
    "tables/invmm_factors.csv",
    "What the score depends on, with a row for each level of a factor and one over all its levels. A factor other than "
    "`copies` covers only the highly duplicated images that are present at every level.",
    {
        "factor": "`copies`, or the `study.factor` of the inversions.",
        "level": "Its value, or `all`.",
        **_INVERSION,
        **_MODE,
        **_DESCRIPTOR,
        "n_images, n_inversions, n_replicated": "Numbers of images, of their inversions, and of replicated images.",
        "replicated_share, share_low, share_high": "The rate of replicated images, with its interval.",
        **_SEPARATION,
        "rank_correlation, correlation_low, correlation_high": "Rank correlation of level and score, with its interval. It is "
        "negative if memorization grows with the level.",
    },
    {
        _by_preset("score"): "The mean score of the replicated images.",
        _by_preset("best_similarity"): "The mean of the highest similarities.",
    },
)
MEMBERSHIP = Layout(
    "tables/invmm_membership.csv",
    "How well InvMM and two membership scores separate training images from held-out ones.",
    {
        **_INVERSION,
        **_DESCRIPTOR,
        "method": "`loss` for the training loss, `secmi` or `invmm`.",
        "copies": "How often the training images of this row are duplicated.",
        "n_positive, n_negative": "Numbers of these images, and of held-out ones.",
        **AUC,
        "replicated_share": "The fraction of a training image's inversions that replicated it, averaged over the images.",
    },
)
CHANCE = Layout(
    "tables/invmm_chance.csv",
    "How often the test of replication passes by chance.",
    {
        **_INVERSION,
        **_DESCRIPTOR,
        "probe": "What is tested, in words.",
        "n, found": "Number of cases, and of those that pass.",
        "share, low, high": "Their rate, with its interval.",
    },
)
_GROUP = "One of the inversion's `groups` of images. By default, they are `duplicated` and `held-out`."
DETECTION = Layout(
    "paper/invmm_detection.csv",
    "The InvMM paper's Table 1. It covers the inversions that have the adaptive weight, and optimize no prompt.",
    {
        **_INVERSION,
        "group": f"The positives. {_GROUP}",
        "against": "The group of negatives: `normal` or `held-out`.",
        "method": "`invmm`, the training `loss`, or with captions the guidance `magnitude` of Wen et al.",
        "n_positive, n_negative": "Numbers of images in the two groups.",
        "n_above_all": "Positives that score higher than every negative.",
        **AUC,
        "tpr, tpr_low, tpr_high, fpr": "The true-positive rate with its interval, at the false-positive rate `fpr` of at most "
        "1 %. Markdown and LaTeX show it only with at least 100 negatives.",
    },
)
WEIGHT = Layout(
    "paper/invmm_weight.csv",
    "The InvMM paper's Figure 3 in numbers. It compares the inversions with `study.factor: weight` on the images that they "
    "share.",
    {
        "weight": "The weight of the KL divergence, as `study.level` names it.",
        **_INVERSION,
        "group": f"{_GROUP} The table adds `all images`.",
        "n_images, n_replicated": "Number of images, and of those that were replicated.",
        "rate, rate_low, rate_high": "The rate of replicated images, with its interval.",
        "score": "Their mean score.",
        "n_common, common_score": "Number of images that every weight replicates, and their mean score.",
    },
)

# The files of `vidmem invert`.

INVERT_FILES = Layout(
    "results/<name>/",
    "[`vidmem invert`](../how-to/invert.md) writes these files.",
    {
        "invmm.html": "The page.",
        "invmm.csv, invmm.json": "[The scores](#invmmcsv), and [their summary](#invmmjson).",
        "earlier-<digest>/": "A run with other settings, or without an earlier item, moves the three files above to this "
        "folder.",
        "options.json": "The options that the command was given. A repeated command keeps those that it leaves out.",
        shown(
            paths.INVERT_MODEL, paths.INVERT_WEIGHTS
        ): "The hashes of the model's files, and that of the weights of the descriptor.",
        ".vidmem-run.json": "It marks the folder as that of a run.",
        shown(paths.INVERT_LOADING): "The number format in which a repeated command goes on.",
        shown(
            paths.INVERT_STATES / ""
        ): "Serves only to resume, and may be deleted. It takes about 250 MB for each video of Wan's default size.",
    },
    title="Files of `vidmem invert`",
)
INVERT_TABLE = Layout(
    "invmm.csv",
    "A row for each item and each held-out item, the most memorized first.",
    {
        "item, start_s": "The file, and the second from which it was read.",
        "split": "`member` for the items that you ask about, or `heldout`.",
        "status": "`replicated`, `not_replicated` within the limit of steps, `diverged` if values were not finite, or "
        "`skipped`.",
        "score": _SCORE,
        "best_similarity": _BEST_SIMILARITY,
        "p_value": "(k + 1) / (n + 1), if k of n items of the baseline rank at least as high.",
        "autoencoder_similarity": "Similarity of the item to its own reconstruction; empty for a model of pixels, "
        "or if the autoencoder gives NaN.",
        "guidance": "The guidance scale at which the test passed, or else the best one of the last test.",
        **_COST,
        "caption": "The caption of the item.",
        "reason": "Why it was skipped.",
        **_VERIFIED,
        **_DOUBT,
        **_CHECKS,
        "in_baseline": "Whether it is one of the held-out items with which your items are compared.",
    },
)
_COUNTS = {
    "inverted, skipped": "Numbers of items that were inverted, and that were not.",
    "replicated": "Number of replicated items.",
    "replicated_from_prior": "Items that all samples of a test from ordinary noise replicate. Their score is 0.",
    "out_of_reach": "Items that were not replicated, and whose `autoencoder_similarity` is below the threshold.",
    "inconclusive": "Items whose failed inversion is inconclusive.",
    "copied": "Items of which an ordinary sample is a verified copy.",
    "median_score": "Median score of the replicated items.",
}
INVERT_SUMMARY = Layout(
    "invmm.json",
    "The result of `vidmem invert`.",
    {
        "format": "Always 1.",
        "scores": "The rows of `invmm.csv`, with null for `inf`.",
        "items": "Counts of the items that you ask about.",
        **{", ".join(f"items.{name}" for name in names.split(", ")): meaning for names, meaning in _COUNTS.items()},
        "held_out": "The same counts of the held-out items.",
        "auc": "How well the ranks separate the items from the held-out ones; null without those.",
        "auc.value, auc.low, auc.high": "The AUC, with its interval.",
        "above_baseline": "Number of items that rank above every held-out one; null without those.",
        "sampler": "The sampler of the tests.",
        "sampler.own, sampler.used": "The model's own sampler, and the one that the tests use.",
        "sampler.is_alike": "Whether a sampler that stands in draws like the model's own; null if none stands in.",
        "findings": "Sentences that name the items that ordinary samples copy, and the inconclusive ones with their reasons.",
        "settings": "All that the scores depend on, such as the descriptor's `weights`. Its `scheduler` is the model's, and "
        "its `sampler` is that of the tests. Its `model_digest` is a hash of the files of the model and its adapters, and is "
        "null for a pipeline that you have loaded.",
        "notes": "What was chosen for you, or was not measured.",
    },
)
