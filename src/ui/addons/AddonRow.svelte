<!-- One add-on: its status and the button that enables or disables it. -->
<script lang="ts">
  import { ResourcesInUse } from '../../addons/manager/custom-resources.ts';
  import { type AddonReport, disableAddons, enableAddons } from '../../addons/manager/operations.ts';
  import { messageOf } from '../../base/lib/errors.ts';
  import { formatList } from '../../explain/explanation.ts';
  import type { RestClient } from '../../kubernetes/client/rest/rest-client.ts';
  import { announceChanges } from '../common/announce-changes.svelte.ts';
  import { useFeatures } from '../state/features.ts';

  const maxListedObjects = 8;

  let { report, client, onchange }: { report: AddonReport; client: RestClient; onchange: () => Promise<void> } =
    $props();
  const { commands, connection, dialogs, selection } = useFeatures();
  const { addon, enabled, status, message, blocker } = $derived(report);
  const labels: Partial<Record<AddonReport['status'], string>> = { OnDemand: 'On demand', NotReady: 'Not ready' };
  const action = $derived(enabled ? 'Disable' : 'Enable');
  let error = $state('');
  const statusLabel = $derived(labels[status] ?? status);
  announceChanges(() => `${addon.name}: ${statusLabel}`);

  async function disable() {
    if (addon.default && !confirm(`Disable ${addon.name}? The cluster will have no ${addon.description}.`)) return;
    try {
      await disableAddons(client, [addon.name]);
    } catch (cause) {
      if (!(cause instanceof ResourcesInUse)) throw cause;
      const objects = formatList(cause.objects, maxListedObjects);
      const deleteResources = confirm(`Disabling ${addon.name} deletes ${objects}. Continue?`);
      if (deleteResources) await disableAddons(client, [addon.name], deleteResources);
    }
  }

  async function toggle() {
    const change = enabled ? disable() : enableAddons(client, [addon.name]);
    error = await change.then(() => '', messageOf);
    await onchange();
  }

  function open() {
    if (addon.web) commands.kubectlIo().previewService?.(addon.web);
    dialogs.addonsOpen = false;
  }

  function inspect() {
    if (blocker) selection.selectObject(blocker.kind, blocker.metadata.namespace, blocker.metadata.name);
    dialogs.addonsOpen = false;
  }
</script>

<li>
  <div>
    <div class="title wrap-row">
      <h3 translate="no">{addon.name}</h3>
      <span class="version" translate="no">{addon.version}</span>
      <span class="status" data-status={status}>{statusLabel}</span>
    </div>
    <p>{addon.description}</p>
    {#if addon.web && status === 'Ready'}
      <button type="button" class="link text-link" onclick={open}>Open its web interface</button>
    {/if}
    {#if message}
      <p class={['message', { error: status === 'Failed' }]}>
        {message}
        {#if blocker}<button type="button" class="link text-link" onclick={inspect}>Inspect</button>{/if}
      </p>
    {/if}
    {#if error}<p class="message error" role="alert">{error}</p>{/if}
  </div>
  <button type="button" class="btn" aria-label="{action} {addon.name}" disabled={connection.readOnly} onclick={toggle}>
    {action}
  </button>
</li>

<style>
  li {
    display: grid;
    grid-template-columns: 1fr 76px;
    align-items: start;
    gap: 12px;
    padding: 12px 0;
    border-top: 1px solid var(--line);
    overflow-wrap: anywhere;
  }

  .title {
    align-items: baseline;
    gap: 2px 8px;
    margin-bottom: 2px;
  }

  h3 {
    font-size: var(--t-l);
    font-weight: 650;
  }

  p {
    color: var(--ink-2);
  }

  .version,
  .message {
    color: var(--ink-3);
    font-size: var(--t-s);
  }

  .status {
    padding: 1px 7px;
    border-radius: var(--r-s);
    background: var(--working-soft);
    color: var(--working);
    font-size: var(--t-s);
    font-weight: 600;
  }

  .status:is([data-status='Disabled'], [data-status='OnDemand']) {
    background: var(--sunken);
    color: var(--ink-2);
  }

  .status[data-status='Ready'] {
    background: var(--ready-soft);
    color: var(--ready);
  }

  .status[data-status='Failed'] {
    background: var(--failed-soft);
    color: var(--failed);
  }

  .error {
    color: var(--failed);
  }
</style>
