<!-- The nodes of a replay of `whatif`, grouped by the racks that they stand in for. A replay has no rack network. -->
<script lang="ts">
  import type { Snippet } from 'svelte';

  interface Props {
    names: readonly string[];
    rackOf: (node: string) => string | undefined;
    card: Snippet<[string]>;
  }
  let { names, rackOf, card }: Props = $props();
  const maxColumns = 3;
  const racks = $derived(Map.groupBy(names.filter(rackOf), rackOf));
</script>

<div class="racks">
  {#each racks as [rack, nodes] (rack)}
    <section class="vstack" style:--columns={Math.min(maxColumns, nodes.length)} aria-label="Rack {rack}">
      <div class="nodes">
        {#each nodes as name (name)}{@render card(name)}{/each}
      </div>
      <strong translate="no">{rack}</strong>
    </section>
  {/each}
</div>

<style>
  .racks {
    display: flex;
    flex-wrap: wrap;
    gap: 12px;
  }

  section {
    flex: var(--columns) 1 0;
    min-width: 190px;
    padding: 0 4px 2px;
    border: 1px solid var(--line-2);
    border-radius: var(--r-m);
    background: color-mix(in srgb, var(--ink) 4%, transparent);
  }

  .nodes {
    flex: 1;
    display: grid;
    grid-template-columns: repeat(var(--columns), minmax(0, 1fr));
    gap: 4px;
  }

  .nodes :global(.head) {
    background: none;
  }

  strong {
    padding: 2px 10px 0;
    font-size: var(--t-s);
  }

  @container (max-width: 520px) {
    section {
      flex-basis: 100%;
    }

    .nodes {
      grid-template-columns: minmax(0, 1fr);
    }
  }
</style>
