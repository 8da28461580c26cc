<!-- Says that localStorage has no room for the learner's work, and offers a backup. Retries while it is mounted. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { drainOverflow } from '../../cluster/storage/site/overflow.ts';
  import Banner from '../common/Banner.svelte';
  import Icon from '../common/Icon.svelte';
  import { useFeatures } from '../state/features.ts';
  import { repeat } from '../state/page-time.ts';

  /** `isUnsaved`: the work is only in this tab. */
  let { isUnsaved }: { isUnsaved: boolean } = $props();
  const { dialogs } = useFeatures();
  let isDismissed = $state(false);

  const retryIntervalMs = 5000;
  onMount(() => repeat(retryIntervalMs, () => void drainOverflow()));

  function onbeforeunload(event: Event) {
    if (isUnsaved) event.preventDefault();
  }
</script>

<svelte:window {onbeforeunload} />

{#if isUnsaved || !isDismissed}
  <Banner icon="warning" warns>
    {isUnsaved
      ? 'Storage is full. Back up before you leave this page, or you lose your latest progress.'
      : 'Storage is nearly full. Progress is still saved. Back up, then delete a sandbox or, under Learn, the clusters of lessons.'}
    {#snippet actions()}
      <button type="button" class="btn" onclick={() => (dialogs.backupOpen = true)}>Back up</button>
      {#if !isUnsaved}
        <button type="button" class="icon-btn" aria-label="Dismiss" onclick={() => (isDismissed = true)}>
          <Icon name="close" />
        </button>
      {/if}
    {/snippet}
  </Banner>
{/if}
