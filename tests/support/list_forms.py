"""One list as pandas, spreadsheets, phones and people write it. Each form is a function of the rows, with the header first."""

import csv
import io
import json

import pandas as pd

ROWS = [
    ["path", "caption", "copies", "split", "start_s"],
    ["clips/beach 1.mp4", "A dog runs, barking", "64", "member", "0.5"],
    ["clips/1066674784.mp4", "Café at night", "2", "heldout", "12"],
    ["clips/0042.mp4", 'She said "go"', "1000", "member", "1.25"],
]


def text(rows, separator=",", end="\n", **how):
    file = io.StringIO()
    csv.writer(file, delimiter=separator, lineterminator=end, **how).writerows(rows)
    return file.getvalue()


def edit(rows, change, header=True):
    return [row if number == 0 and not header else [change(cell) for cell in row] for number, row in enumerate(rows)]


def column(rows, name, change):
    place = rows[0].index(name)
    return [rows[0], *([change(cell) if at == place else cell for at, cell in enumerate(row)] for row in rows[1:])]


def frame(rows):
    table = pd.DataFrame(rows[1:], columns=rows[0])
    return table.astype({"copies": float, "start_s": float})


def lines_of(rows, end="\n"):
    return end.join(json.dumps(row) for row in frame(rows).to_dict("records"))


FORMS = {
    "plain": text,
    "windows line ends": lambda rows: text(rows, end="\r\n"),
    "old mac line ends": lambda rows: text(rows, end="\r"),
    "no last line end": lambda rows: text(rows).rstrip("\n"),
    "every cell quoted": lambda rows: text(rows, quoting=csv.QUOTE_ALL),
    "byte-order mark": lambda rows: "\ufeff" + text(rows),
    "unicode text of Excel": lambda rows: text(rows, "\t").encode("utf-16"),
    "big-endian": lambda rows: b"\xfe\xff" + text(rows, "\t").encode("utf-16-be"),
    "semicolons": lambda rows: text(rows, ";"),
    "tabs": lambda rows: text(rows, "\t"),
    "pipes": lambda rows: text(rows, "|"),
    "decimal commas": lambda rows: text(column(rows, "start_s", lambda cell: cell.replace(".", ",")), ";"),
    "separator told to Excel": lambda rows: "sep=;\n" + text(rows, ";"),
    "spaces after separators": lambda rows: text(rows).replace(",", ", ").replace("runs,  ", "runs, "),
    "spaces around cells": lambda rows: text(edit(rows, lambda cell: f" {cell} ")),
    "spaces behind names": lambda rows: text([[f"{name} " for name in rows[0]], *rows[1:]]),
    "names in capitals": lambda rows: text([[name.upper() for name in rows[0]], *rows[1:]]),
    "names in title case": lambda rows: text([[name.title().replace("_", " ") for name in rows[0]], *rows[1:]]),
    "splits in capitals": lambda rows: text(column(rows, "split", str.upper)),
    "columns in another order": lambda rows: text([row[::-1] for row in rows]),
    "further column": lambda rows: text([[*row, "x" if number else "note"] for number, row in enumerate(rows)]),
    "index of pandas": lambda rows: frame(rows).to_csv(),
    "named index": lambda rows: frame(rows).to_csv(index_label="index"),
    "index of an index": lambda rows: frame(rows).reset_index().rename(columns={"index": "Unnamed: 0"}).to_csv(),
    "no copies in places": lambda rows: text(column(rows, "copies", lambda cell: f"{cell}.0")),
    "exponents": lambda rows: text(column(rows, "copies", lambda cell: f"{cell[0]}.{cell[1:] or 0}E+{len(cell) - 1:02d}")),
    "trailing separators": lambda rows: text([[*row, ""] for row in rows]),
    "trailing separators of the rows": lambda rows: text([rows[0], *([*row, "", ""] for row in rows[1:])]),
    "empty lines": lambda rows: text(rows).replace("\n", "\n\n"),
    "empty lines above": lambda rows: "\n\n" + text(rows),
    "rows of separators": lambda rows: text([*rows, [""] * 5, [""] * 5]),
    "a line of spaces": lambda rows: text(rows[:2]) + "   \n" + text(rows[2:]),
    "total": lambda rows: text([*rows, ["Total", "", "1066", "", ""]]),
    "total and empty rows": lambda rows: text([*rows, ["", "", "", "", ""], ["Grand total", "", "1.066,00", "", ""]]),
    "title": lambda rows: text([["Clips of May", "", "", "", ""], [""] * 5, *rows]),
    "export details": lambda rows: "Exported: 2026-05-01\nBy: a colleague, for the audit\n\n" + text(rows),
    "two headers": lambda rows: text([["Files", "", "Training", "", ""], *rows]),
    "code fence": lambda rows: "```csv\n" + text(rows) + "```\n",
    "no-break spaces": lambda rows: text(column(rows, "caption", lambda cell: cell.replace(" ", "\xa0"))),
    "split accents": lambda rows: text(column(rows, "caption", lambda cell: cell.replace("é", "e\u0301"))),
    "JSON lines": lines_of,
    "JSON lines of Windows": lambda rows: "\ufeff" + lines_of(rows, "\r\n"),
    "JSON lines with empty ones": lambda rows: lines_of(rows, "\n\n") + "\n\n",
    "JSON array": lambda rows: frame(rows).to_json(orient="records", indent=1),
    "captions as a list of Python": lambda rows: text(column(rows, "caption", lambda cell: str([cell, "other"]))),
    "captions as a list of JSON": lambda rows: text(column(rows, "caption", lambda cell: json.dumps([cell, "other"]))),
    "captions as a list of numpy": lambda rows: text(column(rows, "caption", lambda cell: f"[{cell!r}\n 'other']")),
    "names of a hub data set": lambda rows: text([["file_name", "text", *rows[0][2:]], *rows[1:]]),
}
"""Forms that say the same as ROWS."""

UNCLEAR = {
    "commas between thousands": (
        lambda rows: text(column(rows, "copies", lambda cell: "1,000")),
        ["'1,000'", "line 2", "marks"],
    ),
    "points between thousands": (lambda rows: text(column(rows, "copies", lambda cell: "1.000"), ";"), ["'1.000'", "line 4"]),
    "digits left out": (lambda rows: text(column(rows, "copies", lambda cell: "1.2E+03")), ["'1.2E+03'", "left digits out"]),
    "error of a spreadsheet": (lambda rows: text(column(rows, "copies", lambda cell: "#REF!")), ["'#REF!'", "column copies"]),
    "units": (lambda rows: text(column(rows, "start_s", lambda cell: f"{cell} s")), ["'0.5 s'", "column start_s"]),
    "units below the header": (
        lambda rows: text([rows[0], ["", "", "times", "", "s"], *rows[1:]]),
        ["'times'", "'s'", "line 2"],
    ),
    "misspelt name": (lambda rows: text(rows).replace("caption", "captoin"), ["rename 'captoin' to 'caption'"]),
    "name twice": (lambda rows: text([[*row, row[1]] for row in rows]), ["columns path and some of caption"]),
    "comma without quotes": (lambda rows: text(rows) + "a.mp4,a dog, a cat,1,member,0\n", ["line 5", "quote commas"]),
    "open quote": (lambda rows: text(rows) + '"a.mp4,a dog\n', ["not closed"]),
    "Windows-1252": (lambda rows: text(rows).encode("cp1252"), ["line 3", "CSV UTF-8"]),
    "only a header": (lambda rows: text(rows[:1]), ["no lines"]),
    "empty file": (lambda rows: "", ["an empty file"]),
}
"""Forms that may mean something else, and what the message says."""


def save(folder, form, rows, name="list"):
    """Write a form of the rows, and return its path."""
    content = form(rows)
    endings = {"{": ".jsonl", "[": ".json"}
    path = folder / f"{name}{endings.get(str(content).lstrip(chr(0xFEFF))[:1], '.csv')}"
    path.write_bytes(content if isinstance(content, bytes) else content.encode())
    return path
