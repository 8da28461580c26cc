<!-- A process's recent actions and the underlying trace events. -->
<script lang="ts">
  import type { TraceEvent } from '../../base/trace/event.ts';
  import { describeAction } from '../../explain/narrate/action-text.ts';
  import NamedText from '../common/NamedText.svelte';
  import { useFeatures } from '../state/features.ts';
  import { familyOf, withDisplayNames } from '../timeline/components.ts';
  import { weightOf } from '../timeline/describe.ts';
  import { Rows } from '../timeline/rows.ts';
  import EventRowSmall from './EventRowSmall.svelte';

  let { name }: { name: string } = $props();
  const { connection, layout, timeline } = useFeatures();
  const maxActions = 8;
  const maxEventsRead = 400;
  const maxEventsShown = 40;

  const steps = $derived.by(() => {
    void timeline.total;
    return connection.cluster?.trace.events({ component: name }, maxEventsRead) ?? [];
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
  const last = $derived(steps.slice(-maxEventsShown).reverse());

  function open(event: TraceEvent) {
    timeline.ask(event);
    layout.showBottomPanel('timeline');
  }
</script>

{#if actions.length > 0}
  <p class="text-muted">Recent actions, newest first. Click one to see its causes.</p>
  <ol>
    {#each actions as action (action.seq)}
      {const event = $derived(action.events.at(-1) as TraceEvent)}
      <li class="family {familyOf(event)}">
        <button type="button" title="Open in the timeline" onclick={() => open(event)}>
          <NamedText text={withDisplayNames(describeAction(action, timeline.log))} />
        </button>
      </li>
    {/each}
  </ol>
{:else}
  <p class="text-muted">
    {steps.length > 0 ? 'Only routine background activity was recorded recently.' : 'No activity has been recorded.'}
  </p>
{/if}
{#if last.length > 0}
  <details>
    <summary class="text-muted">{last.length === 1 ? 'Last trace event' : `Last ${last.length} trace events`}</summary>
    <ol>
      {#each last as event (event.seq)}<EventRowSmall {event} onopen={() => open(event)} />{/each}
    </ol>
  </details>
{/if}

<style>
  p {
    margin-bottom: 8px;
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
    cursor: pointer;
  }

  @media (max-width: 820px) {
    button,
    summary {
      min-height: var(--target);
    }
  }
</style>
