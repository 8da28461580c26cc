# Runs .ci/run on Debian 12, for test.yml and release-tests.yml.
name: Tests on Debian

on:
  workflow_call:
    inputs:
      release:
        description: Run the release tier instead of the quick and full tiers
        type: boolean
        default: false

permissions:
  contents: read

jobs:
  run:
    runs-on: ubuntu-latest
    timeout-minutes: 360
    container:
      image: node:26-bookworm
      # --init reaps the processes that tests kill; browsers need more than Docker's 64 MB of shared memory;
      # bubblewrap and the tests' Docker Engines create namespaces, and the engines cannot store images on an overlay
      options: --init --shm-size=2g --privileged --volume /tmp
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # the upgrade tests build earlier releases
          fetch-depth: 0
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      # Git and Firefox refuse directories that belong to the runner's user
      - run: chown root "$HOME" . .git
      - name: Cache images, tools and earlier releases
        uses: actions/cache@v4
        with:
          path: ~/.cache/drydock
          key: debian-${{ hashFiles('images/**', 'scripts/build-node-image/**', 'package-lock.json') }}
          restore-keys: debian-
      - name: Resume from the previous attempt
        if: inputs.release
        uses: actions/cache/restore@v4
        with:
          path: test-logs/release/*/result.json
          key: results-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: results-${{ github.run_id }}-
      - run: .ci/run ${{ inputs.release && '--release --jobs=4' || '' }}
        timeout-minutes: ${{ inputs.release && 340 || 90 }}
      - if: failure() && inputs.release
        uses: actions/cache/save@v4
        with:
          path: test-logs/release/*/result.json
          key: results-${{ github.run_id }}-${{ github.run_attempt }}
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: test-logs-${{ github.run_attempt }}
          path: test-logs
          if-no-files-found: ignore
          retention-days: 14
