"""A stand-in for the frames of an audit, which needs no files."""

from vidmem._base.clip_shards import ClipShards


class FramesInMemory:
    """A clip table with the column `set`, and frames by set and clip id. `asked` has the calls of `read`."""

    def __init__(self, clips, frames=None):
        self.sets = {name: ClipShards.of(own) for name, own in clips.groupby("set")}
        self.frames, self.asked = frames or {}, []

    def of(self, name, clip_id):
        return self.frames[name, clip_id]

    def around(self, name, clip_id, frame, **_):
        return self.of(name, clip_id), frame

    def read(self, name, clip_ids):
        self.asked.append((name, sorted(clip_ids)))
