# Every group of .ci/groups.toml as a job of its own, because they run side by side here. The weekly run notices new dependencies.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  group:
    name: ${{ matrix.group }}
    runs-on: ubuntu-24.04
    # Debian, as root: the tests start a Slurm of their own, which makes device files, and take browsers and LaTeX from apt.
    container:
      image: python:3.14-bookworm
      options: --init
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        group: [audit, recovery, models, inversion, cluster, commands, versions, example]
    env:
      CI_GROUP: ${{ matrix.group }}
      VERSIONS: ${{ github.event_name == 'schedule' && 'newest' || '' }}
      PIP_NO_CACHE_DIR: "1"  # PyTorch with CUDA would be on the disk twice
    steps:
      - uses: actions/checkout@v4
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: .ci/run
  light:
    name: light install on ${{ matrix.system }}
    runs-on: ${{ matrix.system }}
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        system: [windows-2022, macos-26]
    steps:
      - uses: actions/checkout@v4
      - uses: astral-sh/setup-uv@v6
        with:
          python-version: "3.14"
          activate-environment: true  # a new environment, without pip
      - run: uv pip install --compile-bytecode ./light
      - run: python "$GITHUB_WORKSPACE/.ci/audits.py" light
        shell: bash
        working-directory: ${{ runner.temp }}
        env:
          PYTHONIOENCODING: utf-8
