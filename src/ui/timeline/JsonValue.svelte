<!-- Renders a small JSON value as names and values, with nested values as JSON that wraps between its tokens. -->
<script lang="ts">
  import type { Json } from '../../base/env/env.ts';
  import GlossaryText from '../glossary/GlossaryText.svelte';

  let { title = '', value }: { title?: string; value: Json | undefined } = $props();

  /** Writes nested values as one line of JSON, with spaces at which it can wrap. */
  function formatValue(each: Json): string {
    if (each === null || typeof each !== 'object') return String(each);
    return JSON.stringify(each, null, 1).replace(/\n */g, ' ');
  }

  const rows = $derived.by((): [string, string][] => {
    if (value === undefined || value === null) return [];
    if (typeof value !== 'object') return [['', String(value)]];
    const entries: [string, Json][] = Array.isArray(value)
      ? value.map((each, i) => [String(i), each])
      : Object.entries(value);
    return entries.map(([name, each]) => [name, formatValue(each)]);
  });
</script>

{#if rows.length > 0}
  <div>
    {#if title}<h4 class="text-caption">{title}</h4>{/if}
    <dl translate="no">
      {#each rows as [name, text] (name)}
        {#if name}<dt><GlossaryText text={name} all /></dt>{/if}
        <dd class="mono">{text}</dd>
      {/each}
    </dl>
  </div>
{/if}

<style>
  h4 {
    font-weight: 600;
    margin: 8px 0 2px;
  }

  dl {
    display: grid;
    grid-template-columns: auto 1fr;
    align-items: baseline;
    gap: 1px 14px;
    font-size: var(--t-s);
  }

  dt {
    color: var(--ink-3);
  }

  dd {
    overflow-wrap: anywhere;
  }
</style>
