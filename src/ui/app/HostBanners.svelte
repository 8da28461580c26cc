<!--
  Reports that the site's host no longer has the site, or fails to send the node image. Never loaded on demand, since
  that may be what fails.
-->
<script lang="ts">
  import { type DownloadFailures, watchDownloads } from '../../base/env/download-status.ts';
  import { isTransient } from '../../base/env/file-response.ts';
  import { hostStatusMeta } from '../../base/env/site-state.ts';
  import Icon from '../common/Icon.svelte';
  import { reload } from '../common/load-failures.ts';
  import { useFeatures } from '../state/features.ts';
  import { debounced } from '../state/page-time.ts';

  const { dialogs, layout } = useFeatures();
  let status = $state(Number(document.querySelector<HTMLMetaElement>(`meta[name="${hostStatusMeta}"]`)?.content));
  let failures = $state.raw<DownloadFailures>({});

  // Reports expire, because their sender can end without notice, as when its node is stopped.
  const expiryMs = 90_000;
  const expire = debounced(expiryMs, () => (failures = {}));

  $effect(() =>
    watchDownloads(({ blocked, hollow }) => {
      if (blocked === undefined && hollow === undefined) return;
      failures = { blocked: blocked ?? failures.blocked, hollow: hollow ?? failures.hollow };
      expire();
    }),
  );
</script>

{#if status && !layout.window}
  <div class="sized banner" role="alert">
    <Icon name="warning" />
    <p>
      {#if isTransient(status)}
        <strong>This site's host is failing (HTTP {status}).</strong>
      {:else if status < 300}
        <strong>This site was replaced by another page.</strong>
      {:else if status === 404 || status === 410}
        <strong>This site is no longer available (HTTP {status}).</strong>
      {:else}
        <strong>This site's host denies access (HTTP {status}).</strong>
      {/if}
      You are using the copy saved in this browser, and your work is still here. Back it up to keep it.
      <a href="?from=host" target="_blank">Open the host's page</a>
    </p>
    <button type="button" class="btn primary" onclick={() => (dialogs.backupOpen = true)}>Back up everything</button>
    <button
      type="button"
      class="icon-btn"
      aria-label="Dismiss this warning"
      title="Dismiss"
      onclick={() => (status = 0)}
    >
      <Icon name="close" size={14} />
    </button>
  </div>
{/if}

{#if failures.blocked || failures.hollow}
  <div class="sized banner" role="alert">
    <Icon name="warning" />
    <p>
      <strong>
        {failures.blocked
          ? 'A node is waiting for the network.'
          : 'Nodes run without Linux until their image can be downloaded.'}
      </strong>
      {failures.blocked || failures.hollow}. Retrying. If this persists while you are online, reload the page.
    </p>
    <button type="button" class="btn" onclick={reload}>Reload</button>
  </div>
{/if}

<style>
  div {
    background: var(--waiting-soft);
  }

  a {
    white-space: nowrap;
  }

  @media (max-width: 520px) {
    div > p {
      flex-basis: 80%;
    }
  }
</style>
