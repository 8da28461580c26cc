<!-- While the bridge is open: says that the user's own kubectl reaches another sandbox, and moves it here. -->
<script lang="ts">
  import type { ClusterBridge } from '../../cluster/cluster.ts';
  import { currentSandbox, isForeign } from '../../cluster/storage/index.ts';
  import Banner from '../common/Banner.svelte';

  let { bridge }: { bridge: ClusterBridge } = $props();
  let isElsewhere = $state(false);
  let title = $state<string>();
  let isDismissed = $state(false);

  $effect(() => {
    const update = () => {
      isElsewhere = bridge.open && !bridge.context?.isHere;
      title = bridge.context?.title;
      if (bridge.context?.isHere) isDismissed = false;
    };
    update();
    return bridge.subscribe(update);
  });
</script>

{#if isElsewhere && !isDismissed}
  <Banner icon="terminal" wraps label="Your own kubectl">
    Your own <span translate="no">kubectl</span>
    {#if title === undefined}does not use{:else}uses “<bdi translate="no">{title}</bdi>”, and not{/if}
    this sandbox{isForeign(currentSandbox) ? ' from someone else, whose pods could read what you create' : ''}.
    {#snippet actions()}
      <div class="actions hstack">
        <button type="button" class="btn" onclick={() => bridge.takeContext()}>Use my kubectl here</button>
        <button type="button" class="btn" onclick={() => (isDismissed = true)}>Dismiss</button>
      </div>
    {/snippet}
  </Banner>
{/if}

<style>
  .actions {
    gap: 8px;
  }

  bdi {
    overflow-wrap: anywhere;
  }
</style>
