# Runs .ci/run on Debian 12, for test.yml and release-tests.yml.
name: Tests on Debian

on:
  workflow_call:
    inputs:
      flags:
        description: The flags of .ci/run
        type: string
        required: true
      cache:
        description: Jobs that name the same cache share it
        type: string
        required: true
      name:
        description: The name of the job's logs, unique in its run
        type: string
        required: true

permissions:
  contents: read

jobs:
  run:
    runs-on: ubuntu-latest
    timeout-minutes: 360
    env:
      RELEASE: ${{ contains(inputs.flags, '--release') }}
    container:
      image: node:26-bookworm
      # --init reaps the processes that tests kill; browsers need more than Docker's 64 MB of shared memory;
      # bubblewrap and the tests' Docker Engines create namespaces, and the engines cannot store images on an overlay
      options: --init --shm-size=2g --privileged --volume /tmp
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
          # the upgrade tests build earlier releases
          fetch-depth: 0
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      # Git and Firefox refuse directories that belong to the runner's user
      - run: chown root "$HOME" . .git
      - name: Restore images, tools and earlier releases
        id: cache
        uses: actions/cache/restore@v5
        with:
          path: ~/.cache/drydock
          key: debian-${{ inputs.cache }}-${{ hashFiles('images/**', 'scripts/build-node-image/**', 'package-lock.json') }}
          restore-keys: |
            debian-${{ inputs.cache }}-
            debian-
      - name: Resume from the previous attempt
        if: env.RELEASE == 'true'
        uses: actions/cache/restore@v5
        with:
          path: test-logs/release/*/result.json
          key: results-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: results-${{ github.run_id }}-
      - run: .ci/run ${{ inputs.flags }}
        timeout-minutes: ${{ env.RELEASE == 'true' && 340 || 60 }}
      - if: ${{ !cancelled() && steps.cache.outcome == 'success' && steps.cache.outputs.cache-hit != 'true' }}
        uses: ./.github/actions/save-cache
        with:
          key: ${{ steps.cache.outputs.cache-primary-key }}
      - if: failure() && env.RELEASE == 'true'
        uses: actions/cache/save@v5
        with:
          path: test-logs/release/*/result.json
          key: results-${{ github.run_id }}-${{ github.run_attempt }}
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: test-logs-${{ inputs.name }}-${{ github.run_attempt }}
          path: test-logs
          if-no-files-found: ignore
          retention-days: 14
