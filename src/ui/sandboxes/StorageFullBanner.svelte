<!-- Says that the learner's latest work is only in this tab, and offers a backup. Retries while it is mounted. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { unsaved } from '../../cluster/storage/index.ts';
  import { hasErrorName } from '../../env/indexeddb-connection.ts';
  import { messageOf } from '../../lib/errors.ts';
  import Banner from '../common/Banner.svelte';
  import { useFeatures } from '../state/features.ts';
  import { repeat } from '../state/page-time.ts';

  let { failure }: { failure: unknown } = $props();
  const { dialogs } = useFeatures();

  const retryIntervalMs = 5000;
  onMount(() => repeat(retryIntervalMs, () => void unsaved.flush()));
</script>

<svelte:window onbeforeunload={(event) => event.preventDefault()} />

<Banner icon="warning" warns>
  {hasErrorName(failure, ['QuotaExceededError'])
    ? 'Storage is full. Delete a sandbox or, under Learn, the clusters of lessons.'
    : `Storage is failing (${messageOf(failure)}).`}
  Back up before you leave this page, or you lose your latest progress.
  {#snippet actions()}
    <button type="button" class="btn" onclick={() => (dialogs.backupOpen = true)}>Back up</button>
  {/snippet}
</Banner>
