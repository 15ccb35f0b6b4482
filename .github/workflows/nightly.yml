# Runs .ci/full each night, with a job for each part.
name: nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  full:
    runs-on: ubuntu-latest
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        part: [kernel, library, chapters, publishing, grading]
    steps:
      - uses: actions/checkout@v7
        with:
          # The notebooks of the latest release come from the history.
          fetch-depth: 0
      - name: Allow the namespaces in which submissions are graded
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - name: Install the programs that the tests start
        run: sudo apt-get update && sudo apt-get install --yes valgrind spin slurmctld slurmd slurm-client munge nginx haproxy memcached poppler-utils fonts-liberation
      - uses: mamba-org/setup-micromamba@v3
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - uses: taiki-e/install-action@nextest
      - run: .ci/full ${{ matrix.part }}
  # The hub's test creates users and mounts, so it needs root. The other toolchains come from the packages of Debian 12.
  platforms:
    runs-on: ubuntu-latest
    container:
      image: rust:1.100.1-bookworm
      options: --privileged
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v3
      - uses: taiki-e/install-action@nextest
      - name: Install what the script needs
        run: |
          apt-get update && apt-get install --yes python3-venv
          git config --system --add safe.directory '*'
      - run: .ci/full platforms
