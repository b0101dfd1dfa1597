# Docstrings, and the strings below assignments.
engine: tree-sitter
scopes:
  - name: docstring
    expr: (expression_statement (string) @docstring)
    type: md
