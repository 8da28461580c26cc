<!-- Cluster-wide status banners, such as a failed start, a read-only tab or an unreachable API server. -->
<script lang="ts">
  import { pushTo } from '../../base/lib/maps.ts';
  import Icon from '../common/Icon.svelte';
  import { useFeatures } from '../state/features.ts';

  let { restart }: { restart: () => Promise<void> } = $props();
  const { connection, dialogs, files, layout, lists } = useFeatures();
  const real = $derived(connection.cluster?.real);
  const bridge = $derived(connection.cluster?.bridge);

  /** Failed processes, grouped by message. */
  const failures = $derived.by(() => {
    const namesByMessage = new Map<string, string[]>();
    for (const { name, state, message = '' } of connection.processesNow)
      if (state === 'failed' && !connection.nodeOf(name)) pushTo(namesByMessage, message, name);
    return [...namesByMessage];
  });
</script>

{#if connection.failure}
  <div class="sized banner failed" role="alert">
    <Icon name="warning" />
    <p>
      <strong>{layout.window ? 'There is no cluster to show.' : 'The cluster could not start.'}</strong>
      {connection.failure}
    </p>
    <button type="button" class="btn" onclick={restart}>Try again</button>
    {#if !layout.window}
      <button type="button" class="btn" onclick={() => (dialogs.sandboxOpen = true)}>Sandboxes</button>
    {/if}
  </div>
{:else if connection.isDetached}
  <!-- DockerLinkBanner explains it. -->
{:else if real}
  {#await import('./RealClusterBanner.svelte') then { default: RealClusterBanner }}
    <RealClusterBanner context={real.context} />
  {/await}
{:else if connection.readOnly}
  {#await import('./ReadOnlyBanner.svelte') then { default: ReadOnlyBanner }}<ReadOnlyBanner />{/await}
{:else if failures.length > 0}
  <div class="sized banner failed" role="alert">
    <Icon name="warning" />
    <p>
      {#each failures as [message, names] (message)}<strong>
          <span translate="no">{names.join(', ')}</span> failed.
        </strong>
        {message}{' '}{/each}
    </p>
    <button type="button" class="btn" onclick={() => connection.startFailed()}>Start</button>
  </div>
{:else if connection.cluster && !connection.cluster.config.kubeadm && lists.nodes.state === 'broken'}
  <div class="sized banner waiting" role="status">
    <Icon name="warning" />
    <p><strong>The API server is not responding.</strong> Showing the last known state. {lists.nodes.error}</p>
  </div>
{/if}

{#if bridge}
  {#await import('../sandboxes/KubectlElsewhereBanner.svelte') then { default: KubectlElsewhereBanner }}
    <KubectlElsewhereBanner {bridge} />
  {/await}
{/if}

{#if connection.cluster?.config.kubeadm}
  {#await import('../kubeadm/ControlPlaneBanner.svelte') then { default: ControlPlaneBanner }}
    <ControlPlaneBanner />
  {/await}
{/if}

{#if files.storageFailed}
  {#await import('./UnsavedFilesBanner.svelte') then { default: UnsavedFilesBanner }}<UnsavedFilesBanner />{/await}
{/if}

<style>
  .failed {
    background: var(--failed-soft);
    color: var(--failed);
  }

  .waiting {
    background: var(--waiting-soft);
    color: var(--waiting);
  }

  .btn {
    color: var(--ink);
  }
</style>
