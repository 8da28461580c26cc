<!-- A process's recent actions and the underlying trace events. -->
<script lang="ts">
  import { describeAction } from '../../explain/narrate/actions.ts';
  import type { TraceEvent } from '../../trace/event.ts';
  import { useWorkspace } from '../state/workspace.svelte.ts';
  import { familyOf, withDisplayNames } from '../timeline/components.ts';
  import { weightOf } from '../timeline/describe.ts';
  import { Rows } from '../timeline/rows.ts';
  import EventRowSmall from './EventRowSmall.svelte';

  let { name }: { name: string } = $props();
  const page = useWorkspace();
  const maxActions = 8;

  const steps = $derived.by(() => {
    void page.timeline.total;
    return page.cluster?.trace.events({ component: name }, 400) ?? [];
  });
  const actions = $derived.by(() => {
    const rows = new Rows({ folds: true, keeps: (event) => /^(main|own)$/.test(weightOf(event)) });
    rows.add(steps);
    return rows
      .newest(maxActions + 1)
      .flatMap((row) => ('key' in row ? [row] : []))
      .slice(-maxActions)
      .reverse();
  });
  const last = $derived(steps.slice(-40).reverse());

  function open(event: TraceEvent) {
    page.timeline.ask(event);
    page.layout.showBottomPanel('timeline');
  }
</script>

{#if actions.length > 0}
  <p>Recent actions, newest first. Click one to see its causes.</p>
  <ol>
    {#each actions as action (action.seq)}
      {@const event = action.events.at(-1) as TraceEvent}
      <li class="family {familyOf(event)}"><button type="button" title="Open in the timeline" onclick={() => open(event)}>{withDisplayNames(describeAction(action, page.timeline.log))}</button></li>
    {/each}
  </ol>
{:else}
  <p>{steps.length > 0 ? 'Only routine background activity was recorded recently.' : 'No activity has been recorded.'}</p>
{/if}
{#if last.length > 0}
  <details>
    <summary>{last.length === 1 ? 'Last trace event' : `Last ${last.length} trace events`}</summary>
    <ol>
      {#each last as event (event.seq)}<EventRowSmall {event} onopen={() => open(event)} />{/each}
    </ol>
  </details>
{/if}

<style>
  p {
    margin-bottom: 8px;
    color: var(--ink-3);
    font-size: var(--t-s);
  }

  button {
    width: 100%;
    padding: 5px 6px;
    border-radius: var(--r-s);
    text-align: left;
    font-size: var(--t-s);
    overflow-wrap: anywhere;
  }

  button:hover {
    background: var(--sunken);
  }

  details {
    margin-top: 12px;
  }

  summary {
    padding: 4px 0;
    color: var(--ink-3);
    font-size: var(--t-s);
    cursor: pointer;
  }

  @media (max-width: 820px) {
    button,
    summary {
      min-height: 40px;
    }
  }
</style>
