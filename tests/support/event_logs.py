"""Event files that TensorBoard's own writers wrote; see tests/golden/event_files/make.py."""

from pathlib import Path

GOLDEN = Path(__file__).parents[1] / "golden/event_files"
EVENTS = "logs/events.out.tfevents.1767268800.node.1.0"
TORCH = (GOLDEN / "torch.tfevents").read_bytes()
TENSORFLOW = (GOLDEN / "tensorflow.tfevents").read_bytes()
SCALARS = (GOLDEN / "scalars.tfevents").read_bytes()


def record_ends(content):
    """The position behind each record."""
    ends = [0]
    while ends[-1] < len(content):
        ends.append(ends[-1] + 16 + int.from_bytes(content[ends[-1] :][:8], "little"))
    return ends[1:]
