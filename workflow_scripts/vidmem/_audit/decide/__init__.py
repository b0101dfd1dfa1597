"""The methods of step 5: which samples are memorized, and what the answer on a model is.

Start with table.py, the table of findings that every output reads. evidence.py counts it, and rules.py gives the answer.
recall.py has the bound of an answer without evidence. _audit/pipeline/decide.py runs the step.
"""
