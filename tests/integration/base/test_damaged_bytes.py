"""The checksums of a stored file find damage at every byte."""

import numpy as np
import pandas as pd
import pytest

from vidmem._base.store import (
    load_array,
    load_table,
    save_array,
    save_table,
)
from vidmem.errors import VidmemError

TABLE = pd.DataFrame({"clip_id": ["a", "b"], "text": ["vidmem_crc32\x18\x0800000000"] * 2, "value": [0.5, 1.0]})
WRITERS = {
    "a.npy": lambda path: save_array(path, np.arange(30.0).reshape(10, 3)),
    "a.parquet": lambda path: save_table(path, TABLE),
}
READERS = {".npy": load_array, ".parquet": load_table}


@pytest.mark.parametrize("name", WRITERS)
def test_every_flipped_byte_and_every_cut_is_found(tmp_path, name):
    """Header, content and footer alike; the message names the file and the command that makes it again."""
    path = tmp_path / name
    WRITERS[name](path)
    whole = path.read_bytes()
    READERS[path.suffix](path)
    flipped = [whole[:place] + bytes([byte ^ 1]) + whole[place + 1 :] for place, byte in enumerate(whole)]
    for damaged in [*flipped, *(whole[:length] for length in range(len(whole))), whole + b"\0", whole + whole]:
        path.write_bytes(damaged)
        with pytest.raises(VidmemError) as found:
            READERS[path.suffix](path)
        assert f"--force {path}" in found.value.hint
