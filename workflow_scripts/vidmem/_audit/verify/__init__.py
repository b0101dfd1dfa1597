"""The methods of step 3: test by its pixels whether a pair that the search has found is a copy.

Start with `judge_pair` in copies.py, which is the rule.
Its conditions are in agreement.py, pose.py, rivals.py and next_take.py.
pairs.py, changes.py, colours.py and layout.py measure, moments.py and footage.py read frames, and cached.py keeps findings.
candidates.py, tiny_images.py and queries.py choose the pairs, and verifier.py applies the rule to one.
_audit/pipeline/verify.py runs the step.
"""
