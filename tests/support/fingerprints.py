"""Short summaries of result files, which can be compared across machines.

The last digits of a computed number depend on the CPU and on the versions of libraries, so a hash of the file would not do.
Text and whole numbers must be equal. Floats and pixels are reduced to their root mean square and a few random projections.
A projection moves by about the root mean square of a change, wherever in the array the change is. Unlike a mean, it also
moves when values only change places.
"""

import hashlib
import json
from collections import defaultdict
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import faiss
import numpy as np
import pandas as pd
from safetensors.numpy import load_file

Fingerprint = str | dict[str, Any]
Parts = Iterator[tuple[str, Any]]

PROJECTIONS = 4
LONGEST_TEXT = 80
"""Characters up to which exact values are recorded as they are. Longer ones are recorded as a hash."""
MACHINE_DEPENDENT = {"pixels", "fingerprint", "device", "gpu", "seconds"}
"""Columns and keys that are left out: hashes of pixels and of video files, and where and how long a job ran."""
REASON_CODES = {"reason_code", "reason_detail"}
"""Columns that are left out because they restate the column reason. test_reason_codes.py checks them."""
FROM_FLOATS = {"energy", "fields"}
"""Columns of whole numbers that are computed from optical flow. They are compared within a tolerance, as floats are."""


def fingerprint(values: Any) -> Fingerprint:
    """Summary of an array, a list or a single value."""
    array = np.asarray(values)
    if array.size and (array.dtype.kind == "f" or array.dtype == np.uint8):
        return numeric_fingerprint(array)
    text = json.dumps(array.tolist(), default=str)
    if len(text) <= LONGEST_TEXT:
        return text
    return f"{array.size} values, sha256 {hashlib.sha256(text.encode()).hexdigest()[:12]}"


def numeric_fingerprint(array: np.ndarray) -> Fingerprint:
    """Type and shape, with the root mean square and the projections. A few values stand for themselves."""
    finite = np.isfinite(array)
    values = np.where(finite, array, 0).astype(np.float64).ravel()
    form = f"{array.dtype} {'x'.join(map(str, array.shape))}".strip()
    if not finite.all():
        form += f" with {np.count_nonzero(~finite)} not finite"
    root_mean_square = np.sqrt(np.mean(values**2))
    if values.size > PROJECTIONS:
        # NumPy promises that RandomState never changes its numbers. It makes no such promise for Generator.
        directions = np.random.RandomState(0).standard_normal((PROJECTIONS, values.size))
        values = directions @ values / np.sqrt(values.size)
    numbers = [root_mean_square, *values]
    return {form: [float(f"{number:.6g}") for number in numbers]}


def distance(found: Fingerprint | None, recorded: Fingerprint | None) -> float:
    """Size of a change, relative to the size of the values. It is infinite for another shape, type or exact value."""
    if found == recorded:
        return 0.0
    if not isinstance(found, dict) or not isinstance(recorded, dict) or found.keys() != recorded.keys():
        return np.inf
    (now,) = found.values()
    (before,) = recorded.values()
    return float(np.abs(np.subtract(now, before)).max() / max(now[0], before[0]))


def array_parts(path: Path) -> Parts:
    yield "values", np.load(path)


def table_parts(path: Path) -> Parts:
    table = pd.read_parquet(path)
    for name in table.columns.difference([*MACHINE_DEPENDENT, *REASON_CODES]):
        if name == "provenance":
            yield from provenance_parts(table[name])
        elif name in FROM_FLOATS:
            yield name, table[name].astype(float)
        elif name == "value" and "quantity" in table:  # large quantities would hide a change of small ones
            for quantity, values in table.groupby("quantity")[name]:
                yield f"value of {quantity}", values
        else:
            yield name, table[name]


def provenance_parts(column: pd.Series) -> Parts:
    """The entries of a column of JSON. Its floats are apart from the rest, because some of them are computed."""
    entries = [entry for text in column for entry in flattened(json.loads(text or "{}"))]
    yield "provenance", [f"{key}={value}" for key, value in entries if not isinstance(value, float)]
    yield "floats of provenance", [value for _, value in entries if isinstance(value, float)]


def flattened(record: dict, prefix: str = "") -> Parts:
    for key in sorted(record.keys() - MACHINE_DEPENDENT):
        if key.startswith("_"):  # diffusers keeps its version under such a key
            continue
        if isinstance(record[key], dict):
            yield from flattened(record[key], f"{prefix}{key}.")
        else:
            yield f"{prefix}{key}", record[key]


def json_parts(path: Path) -> Parts:
    yield from flattened(json.loads(path.read_text()))


def tensor_parts(path: Path) -> Parts:
    tensors = dict(sorted(load_file(path).items()))
    yield "names", [f"{name} {tensor.shape}" for name, tensor in tensors.items()]
    # Pixels, the scales of normalization layers and other weights differ in size. Together, one would hide the other.
    groups = defaultdict(list)
    for tensor in tensors.values():
        groups[f"{tensor.dtype} {'matrices' if tensor.ndim > 1 else 'vectors'}"].append(tensor.ravel())
    for name, members in groups.items():
        yield name, np.concatenate(members)


def index_parts(path: Path) -> Parts:
    """The centroids of a FAISS index with inverted lists, and the score of each of its vectors for one query."""
    index = faiss.read_index(str(path), faiss.IO_FLAG_ONDISK_SAME_DIR)
    yield "centroids", index.quantizer.reconstruct_n(0, index.nlist)
    if index.ntotal:
        query = np.random.RandomState(0).standard_normal((1, index.d)).astype(np.float32)
        (scores,), (ids,) = index.search(query, index.ntotal)
        yield "ids", np.sort(ids)
        yield "scores", scores[np.argsort(ids)]


def shard_list_parts(path: Path) -> Parts:
    """The names of the listed files, without their sizes and dates."""
    for kind, files in json.loads(path.read_text()).items():
        yield kind, [name for name, *_ in files]


READERS = {
    "shards-*.json": shard_list_parts,
    "*.json": json_parts,
    "*.npy": array_parts,
    "*.parquet": table_parts,
    "*.safetensors": tensor_parts,
    "*.trained": index_parts,
    "*.part": index_parts,
    "*.faiss": index_parts,
}
"""How a file is divided into named parts. The first pattern that matches counts."""


def file_fingerprints(path: Path) -> dict[str, Fingerprint]:
    """Fingerprint of each part of a file, such as a column of a table."""
    reader = next(reader for pattern, reader in READERS.items() if path.match(pattern))
    return {name: fingerprint(values) for name, values in reader(path)}
