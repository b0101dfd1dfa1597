"""What the rule of verify.smk takes."""


def verified_files(wildcards):
    """Descriptors and frames of a part of a set and of its corpus, and the pairs that the search found for samples."""
    name, part, corpus = wildcards.set, wildcards.part, f"corpus-{audit.corpus_of(wildcards.set)}"
    pairs = f"segments/{name}/{part}.parquet" if audit.whole else f"matches/{name}/{part}.content.parquet"
    return audit.looked_up(name, int(part), "content") | {
        "frames": audit.lists("frames", dict.fromkeys([name, corpus])),
        "sources": f"{audit.root}/data/{corpus}/sources.parquet",
        "pairs": [] if name == corpus else f"{audit.root}/{pairs}",
    }
