"""Results of earlier releases: what later stages need of them beside their files.

Takes: flows of c2f3d33 by shard.
Makes: pooled fields, and the measures of the natural motion filter.
"""


rule measure_flow:
    input:
        flows="results/{run}/data/{set}/{shard}.flows.npy",
        clips="results/{run}/data/{set}/{shard}.clips.parquet",
        pairs="results/{run}/data/{set}/{shard}.flows.parquet",
    output:
        pooled="results/{run}/data/{set}/{shard}.measured.pooled.npy",
        pairs="results/{run}/data/{set}/{shard}.measured.flows.parquet",
    log:
        "results/{run}/logs/measure_flow/{set}.{shard}.log",
    conda:
        "../envs/media.yaml"
    resources:
        **resources_of("measure_flow"),
    params:
        size=lambda wildcards: audit.frame_size(wildcards.set),
        code=RECIPES["measure_flow"],
    script:
        "../workflow_scripts/measure_flow.py"
