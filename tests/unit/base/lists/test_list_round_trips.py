"""Any texts come back from a list, whatever parts its cells; seeded, so that each run tries the same lists."""

import csv
import io
import random

import pytest

from vidmem._base.formula_text import guard_text, unguarded_text
from vidmem._base.lists.list_cells import EMPTY
from vidmem._base.lists.list_files import read_list

LETTERS = "ab Zé🎉'\"=+-@,;|\t\n[]{}.0123`#\\"


def texts(stream, count):
    drawn = ("".join(stream.choices(LETTERS, k=stream.randrange(1, 12))).strip() for _ in range(count * 9))
    return [text for text in drawn if text.lower() not in EMPTY][:count]


@pytest.mark.parametrize("seed", range(40))
def test_texts_come_back_from_any_table(tmp_path, seed):
    stream = random.Random(seed)
    rows = [(f"{number}.mp4", text, str(number)) for number, text in enumerate(texts(stream, 30))]
    end, separator = stream.choice(["\n", "\r\n"]), stream.choice(",;\t|")
    file = io.StringIO()
    writer = csv.writer(
        file, delimiter=separator, lineterminator=end, quoting=stream.choice([csv.QUOTE_ALL, csv.QUOTE_MINIMAL])
    )
    writer.writerows([("path", "caption", "copies"), *((path, guard_text(text), copies) for path, text, copies in rows)])
    (tmp_path / "l.csv").write_bytes(file.getvalue().encode(stream.choice(["utf-8", "utf-8-sig", "utf-16"])))
    found = [
        tuple(row[name] for name in ("path", "caption", "copies"))
        for _, row in read_list(tmp_path / "l.csv", ["path"], ["caption", "copies"])
    ]
    assert found == rows


def test_a_guard_comes_off_whatever_it_guards():
    stream = random.Random(0)
    for text in texts(stream, 2000):
        assert unguarded_text(guard_text(text)) == text
        assert guard_text(text)[:1] not in "=+-@\t\r"
