<!-- The top bar's note on background downloads. Renders nothing when there are none. -->
<script lang="ts">
  import { type CacheProgress, watchDownloads } from '../../base/env/download-status.ts';
  import { debounced } from '../state/page-time.ts';

  let progress = $state.raw<CacheProgress>({});
  let unsaved = $state('');
  let registry = $state('');
  let saved = $state<'page' | 'lessons'>();
  /** A visit that had nothing to save shows no note. */
  let hasDownloaded = $state(false);
  const fractions = $derived(Object.values(progress));
  const percent = $derived(Math.floor(100 * Math.min(1, ...fractions)));

  // Reports expire, because their sender can end without notice, as when its node is stopped.
  const expiryMs = 60_000;
  const expire = debounced(expiryMs, () => {
    progress = {};
    unsaved = '';
    registry = '';
    if (saved) hasDownloaded = false;
    saved = undefined;
  });

  $effect(() =>
    watchDownloads((status) => {
      const { page, node, lessons, blocked, hollow } = status;
      // HostBanners reports these.
      if ((blocked ?? hollow) !== undefined) return;
      const reported = Object.entries({ page, node, lessons }).filter(([, fraction]) => fraction !== undefined);
      progress = status.saved ? {} : { ...progress, ...Object.fromEntries(reported) };
      if (page !== undefined || percent < 100) hasDownloaded = true;
      saved = status.saved ?? saved;
      unsaved = status.unsaved ?? unsaved;
      registry = status.registry ?? registry;
      expire();
    }),
  );
</script>

{#if registry}
  <p role="status">Packages from {registry}</p>
{:else if unsaved}
  <p role="status" title="{unsaved}. The next visit tries again.">Not saved for offline use: {unsaved}</p>
{:else if percent < 100}
  <p>Saving for offline use: {percent}%</p>
{:else if hasDownloaded && saved === 'lessons'}
  <p title="Learn > Use offline shows which lessons are saved.">Saved for offline use</p>
{:else if hasDownloaded && saved === 'page'}
  <p title="Some lessons need a network. See Learn > Use offline.">Partly saved: see Learn > Use offline</p>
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

  @media (max-width: 820px) {
    p {
      display: none;
    }
  }
</style>
