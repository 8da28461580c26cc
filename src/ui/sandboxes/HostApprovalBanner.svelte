<!-- Asks whether other people's content may contact a host. Its request waits for the answer. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { hostApprovals } from '../../cluster/browser/host-approvals.ts';
  import { announce } from '../common/announce.ts';
  import Banner from '../common/Banner.svelte';
  import { counted } from '../common/counted.ts';

  let waiting = $state.raw(hostApprovals.waiting);
  const host = $derived(waiting[0]);

  onMount(() => hostApprovals.subscribe(() => (waiting = hostApprovals.waiting)));

  $effect(() => {
    if (host) announce(`This sandbox wants to contact ${host}. Allow or deny it at the top of the page.`);
  });

  /** The second click of a double click would answer the next question. */
  function answer({ detail: clicks }: MouseEvent, isAllowed: boolean) {
    if (host && clicks <= 1) hostApprovals.set(host, isAllowed);
  }
</script>

{#if host}
  <Banner icon="warning" warns isSilent wraps label="Internet access">
    <strong>Allow this sandbox to contact <span translate="no">{host}</span>?</strong>
    Its content came from someone else. That host would see your IP address and whatever the sandbox sends.
    {#if waiting.length > 1}{counted(waiting.length - 1, 'more host')} to decide.{/if}
    {#snippet actions()}
      <div class="actions hstack">
        <button type="button" class="btn" onclick={(event) => answer(event, true)}>Allow</button>
        <button type="button" class="btn" onclick={(event) => answer(event, false)}>Deny</button>
      </div>
    {/snippet}
  </Banner>
{/if}

<style>
  .actions {
    gap: 8px;
  }

  span {
    overflow-wrap: anywhere;
  }
</style>
