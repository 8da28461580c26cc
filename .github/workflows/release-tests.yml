name: Release tests

on:
  schedule:
    - cron: "17 2 * * 6"
  workflow_dispatch:

permissions:
  contents: read

concurrency: release-tests

jobs:
  release:
    uses: ./.github/workflows/debian.yml
    with:
      flags: --release --exhaustive
      cache: release
      name: release
