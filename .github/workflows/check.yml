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
      - uses: actions/cache/restore@v5
        id: cache
        with:
          path: ~/.cache/pillars-ci
          key: check-${{ runner.os }}-${{ github.run_id }}
          restore-keys: check-${{ runner.os }}-
      - run: .ci/run
      - uses: actions/cache/save@v5
        if: always()
        with:
          path: ~/.cache/pillars-ci
          key: ${{ steps.cache.outputs.cache-primary-key }}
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
