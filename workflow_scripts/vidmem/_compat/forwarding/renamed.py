"""What releases called otherwise, and that has changed in nothing but its name.

The key of each table is a module of old_modules.MOVED. Pairs read from the released name to today's.
"""

NAMES: dict[str, dict[str, str]] = {
    "analysis.rates": {"COPY": "IDENTICAL_IMAGE_SCORE"},
    "exhibits.best_matches": {"Match": "FigurePair"},
}
"""Functions, classes and constants, as in "features.motion": {"old_name": "new_name"}."""

PARAMETERS: dict[str, dict[str, dict[str, str]]] = {
    "analysis.gate": {"gate_text": {"_models": "models"}},
    "analysis.summary": {"ends": {"found": "rate"}},
    "base.script_forks": {"ScriptForks.started": {"_draws": "draws"}},
    "corpus._captions": {"FolderCaptions.__init__": {"_tree": "tree", "_keys": "keys"}},
    "corpus.decode": {"read_image": {"_look": "look"}, "read_windows": {"_look": "look"}},
    "corpus.reading": {"read_clips": {"_with_frames": "with_frames"}},
    "corpus.video": {"Video.shown_at": {"_grid": "grid"}},
    "exhibits.playable_clips": {"write_mp4": {"_quick": "encoder_options"}},
    "planning.run_display": {"RunDisplay.__init__": {"_words": "activity_of"}},
}
"""Parameters of functions and methods."""

ATTRIBUTES: dict[str, dict[str, dict[str, str]]] = {
    "corpus.item": {"Item": {"_read_as": "read_as"}},
    "corpus.reading": {
        "ClipRecord": {"_summary": "summary"},
        "Wanted": {"_look": "look", "_with_frames": "with_frames"},
    },
    "features.metrics": {
        "Metric": {
            "_rule": "adapt_rule",
            "_beside": "companion",
            "_threshold": "default_threshold",
            "_ceiling": "max_threshold",
            "_baseline": "benchmark",
            "_raised": "raise_threshold",
        },
    },
    "features.natural_motion": {"NaturalMotionFilter": {"_repeats": "jumps_are_motion"}},
    "prompts.prompt_lists": {"Layout": {"_addressed": "has_addresses"}},
    "search.exact_motion": {"MotionMatch": {"_frames": "segment_frames", "_speed": "speed"}},
}
"""Fields, properties and methods of classes, but not the fields of named tuples.

The constructor, dataclasses.replace and stored pickles may use the released name of a field, too.
"""
