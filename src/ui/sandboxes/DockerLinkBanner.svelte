<!-- In the Docker cluster's sandbox: says why the page is not attached to it and how to continue, or that a pause holds a write. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { messageOf } from '../../base/lib/errors.ts';
  import { dockerLink } from '../../cluster/browser/docker-link.ts';
  import { adminUser } from '../../cluster/config/plan.ts';
  import { currentSandbox } from '../../cluster/storage/index.ts';
  import Banner from '../common/Banner.svelte';
  import { useFeatures } from '../state/features.ts';
  import { leaveFor } from './sandboxes.svelte.ts';

  const { files, stepping } = useFeatures();
  let linkState = $state(dockerLink.state);
  let copyError = $state('');
  let isCopying = $state(false);

  onMount(() => {
    linkState = dockerLink.state;
    return dockerLink.subscribe(() => (linkState = dockerLink.state));
  });

  /** Its client, such as kubectl in a terminal, shows nothing meanwhile. */
  const heldWrite = $derived(
    stepping.conductor.waiting.find(({ event }) => event.gate === 'write' && event.detail.user === adminUser),
  );

  async function openCopy(): Promise<void> {
    isCopying = true;
    try {
      await files.flush();
      const { duplicateSandbox } = await import('../../cluster/storage/operations.ts');
      await leaveFor({ files }, (await duplicateSandbox(currentSandbox.id)).id);
    } catch (error) {
      copyError = `The sandbox could not be copied: ${messageOf(error)}.`;
      isCopying = false;
    }
  }
</script>

{#snippet command(text: string)}<code translate="no">{text}</code>{/snippet}

{#snippet message()}
  {#if linkState === 'connecting'}
    Connecting to the cluster…
  {:else if linkState === 'stopped'}
    <strong>The cluster is not running.</strong> Run {@render command('drydock up')} to continue.
  {:else if linkState === 'superseded'}
    <strong>This cluster was deleted.</strong> For the new one, open the link that {@render command('drydock up')} prints.
    A copy of this sandbox has its files, and any objects that this browser still stores. {copyError}
  {:else if linkState === 'unauthorized'}
    <strong>This browser is not authorized.</strong> The link has been used before, or is incomplete. Run
    {@render command('drydock up')} again: it prints a new one, which works once.
  {:else if linkState === 'unmoved'}
    <strong>This cluster's objects are still in the browser that you used before.</strong> Open the link there. If its
    data is gone, {@render command('drydock up --recover')} starts without them, and keeps the volumes.
  {:else if linkState === 'moving'}
    Moving the cluster's objects from this browser to your computer…
  {:else if linkState === 'move failed'}
    <strong>The cluster's objects could not be moved to your computer:</strong>
    {dockerLink.problem}. Nothing was changed. To start without them and keep the volumes, run
    {@render command('drydock up --recover')}.
  {:else if heldWrite}
    {const { kind, name } = $derived(heldWrite.event.subject ?? { kind: '', name: '' })}
    <strong>The pause holds a request</strong> to change <span translate="no">{kind} {name}</span>. Its client waits
    until you step or resume.
  {/if}
{/snippet}

{#if linkState !== 'connected' || heldWrite}
  {const isProgress = $derived(linkState === 'connecting' || linkState === 'moving')}
  <Banner icon={isProgress ? 'info' : 'warning'} warns={!isProgress} wraps label="Docker cluster">
    {@render message()}
    {#snippet actions()}
      {#if linkState === 'superseded'}
        <button type="button" class="btn" disabled={isCopying} onclick={openCopy}>Open a copy</button>
      {:else if linkState === 'move failed'}
        <button type="button" class="btn" onclick={() => dockerLink.update({ state: 'moving' })}>Try again</button>
      {/if}
    {/snippet}
  </Banner>
{/if}

<style>
  code {
    white-space: nowrap;
  }
</style>
