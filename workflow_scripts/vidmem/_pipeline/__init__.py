"""The five steps of an audit: extract, search, verify, calibrate, decide.

Start with steps.py, which shows them on one page. Each step has a module here that runs it over a set of videos, and a
package of the same name that holds its methods. duplicates.py uses the same steps to search a set against itself.
"""
