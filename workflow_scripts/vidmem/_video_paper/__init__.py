"""The video paper: Chen et al., Investigating Memorization in Video Diffusion Models (arXiv 2410.21669).

    method/      its equations, as functions of arrays: GSSCD, OFS-k, the natural motion filter, and the magnitudes
    detection/   its detection of memorization at the first denoising steps
    exhibits/    its three tables and its figures, by its own protocol

CONTRIBUTING.md has a reading path, and docs/reference/papers.md says where we differ from the paper.
"""
