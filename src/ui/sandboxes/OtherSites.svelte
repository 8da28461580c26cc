<!-- Lists the other sites that have stored work at this origin. Renders nothing if there are none. -->
<script lang="ts">
  import { otherSiteKeys, siteTitle } from '../../cluster/storage/operations.ts';
  import { useFeatures } from '../state/features.ts';
  import { leaveForSite } from './leave-for-site.ts';
  import type { Operation } from './operation.svelte.ts';

  let { operation }: { operation: Operation } = $props();
  const { files } = useFeatures();
  let keys = $state.raw<string[]>([]);
  void otherSiteKeys().then((found) => (keys = found));
</script>

{#if keys.length > 0}
  <section aria-label="Work from other sites">
    <p>
      <strong>Work from other sites.</strong> Each course at <span translate="no">{location.host}</span> has its own sandboxes
      and progress. Open another site's work to continue it or copy it here:
    </p>
    <p class="wrap-row">
      {#each keys as key (key)}
        <button
          type="button"
          class="text-link"
          disabled={operation.busy}
          onclick={() => operation.run('Opening…', () => leaveForSite(files, key))}
        >
          {siteTitle(key)}
        </button>
      {/each}
    </p>
  </section>
{/if}

<style>
  p {
    gap: 6px 16px;
    margin-top: 10px;
    color: var(--ink-2);
    overflow-wrap: anywhere;
  }
</style>
