"""Training sources from names, folders and columns."""

import pytest

from vidmem._inputs.listing.source_names import File, named_sources
from vidmem.errors import VidmemError


def sources_of(names, setting="auto", path=""):
    found = named_sources([File(name, name, "data") for name in names], setting, [{"name": "data", "path": path}])
    return [found[name].name if name in found else None for name in names]


@pytest.mark.parametrize(
    ("name", "source"),
    [
        ("Rowing/v_Rowing_g04_c05.avi", "v_Rowing_g04"),
        ("v_Rowing_g04_c05.jpg", "v_Rowing_g04"),
        ("my holiday-Scene-012.mp4", "my holiday"),
        ("-3B32lodo2M_000059_000069.mp4", "-3B32lodo2M"),
        ("dQw4w9WgXcQ_30_40.mp4", "dQw4w9WgXcQ"),
        ("talk_9.5-17.0.mp4", "talk"),
        ("talk_5s_10s.mp4", "talk"),
        ("talk-00.01.02.000-00.01.10.000.mp4", "talk"),
        ("talk_3_0to120.mp4", "talk"),
        ("VID_20240101_120000.mp4", None),
        ("VID_120101_130000.mp4", None),
        ("talk_12.25-12.5.mp4", "talk"),
        ("PickAndDrop_3_7.mp4", None),
        ("cam_010224_093000.mp4", None),
        ("rec_01.02.24_12.30.45.mp4", None),
        ("clip_01_05.mp4", None),
        ("Participant_1_2.mp4", None),
        ("talk_000020_000010.mp4", None),
        ("tile_000010_000020.png", None),
    ],
)
def test_conventions_are_recognized_and_dates_or_counters_are_not(name, source):
    assert sources_of([name, "other.mp4"]) == [source, None]


RANGES = [
    "00.0#.00.000-00.0#.02.000",
    "00_0#_00_000-00_0#_02_000",
    "0:0#:00.5 - 0:0#:02",
    "00-0#-00_00-0#-02",
    "0#:00-0#:02",
    "0000#0_0000#5",
    "#0.5-#7.0",
    "#m30s_to_#m40s",
    "#000ms-#500ms",
    "start#0_end#5",
]
AROUND = ["@-%", "@-%-seg#", "@_%_label # of mine", "@ [%] (#)", "@-Segment#of3-%", "0#_@_%", "clip#_@_%_720p"]


@pytest.mark.parametrize("times", RANGES)
def test_cuts_are_of_their_recording_whatever_surrounds_their_times(times):
    recordings = ["talk_1", "talk_2", "Screen 2024-01-05 at 09.15.30"]
    for form in AROUND + ["%_@", "cut_%_@_seg#"] * times[0].isdigit():
        names = [form.replace("%", times).replace("@", name).replace("#", cut) for name in recordings for cut in "123"]
        for ending in (".mp4", ""):
            assert sources_of([name + ending for name in names]) == [name for name in recordings for _ in "123"], form


@pytest.mark.parametrize(
    "names",
    [
        "talk-00.00.00.000-01.30.00.000-long talk-01.40.00.000-01.41.00.000-seg2-00.00.01.000-00.00.02.000",
        "dQw4w9WgXcQ_30_40_dance dQw4w9WgXcQ_50_60",
        "Song[dQw4w9WgXcQ]_30-40 Song[dQw4w9WgXcQ]_50-60",
        "talk_3_0to120_a talk_4_130to200_b",
        "talk_10-20s talk_30-40s_b",
    ],
)
def test_cuts_of_one_recording(names):
    one, other, _ = sources_of([f"{name}.mp4" for name in (*names.split(), "other")])
    assert one
    assert one == other


@pytest.mark.parametrize(
    "names",
    [
        "cfg_3.5_7.5_cat cfg_3.5_7.5_dog cfg_3.5_9.0_emu",
        "hits_80s-90s_01 hits_80s-90s_02",
        "VID_20240101_120000_1 VID_20240101_120500_2",
        "cam_010224_010300_a cam_010224_093000_b",
        "rec_2024-01-05_01-06-00_a rec_2024-01-05_01-07-00_b",
        "video_000001_000010_000020_a video_000002_000030_000040_a",
        "my_clip_1_0s_5s my_clip_2_0s_5s clip_1_0s_5s clip_2_5s_9s",
        "clip_0s-5s_talk clip_5s-9s_walk",
        "show_s01_e02_a show_s03_e04_b dog_1_5s dog_2_5s",
        "00.01.00.000-00.01.02.000-seg1 00.02.00.000-00.02.02.000-seg1",
    ],
)
def test_unrelated_files_are_not_joined(names):
    found = [*filter(None, sources_of([f"{name}.mp4" for name in (*names.split(), "other", "another")]))]
    assert len(found) == len({*found})


def test_the_scenes_of_a_single_film_stay_apart_unless_the_user_joins_them():
    names = ["film-Scene-001.mp4", "film-Scene-002.mp4"]
    assert sources_of(names) == [None, None]
    assert sources_of(names, "(.+)-Scene") == ["film", "film"]
    assert not any(sources_of([*(f"film-Scene-00{number}.mp4" for number in range(9)), "cover.jpg"]))


def test_equal_names_in_two_folders_are_two_films():
    assert sources_of(["a/v-Scene-001.mp4", "a/v-Scene-002.mp4", "b/v-Scene-001.mp4"]) == ["a/v", "a/v", "b/v"]


@pytest.mark.parametrize(
    ("setting", "sources"),
    [
        ("folders", ["a/x", "b", None]),
        (r"^p\d", ["p1", "p1", "p2"]),
        (r"(p\d)_(left)", ["p1_left", None, None]),
        ("^([^/]+)/", ["a", "b", None]),
        ("pattern:p1", ["p1", "p1", None]),
        ("files", ["a/x/p1_left.mp4", "b/p1_right.mp4", "p2.mp4"]),
    ],
)
def test_stated_sources(setting, sources):
    assert sources_of(["a/x/p1_left.mp4", "b/p1_right.mp4", "p2.mp4"], setting) == sources


@pytest.mark.parametrize(
    ("table", "text"),
    [
        ("metadata.csv", "file_name,patient\nv/a.mp4,007\nv/b.mp4,007\nv/c.mp4,\nabsent/a.mp4,8\n"),
        ("v/metadata.jsonl", '{"file_name": "a.mp4", "patient": "007"}\n{"file_name": "b.mp4", "patient": "007"}\n'),
        ("FileList.csv", "FileName;Patient\na;007\nb;007\n"),
    ],
)
def test_a_column_of_a_table_in_the_folder(tmp_path, table, text):
    (tmp_path / "v").mkdir()
    (tmp_path / "config.json").write_text("not a table")
    (tmp_path / table).write_text(text)
    assert sources_of(["v/a.mp4", "v/b.mp4", "v/c.mp4"], "patient", tmp_path) == ["007", "007", None]


@pytest.mark.parametrize(
    ("setting", "said"),
    [("folders", "their folders"), ("(", "regular expression"), ("x+", "pattern x"), ("who", "column who"), ("id", "line 3")],
)
def test_a_setting_that_gives_no_sources_is_refused(tmp_path, setting, said):
    (tmp_path / "list.csv").write_text("path,id\na.mp4,1\na.mp4,2\n")
    with pytest.raises(VidmemError, match=said):
        sources_of(["a.mp4"], setting, tmp_path / "list.csv")
