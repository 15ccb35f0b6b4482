# Runs .ci/run: the lints, the tests and the chapters. On macOS, it installs Pillars and runs the chapters.
name: check

on:
  pull_request:
  push:
    branches: [main]

permissions:
  contents: read

jobs:
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with:
          # Some tests update the copies of earlier releases.
          fetch-depth: 0
      - name: Allow the namespaces in which submissions are graded
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: sudo apt-get update && sudo apt-get install --yes valgrind poppler-utils fonts-liberation
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - uses: taiki-e/install-action@nextest
      - run: .ci/run
        env:
          PILLARS_BASE: ${{ github.event.pull_request.base.sha || github.event.before }}
  macos:
    runs-on: macos-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - name: The calls to the system, the guard of memory, and the linker's input
        run: cargo test --locked --package pillars-unix --package pillars-process
      - run: cargo run --release --locked -- install --wait
      - run: target/release/pillars doctor
      # Not `check`: Apple's mathematical functions may round differently, and hash maps have no fixed order.
      - name: The chapters and their claims
        run: target/release/pillars run notebooks/*.ipynb
