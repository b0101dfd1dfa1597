"""What an audit tells: the record of a match, and that of a verdict. Standard library only.

Each field is declared once here, with its type and its meaning. The tables, the verdict's schema, the data of the report page
and the reference pages come from these declarations. Start with match.py, then read verdict.py.
The folder outputs declares all other tables and files.
"""
