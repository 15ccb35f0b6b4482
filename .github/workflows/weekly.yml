# Tries the versions that users get and that Pillars does not pin, and looks for security advisories about those that it
# does pin.
name: weekly

on:
  schedule:
    - cron: "43 3 * * 1"
  workflow_dispatch:

permissions:
  contents: read

env:
  PILLARS_TEST_UNPINNED: 1

jobs:
  latest-jupyter:
    runs-on: ubuntu-latest
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - name: Allow the namespaces in which submissions are graded
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: sudo apt-get update && sudo apt-get install --yes valgrind poppler-utils fonts-liberation
      - uses: mamba-org/setup-micromamba@v3
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - uses: taiki-e/install-action@nextest
      - run: .ci/run
      - if: ${{ !cancelled() }}
        run: .ci/full kernel browser
      - if: ${{ !cancelled() }}
        run: .ci/full publishing
  stable-rust:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
      - name: Put stable Rust before rustup's proxies, as a package manager would
        run: |
          rustup toolchain install stable
          dirname "$(rustup which --toolchain stable rustc)" >> "$GITHUB_PATH"
      - run: sudo apt-get update && sudo apt-get install --yes valgrind
      - name: Install, which runs the self-test
        run: PILLARS_QUICK=1 cargo run --locked -- install --wait
      # Not `check`: each notebook records the version of its compiler.
      - name: The chapters and their claims
        run: PILLARS_QUICK=1 target/debug/pillars run notebooks/*.ipynb
      - name: The assumptions in src/kernel/README.md
        if: ${{ !cancelled() }}
        run: |
          cargo test --locked --no-fail-fast --test kernel --test program -- --ignored --skip release:: --skip full_
      - if: ${{ !cancelled() }}
        run: cargo test --locked --test kernel all_sessions -- --ignored
  advisories:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - name: Crates
        run: |
          cargo install cargo-audit --locked
          git ls-files '*Cargo.lock' | xargs -n 1 cargo audit --file
      - name: Python packages
        if: ${{ !cancelled() }}
        run: git ls-files '*requirements.txt' | xargs -n 1 pipx run pip-audit --no-deps --disable-pip --requirement
      - name: npm packages
        if: ${{ !cancelled() }}
        run: git ls-files '*package-lock.json' | xargs -n 1 dirname | xargs -n 1 npm audit --package-lock-only --prefix
