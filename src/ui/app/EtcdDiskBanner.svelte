<!-- Says that the browser's storage is too full for etcd, which recovers by itself. -->
<script lang="ts">
  import type { ProcessStatus } from '../../cluster/cluster.ts';
  import Banner from '../common/Banner.svelte';
  import { useFeatures } from '../state/features.ts';

  let { members }: { members: readonly ProcessStatus[] } = $props();
  const { connection, dialogs, faults } = useFeatures();

  /** ActiveFaults reports injected faults. The message of an external etcd's proxy is about its connection. */
  const full = $derived(
    members.filter(({ name }) => !connection.usesExternalEtcd && !faults.troubles.get(name)?.diskFull),
  );
</script>

{#if full[0]}
  <Banner icon="warning" warns>
    <strong>Storage is full for <span translate="no">{full.map(({ name }) => name).join(', ')}</span>:</strong>
    {full[0].message}
    {#snippet actions()}
      <button type="button" class="btn" onclick={() => (dialogs.sandboxOpen = true)}>Sandboxes</button>
    {/snippet}
  </Banner>
{/if}
