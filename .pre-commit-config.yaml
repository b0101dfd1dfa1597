# The linters of CI (.ci/run), before each commit: pipx install pre-commit; pre-commit install
# They run from the environment in which requirements.txt is installed, so that both always agree on a version.
repos:
  - repo: local
    hooks:
      - {id: ruff-check, name: ruff check, entry: ruff check --fix, language: system, types_or: [python, pyi]}
      - {id: ruff-format, name: ruff format, entry: ruff format, language: system, types_or: [python, pyi]}
      - {id: snakefmt, name: snakefmt, entry: snakefmt, language: system, files: '(^Snakefile$|\.smk$)'}
      - {id: vale, name: vale, entry: vale, language: system, files: '^(README|CONTRIBUTING|docs/.*)\.md$|^(rules|workflow_scripts|docs/generate)/'}
      - {id: mypy, name: mypy, entry: mypy, language: system, pass_filenames: false, files: '^(workflow_scripts|docs/generate|\.ci)/'}
