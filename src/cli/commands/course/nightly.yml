# Repeats the check each night. After 60 days without activity, GitHub disables a public repository's workflows that
# have a schedule. The schedule is in a file of its own, so that pushes are still checked after a summer break.
name: nightly

on:
  schedule:
    - cron: "17 3 * * *"

jobs:
  check:
    uses: ./.github/workflows/publish.yml
    permissions:
      contents: read
      id-token: write
      pages: write
