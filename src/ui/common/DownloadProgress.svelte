<!-- The top bar's note on background downloads. Renders nothing when there are none. -->
<script lang="ts">
  import { type CacheProgress, watchDownloads } from '../../env/download-status.ts';
  import { debounced } from '../state/page-time.ts';

  let progress = $state.raw<CacheProgress>({});
  let failed = $state(false);
  let blocked = $state(false);
  let registry = $state('');
  const fractions = $derived(Object.values(progress));
  const percent = $derived(Math.floor(100 * Math.min(1, ...fractions)));

  // a sender can end without notice, as when its node is stopped
  const expire = debounced(60_000, () => {
    progress = {};
    failed = false;
    blocked = false;
    registry = '';
  });

  $effect(() =>
    watchDownloads((status) => {
      if (status === 'failed') failed = fractions.length > 0;
      else if (typeof status === 'string') blocked = status === 'blocked';
      else if ('registry' in status) registry = status.registry;
      else progress = { ...progress, ...status };
      expire();
    }),
  );
</script>

{#if blocked}
  <p class="blocked" role="alert" title="The node resumes when it can download the rest of its image. If you are online and this persists, reload the page.">
    A node is waiting for the network
  </p>
{:else if registry}
  <p class="optional" role="status">Packages from {registry}</p>
{:else if failed}
  <p class="optional" role="status" title="The download failed or browser storage is full. The next visit tries again.">Not saved for offline use</p>
{:else if percent < 100}
  <p class="optional">Saving for offline use: {percent}%</p>
{:else if progress.page === 1}
  <p class="optional">Saved for offline use</p>
{/if}

<style>
  p {
    /* takes only free space, so that no control moves */
    flex: 1 1 0;
    min-width: 0;
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
    font-size: var(--t-s);
    font-variant-numeric: tabular-nums;
    color: var(--bar-ink-2);
  }

  .blocked {
    color: #e6b450;
  }

  @media (max-width: 820px) {
    .optional {
      display: none;
    }

    .blocked {
      position: absolute;
      inset: 100% 0 auto;
      z-index: 5;
      padding: 2px 12px;
      background: var(--bar);
      pointer-events: none;
    }
  }
</style>
