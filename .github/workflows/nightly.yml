# Runs .ci/full and .ci/run each night. Both ignore all stamps, so they also find a fault that a job has missed because
# it reads more than .ci/jobs/reads.py says.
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
    steps:
      - uses: actions/checkout@v7
        with:
          # The notebooks of the latest release come from the history.
          fetch-depth: 0
      - uses: actions/cache/restore@v5
        with:
          path: ~/.cache/pillars-ci
          key: check-${{ runner.os }}-
          restore-keys: check-${{ runner.os }}-
      - name: Allow the namespaces in which submissions are graded
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - name: Install the programs that the tests start
        run: sudo apt-get update && sudo apt-get install --yes valgrind spin slurmctld slurmd slurm-client munge nginx haproxy memcached poppler-utils fonts-liberation
      - uses: mamba-org/setup-micromamba@v3
      - run: .ci/full --fresh api engine models electives browser book lectures quarto mistakes exercises grading slurm proxies stores valgrind spin polars macos other evcxr releases
  run:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - run: .ci/run --fresh
  # The hub's test creates users and mounts, so it needs root.
  hub:
    runs-on: ubuntu-latest
    container:
      image: rust:1.100.1-bookworm
      options: --privileged
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - run: apt-get update && apt-get install --yes python3-venv
      - run: .ci/full --no-skips hub
  # These parts take their Rust from the packages of Debian 12.
  debian:
    runs-on: ubuntu-latest
    container: rust:1.100.1-bookworm
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - run: apt-get update && apt-get install --yes python3-venv
      - run: .ci/full --no-skips debian arm
