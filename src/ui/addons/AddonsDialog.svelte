<!-- Lists the add-ons with their status, and enables or disables them. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { mixedNodesWarning } from '../../addons/manager/mixed-nodes.ts';
  import { type AddonReport, addonClient, listAddons } from '../../addons/manager/operations.ts';
  import { messageOf } from '../../base/lib/errors.ts';
  import Dialog from '../common/Dialog.svelte';
  import { useFeatures } from '../state/features.ts';
  import { repeat } from '../state/page-time.ts';
  import AddonRow from './AddonRow.svelte';

  const { connection, dialogs, stepping } = useFeatures();
  const client = addonClient((path, init) => connection.read(path, init));
  const refreshMs = 1000;
  let reports = $state.raw<AddonReport[]>([]);
  let error = $state('');
  let loading = false;

  async function refresh() {
    if (loading) return;
    loading = true;
    try {
      reports = await listAddons(client);
      error = '';
    } catch (cause) {
      error = `The add-ons cannot be listed: ${messageOf(cause)}`;
    }
    loading = false;
  }

  onMount(() => {
    void refresh();
    return repeat(refreshMs, refresh);
  });
</script>

<Dialog title="Add-ons" width={600} onclose={() => (dialogs.addonsOpen = false)}>
  <p>
    Add-ons extend the cluster with new kinds and with controllers that run as pods. Most are Drydock's own
    implementations, compatible with the upstream versions shown. Disabling one keeps its volumes.
  </p>
  {#await mixedNodesWarning(client) then warning}{#if warning}<p class="error" role="status">{warning}</p>{/if}{/await}
  {#if error}<p class="error" role="alert">{error}</p>{/if}
  <ul>
    {#each reports as report (report.addon.name)}<AddonRow {report} {client} onchange={refresh} />{/each}
  </ul>
  {#if stepping.conductor.paused}
    <p role="status">The cluster is paused. Changes take effect when you resume it.</p>
  {/if}
  <p class="footer">
    {#if reports.length > 0}<strong>Scroll to see all {reports.length} add-ons.</strong>{/if} In the terminal:
    <code translate="no">addons enable NAME</code>
  </p>
</Dialog>

<style>
  p {
    color: var(--ink-2);
  }

  ul {
    margin-top: 14px;
  }

  /* A short window can cut the list between two rows, where it looks complete. */
  .footer {
    position: sticky;
    bottom: -20px;
    margin-bottom: -20px;
    padding-block: 8px;
    border-top: 1px solid var(--line);
    background: var(--surface);
  }

  @media (min-height: 861px) {
    .footer strong {
      display: none;
    }
  }

  .error {
    margin-top: 10px;
    color: var(--failed);
    overflow-wrap: anywhere;
  }

  /* A focused button stays clear of the footer. */
  ul :global(button) {
    scroll-margin-bottom: 64px;
  }

  @media (max-height: 480px) {
    .footer {
      position: static;
    }
  }
</style>
