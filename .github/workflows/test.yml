name: Test

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
    inputs:
      linux-only:
        description: Leave out the macOS job
        type: boolean
        default: false

permissions:
  contents: read

# Only the runs of one pull request replace each other.
concurrency:
  group: test-${{ github.event_name == 'pull_request' && github.ref || github.run_id }}
  cancel-in-progress: true

jobs:
  quick:
    name: npm test (${{ matrix.os }})
    strategy:
      fail-fast: false
      matrix:
        os: ${{ fromJSON(inputs.linux-only && '["ubuntu-latest"]' || '["ubuntu-latest", "macos-latest"]') }}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - id: cache
        uses: actions/cache/restore@v5
        with:
          path: ~/.cache/drydock
          key: quick-${{ runner.os }}-${{ hashFiles('images/**', 'scripts/build-node-image/**', 'package-lock.json') }}
          restore-keys: quick-${{ runner.os }}-
      - run: npm test
        timeout-minutes: 25
      # some of these depend on the platform
      - run: npm test -- slow
        timeout-minutes: 10
      - if: ${{ !cancelled() && steps.cache.outcome == 'success' && steps.cache.outputs.cache-hit != 'true' }}
        uses: ./.github/actions/save-cache
        with:
          key: ${{ steps.cache.outputs.cache-primary-key }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: test-logs-${{ matrix.os }}-${{ github.run_attempt }}
          path: test-logs
          retention-days: 14

  core:
    name: Quick tier and core
    uses: ./.github/workflows/debian.yml
    with:
      flags: --quick --core
      cache: core
      name: core

  plan:
    name: List the shards
    runs-on: ubuntu-latest
    timeout-minutes: 10
    outputs:
      shards: ${{ steps.list.outputs.shards }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - id: list
        shell: bash # sets pipefail
        run: |
          # the lines before the last one come from installing the packages
          shards=$(npm test -- --list-shards | tail -n 1)
          echo "shards=$shards" >> "$GITHUB_OUTPUT"

  shards:
    name: Shard ${{ matrix.shard }}
    needs: plan
    strategy:
      fail-fast: false
      matrix:
        shard: ${{ fromJSON(needs.plan.outputs.shards) }}
    uses: ./.github/workflows/debian.yml
    with:
      flags: --shard=${{ matrix.shard }}
      cache: shards
      name: shard-${{ strategy.job-index }}
