<!-- The chain of causes from the user's action to a trace event. Each row opens the timeline. -->
<script lang="ts">
  import { isYours, type TraceEvent } from '../../base/trace/event.ts';
  import { causalChain } from '../../explain/narrate/causal-chain.ts';
  import NamedText from '../common/NamedText.svelte';
  import { useFeatures } from '../state/features.ts';
  import { formatElapsed } from '../timeline/describe.ts';

  let { event }: { event: TraceEvent } = $props();
  const { connection, layout, timeline } = useFeatures();
  const chain = $derived(connection.cluster ? causalChain(connection.cluster.trace, event) : []);

  function open(cause: TraceEvent) {
    timeline.ask(cause);
    layout.showBottomPanel('timeline');
  }
</script>

<ol class="chain">
  {#each chain as row, i (row.event.seq)}
    <li>
      <button type="button" onclick={() => open(row.event)} title="Open in the timeline">
        <span class={['what', { you: isYours(row.event) }]}><NamedText text={row.text} /></span>
        <span class="when">{i === 0 ? '' : `+${formatElapsed(row.event.time - chain[0]!.event.time)}`}</span>
      </button>
    </li>
  {/each}
</ol>

<style>
  button {
    width: 100%;
    display: grid;
    grid-template-columns: 1fr auto;
    align-content: center;
    gap: 8px;
    padding: 5px 6px;
    border-radius: var(--r-s);
    text-align: left;
    font-size: var(--t-s);
  }

  button:hover {
    background: var(--sunken);
  }

  .you {
    color: var(--accent);
    font-weight: 600;
  }

  .what {
    min-width: 0;
    overflow-wrap: anywhere;
  }

  .when {
    color: var(--ink-3);
    font-variant-numeric: tabular-nums;
  }

  @media (max-width: 820px) {
    button {
      min-height: var(--target);
    }
  }
</style>
