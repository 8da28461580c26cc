<!-- Reports damaged etcd data. Without a quorum it offers recovery, and first shows what that would lose. -->
<script lang="ts">
  import { messageOf } from '../../base/lib/errors.ts';
  import type { EtcdRecovery } from '../../cluster/cluster.ts';
  import { loadPage, removeStored } from '../../cluster/storage/index.ts';
  import Icon from '../common/Icon.svelte';
  import { useFeatures } from '../state/features.ts';

  /** `blocking`: etcd is down for the reason given here, so other diagnoses would mislead. */
  let { blocking = $bindable() }: { blocking: boolean } = $props();
  const { connection, files } = useFeatures();
  let recovery = $state.raw<EtcdRecovery>();
  let busy = $state('');
  let failure = $state('');
  let dismissed = $state('');

  const members = $derived(
    connection.processesNow.flatMap(({ name, damage }) => (damage ? [{ name, ...damage }] : [])),
  );
  const signature = $derived(JSON.stringify(members));
  const waiting = $derived(members.some(({ state }) => state === 'waiting'));
  $effect(() => {
    blocking = busy !== '' || recovery !== undefined || members.some(({ state }) => state === 'no quorum');
  });

  /** The first call plans the recovery, and the second applies it. */
  async function proceed() {
    if (busy) return;
    busy = recovery ? 'Recovering…' : 'Reading the data…';
    failure = '';
    try {
      if (recovery) {
        await recovery.apply();
        await files.flush();
        // the bookmarks may name revisions that were lost
        removeStored('rewind');
        return await loadPage();
      }
      recovery = await connection.cluster?.planRecovery?.();
    } catch (error) {
      failure = messageOf(error);
      recovery = undefined;
    }
    busy = '';
  }

  function cancel() {
    recovery?.cancel();
    recovery = undefined;
  }
</script>

{#if blocking || (members.length > 0 && dismissed !== signature)}
  <div class={['notice sized wrap-row', { blocking }]} role="alert" aria-label="Damaged etcd data">
    <Icon name="warning" />
    <div class="text">
      {#if recovery}
        <p>
          <strong>Recover etcd?</strong>
          {recovery.summary} The damaged data stays in this browser, and your editor files are not affected.
        </p>
        {#if recovery.lostKeys.length > 0}
          <p>Objects in the later writes:</p>
          <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
          <ul class="keys" tabindex="0" aria-label="Objects in the later writes">
            {#each recovery.lostKeys as key}<li translate="no">{key.replace(/^\/registry\//, '')}</li>{/each}
          </ul>
        {/if}
      {:else}
        <p>
          {#if blocking}
            <strong>etcd cannot start: its stored data is damaged.</strong> There is no quorum (majority) of healthy members
            to restore it from. Nothing was deleted.
          {:else if waiting}
            <strong>An etcd member's stored data is damaged.</strong> It rejoins once a quorum (majority) of healthy members
            is running. Start any member that is stopped.
          {:else}
            <strong>Damaged etcd data was restored from the healthy members.</strong> No objects were lost.
          {/if}
        </p>
        <ul>
          {#each members as { name, problem, movedTo } (name)}
            <li>
              <span translate="no">{name}</span>: {problem}.{movedTo ? ` Moved to ${movedTo}.` : ''}
            </li>
          {/each}
        </ul>
      {/if}
      {#if failure}<p><strong>Recovery failed:</strong> {failure}</p>{/if}
    </div>
    <div class="actions">
      {#if !blocking}
        <button type="button" class="btn" onclick={() => (dismissed = signature)}>Dismiss</button>
      {:else if connection.cluster?.planRecovery}
        <button type="button" class="btn" aria-disabled={busy !== ''} onclick={proceed}>
          {busy || (recovery ? 'Recover and reload' : 'Review recovery…')}
        </button>
        {#if recovery}<button type="button" class="btn" disabled={busy !== ''} onclick={cancel}>Cancel</button>{/if}
      {/if}
    </div>
  </div>
{/if}

<style>
  .notice {
    flex: none;
    align-items: flex-start;
    gap: 8px 10px;
    padding: 8px 14px;
    border-bottom: 1px solid var(--line);
    background: var(--waiting-soft);
    font-size: var(--t-s);
  }

  .blocking {
    background: var(--failed-soft);
  }

  .blocking strong {
    color: var(--failed);
  }

  .text {
    flex: 1 1 280px;
    display: grid;
    gap: 4px;
    overflow-wrap: anywhere;
  }

  ul {
    font-family: var(--mono);
    font-size: var(--t-xs);
  }

  .keys {
    max-height: 6.5lh;
    overflow-y: auto;
  }

  .actions {
    display: flex;
    gap: 8px;
    margin-left: auto;
  }
</style>
