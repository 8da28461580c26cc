<!-- Lists the hosts that the reader has allowed or denied for the current sandbox, and withdraws a decision. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { hostApprovals } from '../../cluster/browser/host-approvals.ts';

  let decisions = $state.raw([...hostApprovals.decisions]);
  /** It stays after the last decision is withdrawn, to take the focus. */
  const isShown = hostApprovals.decisions.size > 0;
  let heading = $state<HTMLElement>();

  onMount(() => hostApprovals.subscribe(() => (decisions = [...hostApprovals.decisions])));

  function forget(host: string) {
    hostApprovals.set(host, undefined);
    heading?.focus();
  }
</script>

{#if isShown}
  <section>
    <h3 tabindex="-1" bind:this={heading}>Internet access of the current sandbox</h3>
    <ul>
      {#each decisions as [host, isAllowed] (host)}
        <li class="hstack">
          <span class="fill-width"><code translate="no">{host}</code> is {isAllowed ? 'allowed' : 'denied'}</span>
          <button type="button" class="btn" aria-label="Ask again for {host}" onclick={() => forget(host)}>
            Ask again
          </button>
        </li>
      {:else}
        <li>No host is allowed or denied.</li>
      {/each}
    </ul>
  </section>
{/if}

<style>
  section {
    margin: 14px 0;
  }

  h3 {
    font-size: var(--t-m);
    font-weight: 650;
  }

  ul {
    margin: 0;
    padding: 0;
    list-style: none;
  }

  li {
    gap: 8px;
    margin-top: 6px;
    color: var(--ink-2);
    overflow-wrap: anywhere;
  }

  code {
    color: var(--ink);
  }
</style>
