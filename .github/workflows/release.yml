# For each tag: the nightly tests, those that take too long even for the night, and wheel/release, which builds the wheels
# and tests them. The files go to the GitHub release, and to PyPI if the repository's variable PUBLISH_TO_PYPI is `true`.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  nightly:
    uses: ./.github/workflows/nightly.yml
  tests:
    runs-on: ubuntu-latest
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v7
        with:
          # The notebooks of earlier versions come from the history.
          fetch-depth: 0
      - name: Allow the namespaces in which submissions are graded
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: sudo apt-get update && sudo apt-get install --yes valgrind poppler-utils fonts-liberation
      - uses: mamba-org/setup-micromamba@v3
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - uses: taiki-e/install-action@nextest
      - run: .ci/full release
  wheels:
    runs-on: ubuntu-latest
    container:
      image: rust:1.100.1-bookworm
      # For the mounts of the test in a minimal Debian, and for the namespaces in which a submission is graded.
      options: --privileged
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - name: Install what the script needs
        run: |
          apt-get update && apt-get install --yes python3-venv chromium debootstrap
          rustup component add rust-docs
          git config --system --add safe.directory '*'
      - uses: mamba-org/setup-micromamba@v3
      - run: wheel/release
      - uses: actions/upload-artifact@v6
        with:
          name: wheels
          path: target/wheels
  publish:
    needs: [nightly, tests, wheels]
    runs-on: ubuntu-latest
    permissions:
      contents: write
      id-token: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: wheels
          path: dist
      - name: Attach the files to the release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          gh release view "$GITHUB_REF_NAME" || gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes
          gh release upload "$GITHUB_REF_NAME" dist/* --clobber
      - if: ${{ vars.PUBLISH_TO_PYPI == 'true' }}
        uses: pypa/gh-action-pypi-publish@release/v1
        with:
          # The wheels of the toolchain change only with Rust.
          skip-existing: true
