<!--
  Says what the browser's storage cannot hold: the learner's latest work, which is then only in this tab, or etcd's
  writes. One full storage gets one banner. Saving is retried meanwhile, and etcd recovers by itself.
-->
<script lang="ts">
  import { hasErrorName } from '../../base/env/indexeddb-connection.ts';
  import { messageOf } from '../../base/lib/errors.ts';
  import type { ProcessStatus } from '../../cluster/cluster.ts';
  import { unsaved } from '../../cluster/storage/index.ts';
  import Banner from '../common/Banner.svelte';
  import { useFeatures } from '../state/features.ts';
  import { repeat } from '../state/page-time.ts';

  interface Props {
    /** Why the learner's work is not stored, if it is not. */
    failure: unknown;
    /** The running etcd members that report a problem. */
    members: readonly ProcessStatus[];
  }
  let { failure, members }: Props = $props();
  const { connection, dialogs, faults } = useFeatures();

  const retryIntervalMs = 5000;
  const hasFailure = $derived(Boolean(failure));
  $effect(() => {
    if (hasFailure) return repeat(retryIntervalMs, () => void unsaved.flush());
  });

  const isOverQuota = $derived(hasFailure && hasErrorName(failure, ['QuotaExceededError']));
  /** ActiveFaults reports injected faults. The message of an external etcd's proxy is about its connection. */
  const full = $derived(
    members.filter(({ name }) => !connection.usesExternalEtcd && !faults.troubles.get(name)?.diskFull),
  );
  const fullNames = $derived(full.map(({ name }) => name).join(', '));
</script>

<svelte:window onbeforeunload={(event) => hasFailure && event.preventDefault()} />

{#snippet sandboxes()}
  <button type="button" class="btn" onclick={() => (dialogs.sandboxOpen = true)}>Sandboxes</button>
{/snippet}

{#if hasFailure}
  <Banner icon="warning" warns wraps>
    {#if isOverQuota}
      Storage is full{#if fullNames}, so <span translate="no">{fullNames}</span> cannot write{/if}. Delete a sandbox or,
      under Learn, the clusters of lessons.
    {:else}
      Storage is failing ({messageOf(failure)}).
    {/if}
    Back up before you leave this page, or you lose your latest progress.
    {#snippet actions()}
      {#if isOverQuota}{@render sandboxes()}{/if}
      <button type="button" class="btn" onclick={() => (dialogs.backupOpen = true)}>Back up</button>
    {/snippet}
  </Banner>
{/if}
{#if full[0] && !isOverQuota}
  <Banner icon="warning" warns actions={sandboxes}>
    <strong>Storage is full for <span translate="no">{fullNames}</span>:</strong>
    {full[0].message}
  </Banner>
{/if}
