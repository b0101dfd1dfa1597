"""Our audit of a model against its training data, in five steps. Start with steps.py, which shows them on one page.

    extract/     1. descriptors and optical flow of each video
    search/      2. the training videos that are closest to each sample
    verify/      3. which of these pairs are copies, judged by their pixels
    calibrate/   4. what real videos and edited copies score, and from that the thresholds
    decide/      5. which samples are memorized, and the answer on the model

Each of these packages holds the methods of its step, and the module of the same name in pipeline/ runs it over a set of videos.
stages/ does so from and to the files of a run, for the workflow's scripts and for steps.py.
The steps share align/, footage/, sources/ and keeping/, which compare two files and group them.
"""
