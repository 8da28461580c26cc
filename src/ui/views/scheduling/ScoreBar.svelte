<!-- A node's total as a stacked bar or, without `scale`, as a sum. Letters link the segments to the plugins. -->
<script lang="ts">
  import { formatScore, type Term } from './table.ts';

  let { terms, total, scale }: { terms: readonly Term[]; total: number; scale?: number } = $props();
  const hues: Record<string, number> = {
    TaintToleration: 215,
    NodeAffinity: 32,
    NodeResourcesFit: 150,
    PodTopologySpread: 275,
    InterPodAffinity: 335,
    NodeResourcesBalancedAllocation: 55,
    ImageLocality: 185,
  };
  const maxShownNameLength = 17;
  const letter = (i: number) => String.fromCharCode('A'.charCodeAt(0) + i);
</script>

{#if scale === undefined}
  {#each terms as { plugin, score, weight }, i}
    <span class="term" translate="no">
      {i > 0 ? '+ ' : ''}<span class="key" style:--hue={hues[plugin]} aria-hidden="true">{letter(i)}</span>
      {plugin} <b>{formatScore(score)}&nbsp;×&nbsp;{weight}</b>
    </span>{' '}
  {/each}
  <b class="term">= {formatScore(total)}</b>
{:else}
  <div class="score" translate="no">
    <div class="bar">
      {#each terms as { plugin, score, weight, points }, i}
        {#if points > 0}
          {const label = $derived(`${plugin}: ${formatScore(score)} × ${weight} = ${formatScore(points)}`)}
          <span
            class="segment"
            role="img"
            aria-label={label}
            title={label}
            style:--hue={hues[plugin]}
            style:width="{(100 * points) / scale}%"
          >
            <span class={['letter', { short: plugin.length <= maxShownNameLength }]}>
              {letter(i)}<span class="name">:&nbsp;{plugin}</span>
            </span><b>{formatScore(points)}</b>
          </span>
        {/if}
      {/each}
    </div>
    <b class="total">{formatScore(total)}</b>
  </div>
{/if}

<style>
  .score,
  .bar {
    display: flex;
    flex: 1;
    align-items: center;
  }

  .bar {
    width: 0;
  }

  .segment,
  .key {
    background: color-mix(in srgb, hsl(var(--hue, 95) 75% 50%) 38%, var(--surface));
    color: var(--ink);
  }

  /* A number that does not fit wraps out of sight. */
  .segment {
    display: flex;
    flex-wrap: wrap;
    justify-content: center;
    gap: 0 3px;
    height: 2em;
    overflow: hidden;
    box-shadow: inset -1px 0 var(--surface);
    font-size: max(var(--t-xs), 0.9em);
    line-height: 2;
    container-type: inline-size;
  }

  .name {
    display: none;
  }

  @container (min-width: 14em) {
    .short .name {
      display: inline;
    }
  }

  @container (max-width: 0.9em) {
    .letter {
      visibility: hidden;
    }
  }

  .total {
    min-width: 3em;
    text-align: right;
    font-variant-numeric: tabular-nums;
  }

  .term {
    display: inline-block;
  }

  .key {
    padding: 0 4px;
    border-radius: 2px;
    font-weight: 700;
  }
</style>
