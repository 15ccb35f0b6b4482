# Checks that each chapter reproduces its saved outputs. Pull requests use the cache. Once a week
# everything is compiled again, so that the cache hides no failure.
name: notebooks

on:
  pull_request:
  push:
    branches: [main]
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:

permissions:
  contents: read

env:
  # A cached program finds its sources here, even after the repository has been renamed.
  PILLARS_SOURCE: ${{ github.workspace }}
  PILLARS_HOME: ${{ github.workspace }}/target/pillars
  # One chapter uses polars, on small tables.
  PILLARS_QUICK: "1"
  COMPILED: |
    ~/.cargo/registry/cache
    ~/.cargo/registry/index
    target/cells
    target/debug
    target/pillars/base
    target/pillars/cells
    target/pillars/converter
    target/pillars/deps
    target/pillars/library
    target/pillars/polars
    target/quick
    target/release

jobs:
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - name: Restore the cache
        id: before
        uses: actions/cache/restore@v5
        with:
          path: ${{ env.COMPILED }}
          key: pillars-${{ runner.os }}-${{ hashFiles('Cargo.lock', 'rust-toolchain.toml') }}-${{ hashFiles('Cargo.toml', 'src/**', 'kernel-spec/**') }}
          restore-keys: pillars-${{ runner.os }}-${{ hashFiles('Cargo.lock', 'rust-toolchain.toml') }}-
          lookup-only: ${{ github.event_name == 'schedule' }}
      # All files are new in a checkout, so cargo would compile our own crates again.
      - name: Build the program
        if: ${{ steps.before.outputs.cache-hit != 'true' || github.event_name == 'schedule' }}
        run: cargo build --release --locked --bin pillars
      - name: Run the notebooks and compare their outputs
        run: target/release/pillars check notebooks/*.ipynb notebooks/store notebooks/labs --junit target/notebooks.xml
      - name: Remove the libraries of earlier sources
        if: ${{ !cancelled() }}
        run: |
          # shellcheck disable=SC2012 # the names are hashes
          for it in base converter library polars; do ls -td target/pillars/$it/* | tail -n +2 | xargs -r rm -r; done || true
      # The cache is saved even if the check fails, so that the next push need not compile everything.
      - name: Save the cache
        if: ${{ !cancelled() && steps.before.outputs.cache-hit != 'true' && hashFiles('target/notebooks.xml') != '' }}
        uses: actions/cache/save@v5
        with:
          path: ${{ env.COMPILED }}
          key: ${{ steps.before.outputs.cache-primary-key }}
      - name: Lint the notebooks
        if: ${{ !cancelled() }}
        run: target/release/pillars lint notebooks
      - name: Upload the report
        if: always()
        uses: actions/upload-artifact@v6
        with:
          name: notebooks
          path: target/notebooks.xml
