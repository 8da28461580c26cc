<!-- A record's status and response flags. -->
<script lang="ts">
  import { hasFailed, type MeshRecord } from '../../../addons/istio/api/records.ts';
  import { resultLabel } from '../../../explain/addons/istio/traffic/labels.ts';

  let { record }: { record: MeshRecord } = $props();
</script>

<b translate="no" class={{ failed: hasFailed(record) }}>{resultLabel(record)}</b>

<style>
  b {
    padding: 0 0.4em;
    border-radius: var(--r-s);
    background: var(--ready-soft);
    color: var(--ready);
    white-space: nowrap;
  }

  .failed {
    background: var(--failed-soft);
    color: var(--failed);
  }
</style>
