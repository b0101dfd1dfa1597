"""Literature: the numbers by which other papers measure memorization. It runs on request, and no rule depends on it.

Takes: content matches of the samples and of the real items, and the files of their images.
Makes: results/<run>/literature.csv, the same in Markdown and LaTeX, and a page at the end of the run.
"""


rule show_literature:
    input:
        literature_files(),
    output:
        multiext(f"{audit.root}/literature", ".md", ".tex"),
        table=f"{audit.root}/literature.csv",
        text=f"{audit.root}/literature.txt",
    log:
        f"{audit.root}/logs/show_literature.log",
    benchmark:
        f"{audit.root}/benchmarks/show_literature.tsv"
    conda:
        "../envs/media.yaml"
    threads: threads_of("show_literature", share_of_cores(1))
    resources:
        **resources_of("show_literature"),
    params:
        settings=AUDITED,
        code=digest_of("show_literature"),
    script:
        "../workflow_scripts/show_literature.py"
