"""InvMM: Ma et al., An Inversion-based Measure of Memorization for Diffusion Models (arXiv 2405.05846).

    method/      the inversion, its score, and the test of whether an item was replicated
    summary.py   what is said of the inverted items, in a table and in words
    check_words.py  what is said of the checks beside an inversion, also by an audit
    exhibits/    the paper's experiments, our further tables and figures, and the page
    planning/    what an inversion needs and costs, which the workflow asks before its first job
    call/        `vidmem.invert`, which the command `vidmem invert` runs

CONTRIBUTING.md has a reading path, and docs/reference/papers.md says where we differ from the paper.
"""
