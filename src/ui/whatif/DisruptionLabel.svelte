<!-- The heading of a row, in which a browser's translator keeps the names. NamedText cannot tell "Rollout of web" from prose. -->
<script lang="ts">
  import type { Disruption } from '../../experiments/whatif/report.ts';

  let { text, disruptions }: { text: string; disruptions: readonly Disruption[] } = $props();

  function namesOf(disruption: Disruption): string[] {
    if ('workload' in disruption) {
      const { kind, namespace, name } = disruption.workload;
      return [kind, name, `${namespace}/${name}`];
    }
    if ('node' in disruption) return [disruption.node];
    if ('rack' in disruption) return [disruption.rack];
    return 'zone' in disruption ? [disruption.zone] : [];
  }

  const names = $derived(new Set(disruptions.flatMap(namesOf)));
  /** Alternately prose and names. */
  const parts = $derived.by(() => {
    const parts = [''];
    for (const word of text.split(/( )/)) {
      if (names.has(word)) parts.push(word, '');
      else parts[parts.length - 1] += word;
    }
    return parts;
  });
</script>

{#each parts as part, i (i)}
  {#if i % 2 === 1}<b translate="no">{part}</b>{:else}{part}{/if}
{/each}

<style>
  b {
    /* A name moves to the next line whole, unless it is too long for that. */
    display: inline-block;
    font-weight: 600;
  }
</style>
