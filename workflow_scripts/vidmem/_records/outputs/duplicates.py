"""The outputs of `vidmem duplicates` and `vidmem split`."""

from __future__ import annotations

from .layout import Layout

FILES = Layout(
    "results/<name>-duplicates/",
    "Both commands write these files.",
    {
        "duplicates.html": "A page on which you [review the pairs](../how-to/label-pairs.md).",
        "duplicates.txt, duplicates.json": "The printed summary, and [what `--json` prints](#duplicatesjson).",
        "duplicates.csv, pairs.csv, captions.csv, files.csv": "The tables of items, related pairs, shared captions and all "
        "files.",
        "keep-all.txt": "The files of a clean copy, including captions, masks, lists and archives. It leaves out leaks and "
        "worse versions.",
        "delete.txt": "The files that can be [deleted without loss](../how-to/duplicates.md#delete-in-place), with their "
        "captions and masks.",
        "keep.txt": "Only the videos and images to keep. Do not clean a folder by it.",
        "kept-lists/": "Your lists, such as `metadata.csv`, without the rows of dropped items. A list that needs no change is "
        "not there.",
        "duplicates.yaml, .written.yaml, .vidmem-run.json, inputs.json, work/": "The configuration and "
        "[working files](working-files.md), as in an audit.",
    },
    {
        "kept-rows.json": "For each array or TIFF stack: the indices of the items to keep, from 0.",
        "split.txt, split.json": "The summary of a split, as text and [as data](#splitjson).",
        "split.csv, split-files.csv": "The side of [each item](#splitcsv), and of [every file](#split-filescsv).",
    },
    title="The folder of results",
)
SPLIT_FOLDER = Layout(
    "<out>/",
    "A split also fills the folder that `--out` names.",
    {
        "training/, held-out/": "The two sides.",
        "split.csv, split-files.csv": "Copies of the two tables.",
        ".vidmem-split.json": "A record of what vidmem has placed. Keep it, or the split cannot be repeated in this folder.",
    },
    {
        "training-episodes.json, held-out-episodes.json": "For LeRobot data: the episodes of each side.",
        "dataset/": "For LeRobot data: a copy with all episodes, to which these lists refer.",
    },
    title="The folder of a split",
)
ITEMS = Layout(
    "duplicates.csv",
    "A row for each item of both sets.",
    {
        "file": "The item, as its folder or list names it.",
        "set": "`training` for the first set, or `against` for the other.",
        "keep": "Whether a clean copy or a split has the item. It is always true for the other set.",
        "group": "The name of the kept file, for that file and for all that are dropped in its favour. A leak that is a "
        "duplicate shares a group with its partner in the other set. All other items have none.",
        "reason": "Why the item is dropped or kept, and what of it could not be compared.",
        "leak": "Whether the item, or another part of its example, shares footage with the opposite set.",
        "seconds": "The length of a video; empty for an image.",
        "repeats": "How often a trainer shows it, by a folder name such as `10_name` or by a list's column `copies`.",
        "caption": "Its caption.",
        "status": "[Whether it could be read](tables.md#what-the-statuses-mean).",
        "id": "Its clip id, by which `pairs.csv` refers to it.",
        "example": "The [example](../how-to/duplicates.md#examples) that it is a part of, such as an image with its mask.",
        "label": "The class of that example, if it has one.",
        "conflict": "What differs from its duplicate: the label, the caption or the annotation. Both are kept.",
        "reason_code": "The [codes](matches.md#reason-codes) of `reason`: `leak`, `not_compared` or `other`. An item of which "
        "only a part was not compared has `not_compared`, too. `unread` follows it if the footage is not damaged.",
        "lossless": "Whether the item is dropped, and is an exact copy of a kept one or was marked as its copy. Only such "
        "items reach `delete.txt`.",
    },
)
PAIRS = Layout(
    "pairs.csv",
    "A row for each pair of related items. Two videos that share several segments have a row for each. An item stands second "
    "if it is of the other set, or if it contains its partner.",
    {
        "file, set": "The first item, as in `duplicates.csv`.",
        "other_file, other_set": "The second item.",
        "relation": "[What they share](../how-to/duplicates.md#what-two-files-share): `duplicate`, `overlap`, `near "
        "duplicate`, `shared intro`, `same scene` or `not compared`. It is `unrelated` if you have decided so.",
        "leak": "Whether they are of different sets, and are duplicates, overlaps or near duplicates.",
        "score": "Their similarity; 1 means identical. After a [first pass](methods/first-pass.md), a pair of the same "
        "scene has its score at 128 pixels.",
        "start_s, end_s": "The shared segment in the first item, in seconds; empty for an image.",
        "other_start_s, other_end_s": "The same in the second item. The start is after the end if one video runs backwards.",
        "reason": "Why two duplicates both stay, why the pair could not be compared, or what you have decided.",
        "id, other_id": "Clip ids of the two items.",
        "reason_code": "The [code](matches.md#reason-codes) of `reason`: `both_stay`, `confirmed` or `overruled` by your "
        "decision, or `other`.",
    },
)
CAPTIONS = Layout(
    "captions.csv",
    "A row for each caption that at least three kept items of the first set share. Case and spacing are ignored.",
    {"caption": "The caption.", "items": "Number of items that have it.", "example": "The file of one of them."},
)
ALL_FILES = Layout(
    "files.csv",
    "A row for each file of the first set.",
    {
        "file": "Its path, relative to the folder of the set.",
        "keep": "Whether it is in `keep-all.txt`.",
        "example": "The example that it belongs to, if any.",
        "reason": "Why it is left out, or why it must stay. It is empty if the file simply belongs to a kept item.",
        "delete": "Whether it is in `delete.txt`.",
    },
)
ANSWER = Layout(
    "duplicates.json",
    "The answer of `vidmem duplicates`. A *pair* is an object with the columns of `pairs.csv`, without the two ids and the "
    "code.",
    {
        "summary": "The lines of `duplicates.txt`.",
        "n_items, n_against": "Numbers of items in the first set, and in the other set.",
        "n_keep, n_duplicates, n_leaks": "Items of the first set that stay, that are dropped as duplicates, and that are "
        "dropped as leaks. The three add up to `n_items`.",
        "n_shared_intro, n_same_scene": "Items that share an intro or outro with another, and items that share a scene.",
        "n_files_to_keep, n_files_to_delete": "The lengths of `keep-all.txt` and `delete.txt`.",
        "groups": "The groups of duplicates, the largest first. Each has its name as `group`, and its `files` with `file`, "
        "`set`, `keep` and `reason`.",
        "leaks": "The pairs that are leaks.",
        "overlaps": "The pairs that overlap within the first set.",
        "review": "The pairs to look at: near duplicates, and duplicates of which both files stay.",
        "decided": "The pairs on which you have decided with `--labels`.",
        "changed_pairs": "Those of them where your decision overrules vidmem or settles a doubt, with `file`, `other_file` and "
        "`reason`.",
        "changed_files": "The items that your decisions move to another list. Each has its `file`, and its list without and "
        "with them as `was` and `now`: `kept`, `dropped as a duplicate` or `dropped as a leak`.",
        "conflicts": "Duplicates that contradict each other, with `file`, `keep`, `label`, `caption` and `conflict`.",
        "captions": "The rows of `captions.csv`.",
        "repeats": "Folders whose items a trainer repeats, with `folder`, `repeats` and the number of `items`.",
        "not_compared": "Items that were not read, or only in part, with `file`, `set`, `status` and `reason`. `unread` is "
        "true if the item may hold intact footage that was not read, and false if it is only damaged.",
        "pairs_not_compared": "Similar pairs whose files could not be read again for the test.",
        "examples": "What was recognized. It has the `count` of examples, and the `lists` that name them. It also counts their "
        "`parts`, `sidecars` and `labels`, and what is `set_aside`, by name.",
        "n_rows_to_drop": "Number of dropped items inside arrays and TIFF stacks.",
        "kept_lists": "The lists in `kept-lists/`.",
        "search": "How neighbours were found: by an exact scan, or by an index with its measured recall.",
        "weights": "[Where the weights of the descriptor come from](weights.md).",
    },
    {
        "descriptor": "The name of the descriptor, if it is not SSCD.",
        "first_pass": "The preset of the `descriptors` of a [first pass](methods/first-pass.md), if there was one.",
    },
)
SPLIT_ITEMS = Layout(
    "split.csv",
    "A row for each item of the first set.",
    {
        "file": "The item, as in `duplicates.csv`.",
        "side": "`training`, `held-out` or `left out`.",
        "reason": "Why it is left out, or why its side was not chosen at random, such as `placed earlier`.",
        "leak": "Whether it is held out, and shares a scene or a source with the training side. Or whether an earlier split "
        "has placed it, and it shares footage with the opposite side or with the other set.",
        "group, status": "As in `duplicates.csv`.",
        "training_source": "Its [training source](methods/sources.md), if one is known.",
        "example, label": "As in `duplicates.csv`.",
        "set_aside": "`a regularization image` or `a sample of a trainer`; empty for a training example.",
        "same_scene_as": "If its leak is a shared scene, the most similar item of that scene in training.",
    },
)
FILE_SIDES = Layout(
    "split-files.csv",
    "A row for each file of the first set, and for each member of an archive.",
    {
        "file": "Its path.",
        "side": "`training`, `held-out`, `both` or `left out`.",
        "example": "The example that it belongs to, if any.",
        "reason": "Why it is left out, or how it was placed.",
    },
)
SPLIT_ANSWER = Layout(
    "split.json",
    "The answer of `vidmem split`. The keys from `n_earlier` on describe a split that was repeated in the same folder. No file "
    "ever changes its side, so only a split into a new folder corrects `still_duplicates`, the keys below it, or a leak of "
    "earlier files.",
    {
        "summary": "The lines of `split.txt`.",
        "duplicates": "The whole content of `duplicates.json`.",
        "n_training, n_held_out, n_left_out": "Numbers of items on each side, and on none.",
        "examples": "Number of whole examples, by side.",
        "classes": "The same for each label.",
        "n_sources": "Number of known training sources among the placed items.",
        "n_held_out_sources": "Number of independent held-out examples. All examples of one source count as one.",
        "smallest_rate": "The lowest baseline that they can establish. If none of them is flagged, the true rate is below "
        "this, with 95 % confidence. It is null if nothing is held out.",
        "left_out": "The items on no side, with `file` and `reason`.",
        "unusable": "The items on no side that do not count at all, such as missing files.",
        "not_compared": "Files that were placed in training although no part of their example was read.",
        "n_other_files_left_out": "Number of other files on no side.",
        "n_links": "Number of files in the split that are links into the source.",
        "not_placed": "Files that could not be linked or copied, and earlier copies whose original is gone. Such copies stay.",
        "warnings": "What to check before you train, such as settings that still point at the unsplit folder.",
        "audit": "The command that audits a model with this split.",
        "leaks": "The files whose `leak` in `split.csv` is true, and those of `unchecked`.",
        "unchecked": "Earlier copies whose original is gone, if the other side has got new files since. They may leak.",
        "shared_scenes": "The files whose leak is a shared scene, with `file` and `same_scene_as`.",
        "n_earlier": "Number of items that an earlier split has placed.",
        "removed": "Links to deleted files, and files that vidmem had added and that are needed no more, if nobody changed "
        "them.",
        "links_replaced": "Links that were replaced with copies.",
        "edited": "Files that you have changed in the split. They stay, and do not follow their originals.",
        "still_duplicates": "Files whose footage is in the split twice.",
        "examples_on_both_sides, sources_on_both_sides": "Examples and training sources that have files on both sides.",
        "not_set_aside": "Regularization images and a trainer's samples that were placed as ordinary examples.",
    },
    {"episodes": "For LeRobot data: the episode numbers, by side and data set."},
)
