"""A person's decisions, applied to the scores of samples and to the pairs of a corpus."""

import numpy as np
import pandas as pd
import pytest

from refusals import refused
from stated_pairs import tables_of
from vidmem._audit.calibrate.labels import listed_labels
from vidmem._audit.decide.review import listed_decisions, with_decisions

PLACE = {"metric": "m", "query_frame": 0, "reference_frame": 0, "view": ""}
MATCHES = pd.DataFrame(
    [PLACE | {"query": "s", "reference": name, "score": score} for name, score in zip("abc", (0.9, 0.6, 0.2))]
)
SCORES = pd.DataFrame([PLACE | {"clip_id": "s", "match": "a", "value": 0.9, "threshold": 0.5, "verdict": True}])


@pytest.mark.parametrize(
    ("kind", "words", "wanted"),
    [
        ("content", {"a": "same scene"}, ("a", 0.9, True)),
        ("motion", {"a": "same scene"}, ("b", 0.6, True)),
        ("content", {"a": "unrelated", "b": "unrelated"}, ("c", 0.2, False)),
        ("content", dict.fromkeys("abc", "unrelated"), ("a", 0.9, False)),
        ("motion", {"c": "copy"}, ("c", 0.2, True)),
    ],
)
def test_a_sample_stands_by_a_decided_copy_or_by_its_best_match_that_is_not_dismissed(kind, words, wanted):
    found = with_decisions(SCORES, {(kind, "s", name): word for name, word in words.items()}, kind, "m", MATCHES)
    assert tuple(found.loc[0, ["match", "value", "verdict"]]) == wanted


def test_one_file_holds_labels_and_decisions(tmp_path):
    (file := tmp_path / "labels.csv").write_text("first,second,label,kind\na,b,0,\ncontent:1,content:1,same scene,content\n")
    assert [row[1:] for row in listed_labels(file)] == [("a", "b", "0", "")]
    assert listed_decisions(file) == [("content", "content:1", "content:1", "same scene")]
    file.write_text("first,second,label\ncontent:1,content:2,maybe\n")
    refused(lambda: listed_decisions(file), "copy, same scene, unrelated", "line 2")


SAVED = [
    ["first", "second", "label", "kind", "first_file", "second_file", "geprüft"],
    ["content:1a", "content:2b", "same scene", "motion", "café.mp4", "Straße – 1.mp4", "Zoë"],
]


@pytest.mark.parametrize("separator", ",;\t")
@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "cp1252", "mac-roman", "gb18030"])
def test_decisions_are_read_however_a_spreadsheet_encodes_the_names_of_files(tmp_path, encoding, separator):
    file = tmp_path / "decisions.csv"
    file.write_bytes("".join(separator.join(row) + "\r\n" for row in SAVED).encode(encoding))
    assert listed_decisions(file) == [("motion", "content:1a", "content:2b", "same scene")]


def test_another_encoding_in_a_column_that_is_used_is_refused_with_its_line(tmp_path):
    file = tmp_path / "labels.csv"
    file.write_bytes("first,second,label,note\na,b,1,é\ncafé,b,1,\n".encode("cp1252"))
    refused(lambda: listed_labels(file), "UTF-8", "column 'first'", "line 3")


def kept(relations, decided, seconds):
    pairs = [(one, relation.replace("duplicate", "equal"), other) for (one, other), relation in relations.items()]
    items = tables_of(seconds, *pairs, decided=decided, seconds=seconds).items.query("group != ''")
    return dict(zip(items["file"], items["group"]))


@pytest.mark.parametrize(
    ("relation", "seconds", "wanted"),
    [("same scene", (6, 9), {"a": "b", "b": "b"}), ("shared intro", (6, 9), {}), ("same scene", (np.nan, 9), {})],
)
def test_a_decided_copy_drops_the_shorter_video_but_none_for_an_intro_or_a_frame(relation, seconds, wanted):
    assert kept({"ab": relation}, {"ab": "copy"}, dict(zip("ab", seconds))) == wanted


def test_a_chain_of_duplicates_does_not_join_what_a_person_told_apart():
    groups = kept(dict.fromkeys(("ab", "ac", "bc"), "duplicate"), {"bc": "unrelated"}, dict.fromkeys("abc", 5))
    assert groups in ({"a": "a", "b": "a"}, {"a": "a", "c": "a"})
