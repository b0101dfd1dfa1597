"""The corpus of a finished default audit."""

from vidmem._audit.extract.clip_features import load_features


def chosen_clips(audit):
    """The clips as the audit in a folder read and described them, with their descriptors in the column `vectors`."""
    folder = audit / "work/data/corpus-default"
    files = [sorted(folder.glob(f"*.{kind}")) for kind in ("clips.parquet", "descriptors.npy", "descriptors.parquet")]
    features = load_features(*files)
    assert set(features.clips["status"]) == {"ok"}
    clips = features.clips[features.clips["source"] != "unseen"]  # nobody looked at their scores before they were chosen
    return clips.assign(vectors=[features.of(clip_id) for clip_id in clips["clip_id"]])
