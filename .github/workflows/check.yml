# Runs .ci/run: format, lints, the API reference and the tests. On macOS, it installs Pillars and runs the chapters.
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
      - uses: actions/cache@v5
        with:
          path: |
            ~/.cache/pillars-ci
            ~/.cargo/registry/cache
            ~/.cargo/registry/index
          key: check-${{ runner.os }}-${{ hashFiles('Cargo.lock', '**/Cargo.toml', 'rust-toolchain.toml', 'tests/requirements.txt') }}
      - name: Allow the namespaces in which submissions are graded
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - name: Install the standard library's documentation, which completion reads
        run: rustup component add rust-docs
      - name: Install valgrind, under which generated sessions run
        run: sudo apt-get update && sudo apt-get install --yes valgrind
      - run: .ci/run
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
