<!-- One object, or the outline of one that is absent. -->
<script lang="ts">
  import Gauge from './Gauge.svelte';
  import Name from './Name.svelte';
  import { describeSummary, type Summary } from './summary.ts';

  interface Props {
    kind: string;
    name: string;
    summary: Summary;
    absent?: boolean;
    selected?: boolean;
    onclick: () => void;
  }
  let { kind, name, summary, absent = false, selected = false, onclick }: Props = $props();
  const { badge, gauge, problem } = $derived(summary);
  const lineCapacity = $derived(gauge ? 1 : 3);
  // A problem takes one of the lines.
  const lines = $derived(summary.lines.slice(0, problem ? lineCapacity - 1 : lineCapacity));
</script>

<button
  class={['vstack text-caption', { absent, broken: problem }]}
  type="button"
  tabindex="-1"
  aria-current={selected}
  title="{kind} {name}: {describeSummary(summary)}"
  {onclick}
>
  <span class="head">
    <span class="line kind" translate="no">{kind}</span>
    {#if badge}<span>{badge}</span>{/if}
  </span>
  <strong><Name {name} /></strong>
  {#if problem}<span class={['problem', { line: !absent }]}>✕ {problem}</span>{/if}
  {#each lines as line}<Name name={line} tail={7} />{/each}
  {#if gauge}<Gauge {gauge} />{/if}
</button>

<style>
  button {
    align-items: stretch;
    width: 100%;
    height: 100%;
    padding: 5px 8px;
    border: 1px solid var(--line-2);
    border-radius: var(--r-m);
    background: var(--surface);
    box-shadow: var(--shadow-1);
    line-height: 14px;
    text-align: left;
    contain: strict;
  }

  button:hover {
    border-color: var(--ink-3);
  }

  .absent {
    border: 1.5px dashed var(--ink-3);
    background: none;
    box-shadow: none;
  }

  .broken {
    border-color: var(--failed);
  }

  .absent.broken {
    background: var(--failed-soft);
  }

  [aria-current='true'] {
    border-color: var(--accent);
    box-shadow: inset 0 0 0 1.5px var(--accent);
  }

  .head {
    display: flex;
    justify-content: space-between;
    gap: 4px;
    white-space: nowrap;
  }

  .kind {
    color: var(--accent);
  }

  strong {
    color: var(--ink);
    font-size: var(--t-s);
    line-height: 17px;
  }

  .line {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }

  .problem {
    color: var(--failed);
    font-weight: 600;
  }
</style>
