name: Save the cache
description: Saves ~/.cache/drydock, also after a failure.

inputs:
  key:
    description: The key under which the job looked for its cache
    required: true

runs:
  using: composite
  steps:
    # A key cannot be overwritten, so a failed job, whose cache may be incomplete, saves under another one.
    - if: always()
      uses: actions/cache/save@v5
      with:
        path: ~/.cache/drydock
        key: ${{ inputs.key }}${{ job.status != 'success' && format('-{0}', github.run_id) || '' }}
