<!-- Names the real cluster that the page shows, or says why it cannot be read. -->
<script lang="ts">
  import Icon from '../common/Icon.svelte';
  import { useFeatures } from '../state/features.ts';

  let { context }: { context: string } = $props();
  const { connection, lists } = useFeatures();
</script>

{#if lists.nodes.error}
  <div class="sized banner waiting" role="status">
    <Icon name="warning" />
    <p>
      <strong>Cannot list the nodes of <span translate="no">{context}</span>.</strong>
      {lists.nodes.state === 'broken' ? 'Showing the last known state.' : ''}
      {lists.nodes.error}
    </p>
  </div>
{:else}
  <div class="sized banner" role="status">
    <Icon name="info" />
    <p>
      <strong>
        Connected to a real cluster: <span translate="no">{context}</span>{connection.readOnly
          ? ' (read-only)'
          : ' (read-write)'}.
      </strong>
      Pausing, stepping, fault injection, rewinding, the timeline and the control plane view are not available for real clusters.
    </p>
  </div>
{/if}

<style>
  .waiting {
    background: var(--waiting-soft);
    color: var(--waiting);
  }
</style>
