<!-- The number of faults, the budget, and the user's invariants and exclusions. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { faultLimit } from '../../experiments/explore/search.ts';
  import Icon from '../common/Icon.svelte';
  import type { ExploreSession } from './session.svelte.ts';

  let { session }: { session: ExploreSession } = $props();
  let showsRules = $state(untrack(() => Boolean(session.invariants || session.exclusions)));
</script>

<div class="wrap-row text-secondary">
  <label class="hstack">
    Faults in one run
    <select class="field" bind:value={session.maxFaults}>
      {#each { length: faultLimit }, i}<option value={i + 1}>{i === 0 ? 1 : `Up to ${i + 1}`}</option>{/each}
    </select>
  </label>
  <label class="hstack" title="No further run starts after this time">
    Budget in seconds
    <input class="field" type="number" required min="1" max="86400" bind:value={session.budgetSeconds} />
  </label>
  {#if !session.assignment}
    <button type="button" class="link-btn hstack" aria-expanded={showsRules} onclick={() => (showsRules = !showsRules)}>
      Invariants and exclusions<Icon name={showsRules ? 'down' : 'chevron'} size={12} />
    </button>
  {/if}
</div>
{#if showsRules && !session.assignment}
  <div class="rules wrap-row text-secondary">
    <label class="vstack">
      Invariants in CEL, one per line
      <textarea
        class="field mono"
        rows="2"
        placeholder="size(pods) <= 3"
        autocapitalize="off"
        spellcheck="false"
        bind:value={session.invariants}></textarea>
    </label>
    <label class="vstack">
      Exclusions: KIND[/NAME][:FIELD], one per line
      <textarea
        class="field mono"
        rows="2"
        placeholder="ConfigMap/web:data.count"
        autocapitalize="off"
        spellcheck="false"
        bind:value={session.exclusions}></textarea>
    </label>
  </div>
{/if}

<style>
  div {
    align-items: center;
    gap: 6px 16px;
  }

  .hstack {
    gap: 6px;
    min-height: 24px;
  }

  .field {
    color: var(--ink);
  }

  input {
    width: 10ch;
  }

  .rules {
    align-items: end;
    margin-top: 6px;
  }

  .rules label {
    flex: 1 1 260px;
    gap: 2px;
    min-width: 0;
  }

  textarea {
    height: auto;
    padding-block: 4px;
    resize: vertical;
  }
</style>
