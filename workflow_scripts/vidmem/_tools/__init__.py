"""The tools around an audit. They use its steps and its results, and no module of _audit imports them.

duplicates/   `vidmem duplicates`: clean a training set
split/        `vidmem split`: hold data out without a leak
gate/         `vidmem gate`: compare a verdict with an earlier one
find/         the target `find`: is this file in there?
collection/   the target `collection`: was this collection used in training?
literature/   `vidmem literature`: the numbers of other papers
mitigation/   `vidmem.guard`, and the mitigations of a run
follow/       `vidmem audit --follow`: audit a trainer's samples as they arrive
watch.py      `vidmem.watch`: audit a model inside its training loop
"""
