<!--
  Desired above actual: one block per replica, or bars when there are many. Replicas that are not ready are hatched.
-->
<script lang="ts">
  import type { Gauge } from './summary.ts';

  let { gauge }: { gauge: Gauge } = $props();
  const maxBlocks = 8;
  const { labels, desired, actual, scale } = $derived(gauge);
  const ready = $derived(gauge.ready ?? actual);
</script>

{#snippet blocks(style: string, count: number)}
  {#if scale <= maxBlocks}
    {#each { length: count } as _}<i class={style} style:width="calc({100 / scale}% - 2px)"></i>{/each}
  {:else if count > 0}
    <i class={style} style:width="{(100 * count) / scale}%"></i>
  {/if}
{/snippet}

<span class="gauge" style:--digits={String(scale).length}>
  <span class="row">
    <span class="term">{labels[0]}</span> <b data-count="desired">{desired}</b>
    <span class="bar">{@render blocks('desired', desired)}</span>
  </span>
  <span class={['row', { differs: gauge.isMinimum ? actual < desired : actual !== desired }]}>
    <span class="term">{labels[1]}</span> <b data-count="actual">{actual}</b>
    <span class="bar">{@render blocks('ready', ready)}{@render blocks('unready', actual - ready)}</span>
  </span>
</span>

<style>
  .gauge {
    display: block;
    margin-top: auto;
    font-size: var(--t-xs);
    line-height: 15px;
  }

  .row {
    display: flex;
    align-items: center;
    gap: 4px;
    color: var(--ink-2);
  }

  .term {
    flex: none;
    width: 41px;
  }

  b {
    min-width: calc(var(--digits) * 1ch);
    color: var(--ink);
    font-size: var(--t-s);
    text-align: right;
  }

  .differs,
  .differs b {
    color: var(--waiting);
  }

  .bar {
    flex: 1;
    display: flex;
    gap: 2px;
    min-width: 0;
    height: 11px;
  }

  i {
    border: 1.5px solid var(--ink-2);
    border-radius: 2px;
  }

  .ready {
    border-color: var(--ready);
    background: var(--ready);
  }

  .unready {
    border-color: var(--working);
    background: repeating-linear-gradient(135deg, var(--working) 0 1px, transparent 1px 3.5px);
  }
</style>
