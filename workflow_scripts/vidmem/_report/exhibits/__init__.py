"""The tables and figures of the papers, with one module for each subject, such as memorization.

Start with catalogue.py, which lists them all and says which module makes each.
"""
