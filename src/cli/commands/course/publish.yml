# Runs publish.py for each change, and publishes the default branch on GitHub Pages. PUBLISHING.md has the set-up.
name: publish

on:
  push:
  pull_request:
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v6
        id: python
        with:
          python-version: "3.12"
      - name: Restore what was installed
        uses: actions/cache@v5
        id: installed
        with:
          path: .pillars/environment
          # The environment works only at its own path, which contains the repository's name.
          key: installed-${{ github.workspace }}-${{ steps.python.outputs.python-version }}-${{ hashFiles('pillars-requirements.txt') }}
      - name: Restore what was compiled
        uses: actions/cache/restore@v5
        id: compiled
        with:
          path: |
            .pillars/home/cells
            .pillars/home/converter
            .pillars/home/deps
            .pillars/home/library
            .pillars/home/polars
            .pillars/home/web
          key: compiled-${{ hashFiles('pillars-requirements.txt') }}-${{ hashFiles('notebooks/**') }}
          restore-keys: compiled-${{ hashFiles('pillars-requirements.txt') }}-
      - name: Download the pinned wheels, if there are any, from this repository's release `wheels`
        if: ${{ steps.installed.outputs.cache-hit != 'true' }}
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          sed -n 's|^\./wheels/||p' pillars-requirements.txt |
            xargs -I WHEEL gh release download wheels --pattern WHEEL --dir wheels
      - name: Get Rust for WebAssembly, which makes boards of your own play in the book
        run: rustup toolchain install 1.100.1 --profile minimal --target wasm32-unknown-unknown
      - name: Execute the notebooks, compare their outputs, and make the book
        run: python3 publish.py
      # Also after a failed check, so that the next run need not compile again.
      - name: Save what was compiled
        if: ${{ !cancelled() && steps.compiled.outputs.cache-hit != 'true' }}
        uses: actions/cache/save@v5
        with:
          path: |
            .pillars/home/cells
            .pillars/home/converter
            .pillars/home/deps
            .pillars/home/library
            .pillars/home/polars
            .pillars/home/web
          key: ${{ steps.compiled.outputs.cache-primary-key }}
      - name: Keep the executed notebooks of a failed check
        if: ${{ failure() }}
        uses: actions/upload-artifact@v6
        with:
          name: executed
          path: .pillars/executed
          include-hidden-files: true
      - uses: actions/upload-pages-artifact@v5
        with:
          path: site

  pages:
    if: ${{ github.event_name != 'schedule' && github.ref_name == github.event.repository.default_branch }}
    needs: check
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    concurrency: pages
    permissions:
      id-token: write
      pages: write
    environment:
      name: github-pages
      url: ${{ steps.pages.outputs.page_url }}
    steps:
      - id: pages
        uses: actions/deploy-pages@v5
