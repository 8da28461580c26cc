name: Test

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: test-${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  quick:
    name: npm test (${{ matrix.os }}, Node ${{ matrix.node }})
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest]
        node: [26]
        include:
          # the oldest supported release
          - os: ubuntu-latest
            node: 20
    runs-on: ${{ matrix.os }}
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: ${{ matrix.node }}
          cache: npm
      - uses: actions/cache@v4
        with:
          path: ~/.cache/drydock
          key: quick-${{ runner.os }}-${{ hashFiles('images/**', 'scripts/build-node-image/**', 'package-lock.json') }}
          restore-keys: quick-${{ runner.os }}-
      - run: npm test
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-logs-${{ matrix.os }}-${{ matrix.node }}-${{ github.run_attempt }}
          path: test-logs
          retention-days: 14

  full:
    name: Quick and full tiers
    uses: ./.github/workflows/debian.yml
