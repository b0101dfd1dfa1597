"""What the rules gate and find take."""

from vidmem._config.gate_limits import GIVEN_LIMITS, with_limits

GATE_RULES = with_limits(config["gate"], config.get(GIVEN_LIMITS, {}))


def find_files(wildcards):
    """The file, the weights that describe it, and files of the run: what it is looked up in, and how its scores are judged."""
    indexes = [audit.index_files(corpus, kind) for corpus in audit.audited for kind in KINDS]
    return {
        "weights": weights_of(audit.descriptor_weights),
        "flow_weights": [weights_of(name) for name in audit.flow_weights],
        "run": [
            *(path for kind in (*KINDS, "frames") for path in audit.lists(kind, REAL + GENERATED)),
            *(path for files in indexes for path in files["index"] + files["certificate"]),
            *(THRESHOLDS + BACKGROUNDS),
            # With these the audit is finished.
            *audit.each(paths.TABLE, name=["calibration", "memorization_rates"]),
            audit.path(paths.VERDICT),
        ],
    }
