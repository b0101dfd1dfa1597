"""The columns and keys of those working files that programs may read.

Their writers keep their own lists of columns, because an import of this module would put its wording into their digests.
"""

from __future__ import annotations

from ..._run import paths
from .layout import Layout, shown
from .shared import REASON_CODE, STATUS

CLIP_TABLE = Layout(
    shown(paths.CLIP_TABLE),
    "A row for each clip of a set, whether it could be read or not. A column that does not apply is empty. For whole videos, "
    "`count`, `pixels` and `information` describe the first window. A sample lacks the model's first `drop_frames` frames, "
    "although its recorded guidance covers them.",
    {
        "clip_id, set, source": "The clip, its set, and its source in the configuration.",
        "caption": "Its caption, or the prompt of a sample.",
        "prompt_id": "The id of that prompt.",
        "target": "The training clip whose caption was the prompt.",
        "split": "`member`, `heldout`, `image` or `control`.",
        "copies": "How often it is duplicated in training.",
        "seed": "The seed of a sample.",
        "first, count": "Its first row in the arrays of frames and descriptors, and the number of its rows.",
        "fps": "Frames per second.",
        "information": "Entropy of its grey levels, in bits.",
        "pixels": "A digest of its shape and its pixels.",
        "status, reason": f"{STATUS['status, reason']} If a prompt was truncated, the reason gives the number of tokens that "
        "were used, even with the status `ok`.",
        "provenance": "[Where the clip comes from](#provenance), as JSON.",
        **REASON_CODE,
        "reason_detail": "The values that the reason mentions, such as the levels of an image, as JSON by code.",
    },
    {"control, variant, origin, picture, box": "For controls: how each was made, and from which clips."},
    title="Clip table",
)
PROVENANCE = Layout(
    "",
    "The column `provenance` of a corpus clip has these keys, among others.",
    {"kind, start_s, crop": "The kind of its source, the second at which it starts, and its crop."},
    {
        "file, url, scene": "The file as its list or folder names it, its URL, and its scene.",
        "listed": "What the list says about the file.",
        "found": "Where the file was recovered.",
        "end_s": "The end of a segment.",
        "value_range": "The values that were read as black and white in an array.",
        "read_as": "The conventions of a folder that were applied, such as `frames` or `caption_lists`.",
        "window": "[k, N] for the k-th of the N windows of its video.",
        "enlarged_to": "The size to which a small image is enlarged when it is read.",
        "recording": "For a whole video: its file, fingerprint, frame rate and number of frames.",
        "seconds": "For a whole video: the seconds that were compared, present and lost, and why.",
    },
    title="Provenance",
)
GUIDANCE = Layout(
    shown(paths.SHARD_FILE(set="generated-{model}", ending="{guidance,probe}.parquet")),
    "What the [detectors](methods/detection.md) read while a sample is generated.",
    {
        "clip_id, prompt_id": "The sample, and its prompt.",
        "step, frame": "The denoising step, and the frame.",
        "quantity": "`content`, `motion`, `conditional`, `unconditional` or `latent`. The probe adds `one_step` at the first "
        "step, and `stability` and `motion_stability` at the second.",
        "value": "The value of that quantity.",
    },
    title="Guidance",
)
ADJUSTED = Layout(
    shown(paths.ADJUSTMENTS(set="mitigated-{name}")),
    "A row for each sample of a mitigation.",
    {
        "clip_id, prompt_id": "The sample, and its prompt.",
        "status": "`reached`, `not_reached`, or `not_defined` without a guidance pass.",
        "target, steps": "The magnitude to reach, and the number of optimizer steps.",
        "content_before, content_after, motion_before, motion_after": "The guidance magnitudes.",
        "similarity": "Cosine similarity of the adjusted and the original embedding.",
    },
    title="Adjusted samples",
)
DETECTORS = Layout(
    "detection/<model>.json",
    "The detectors of a model, as the guard reads them.",
    {
        "format, model": "The [format](formats.md), and the name of the model.",
        "draws": "Number of generations that are averaged into a score.",
        "step": "The step at which `content` and `motion` are read.",
        "made_for": "The settings of the call, such as frames, size, timesteps, guidance scale and negative prompt. Qwen-Image "
        "also has `true_cfg_scale`. `time` is the first of `times`.",
        "quantities": "An entry for each detector: `joint`, `stability`, `motion_stability`, `content` and `motion`.",
        "quantities.<name>.negatives, quantities.<name>.auc": "The scores of the non-memorized prompts, and the AUC.",
        "quantities.<name>.over_frames": "How frames are combined: `max` for `content` and `motion`, and `mean` for the "
        "others.",
    },
    {
        "quantities.<name>.mean_negatives": "With `max`: the scores by the mean, which set the target of a mitigation.",
        "quantities.<name>.scales": "For `joint`: the mean and the standard deviation of its two quantities for those prompts.",
    },
    title="Detectors",
)
_PAIR = {
    "query, reference": "The clip that was searched for, and its match.",
    "query_frame, reference_frame": "The matching frames. For motion, they are the first frame pairs.",
}
NEIGHBOURS = Layout(
    shown(paths.MATCHES(kind="{content,motion,regions}")),
    "A row for each clip and each of its best matches.",
    {
        **_PAIR,
        "score, rank": "The score, and its rank among the matches of the query.",
        "search": "Whether the search was exact, or used an index, and with which recall.",
        "metric": "The metric.",
        "natural": "Why the motion filter excluded every window; otherwise empty.",
        "preset": "The network or flow estimator.",
        "view": "The transform under which the query matches, such as `mirrored` or `cropped`; empty for none.",
        "query_box, reference_box": "The matching regions; empty for whole frames.",
    },
    {
        "frames, speed": "For `cofs`: the frame pairs in the segment, and the pairs of the reference for each pair of the "
        "query.",
    },
    title="Nearest neighbours",
)
VERIFIED = Layout(
    shown(paths.VERIFIED),
    "What [verification](methods/verification.md) saw in each pair. Your decisions, and frames that the model was given, are "
    "not yet taken into account.",
    {
        **_PAIR,
        "score": "The score of the pair.",
        "role": "`sample`, `held-out` or `leave-one-out`. Two halves of one training video have `other moment`, and no score.",
        "tested, reason": "Whether the pixels were compared, and why they could not be.",
        "verified": "Whether they show a copy.",
        "scene": "Whether they show the same scene, and no copy.",
        "contested": "Whether they agree, but a rival training item prevents the verification.",
        "mismatch": "How loose a copy is, from 0 to about 1. It is empty for other pairs, and for a known version of a "
        "training item. It is 0 for a real video that shares footage.",
        "only_first_frame": "Whether a sample whose inputs are not stated starts with the first frame of the video, and lacks "
        "what follows it.",
        "shared": "Number of training items with the template that explains the pair; otherwise 0.",
        "duplicates": "Ids of the training clips that count as one item with `reference`.",
        "versions, untested_versions, overlaps": "Ids of the [versions and overlaps](methods/versions.md) of `reference`, if "
        "they were sought.",
        "same_footage": "Ids of the training clips that do not count as rivals in the margin.",
        "counted": "Whether this pair represents its query in a rate.",
    },
    {"rival_scores": "In a large corpus: the scores of the rivals of the query's pairs, each under a digest of the pair."},
    title="Verified pairs",
)
MATCHED_REGIONS = Layout(
    shown(paths.MATCHED_REGIONS),
    "The best match of a region of each clip.",
    {
        ", ".join(NEIGHBOURS.names): "As for the [nearest neighbours](#nearest-neighbours), with refined boxes.",
        "grid_box": "The region that the search compared.",
        "inliers": "Number of point matches that fit one geometric transform.",
        "aligned": "Whether both frames show the same thing there.",
        "query_first, query_last, reference_first, reference_last": "The first and the last matching frame of each clip; -1 if "
        "there is none.",
    },
    {"kind": "As for the nearest neighbours."},
    title="Matched regions",
)
SCORES = Layout(
    shown(paths.SCORES(set="{corpus,generated,mitigated}-{name}")),
    "A row for each clip and metric.",
    {
        "clip_id, prompt_id": "The clip, and its prompt.",
        "metric": "The metric. With the suffix `_own`, it compares with the prompt's own clip. With `_unfiltered`, it omits "
        "the motion filter. `continuation` scores [what follows the frames that the model was given](methods/conditioned.md).",
        "value, match": "The score, and the matching training clip.",
        "threshold, verdict": "The threshold, and whether the clip counts as a match.",
        "query_frame, reference_frame, natural, preset, search, view, query_box, reference_box": "As for the "
        "[nearest neighbours](#nearest-neighbours).",
    },
    title="Scores of clips",
)
CALIBRATION_SCORES = Layout(
    shown(paths.CALIBRATION_SCORES),
    "The scores of the controls, and of the negatives, which are real clips without a true match.",
    {
        "metric, preset": "The metric, and its network or flow estimator.",
        "normalisation": "`raw` or `normalised`.",
        "kind": "`held-out`, `leave-one-out` or `positive`.",
        "control": "The kind of control.",
        "clip_id, source, cluster": "The clip, its source in the configuration, and its scene or target.",
        "match": "The nearest training clip.",
        "value": "The score. It is -1, or lower if normalized, if the clip can never be flagged or its match is wrong.",
        "left_out": "The training clips that were excluded from its search: those of its own source, and its duplicates.",
    },
    {
        "own_source, n_files": "The training source of a negative, and the number of versions that the negative stands for.",
        "crowded": "Whether a negative matches a duplicate of its source, or probably another take of it.",
        "video": "For whole videos: the video that gave the score of a negative.",
        "dense": "For whole videos: the GSSCD of a control and its original over all frames. It checks the search by "
        "keyframes.",
    },
    title="Scores of the calibration",
)
_NEGATIVES = "Number of negatives, and the number that the rate requires."
_UNUSED = "Why the calibrated threshold is not used."
CALIBRATED_THRESHOLDS = Layout(
    shown(paths.CALIBRATED_THRESHOLDS),
    "An entry for each metric.",
    {
        "<metric>.threshold": "The threshold; null if there are too few negatives.",
        "<metric>.rate": "The false-positive rate that it is chosen for.",
        "<metric>.n_negative, <metric>.needs": _NEGATIVES,
    },
    {
        "<metric>.least, <metric>.raised": "A raised threshold of `cofs` for a small corpus of similar clips, and why.",
        "<metric>.unused": _UNUSED,
    },
    title="Calibrated thresholds",
)
THRESHOLDS = Layout(
    shown(paths.THRESHOLDS),
    "An entry for each corpus and metric.",
    {
        "<corpus>.<metric>.value": "The threshold; null if the calibration supports none.",
        "<corpus>.<metric>.rate": "Its false-positive rate; null for a fixed threshold.",
        "<corpus>.<metric>.n_negative, <corpus>.<metric>.needs": _NEGATIVES,
    },
    {
        "<corpus>.<metric>.raised": "Why the threshold was raised.",
        "<corpus>.<metric>.unused": _UNUSED,
        "<corpus>.<metric>.has_other_scale": "True if the descriptor lacks SSCD's scale.",
    },
    title="Thresholds in use",
)
