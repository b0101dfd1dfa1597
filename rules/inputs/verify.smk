"""What the rule of verify.smk takes."""


def verified_files(wildcards):
    """Descriptors and frames of a part of a set and of its corpus, and the pairs that the search found for samples."""
    name, corpus = wildcards.set, corpus_of_set(wildcards)
    is_real = name == f"corpus-{corpus}"
    pairs = paths.SEGMENTS if audit.whole else paths.MATCHES(kind="content")
    return audit.looked_up(name, int(wildcards.part), "content") | {
        "references": audit.corpus_list("content", corpus),
        "frames": audit.lists("frames", dict.fromkeys([name, f"corpus-{corpus}"])),
        "sources": audit.path(paths.SOURCES, corpus=corpus),
        "pairs": [] if is_real else audit.path(pairs, set=name, part=wildcards.part),
    }
