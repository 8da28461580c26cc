<!-- The timeline: cluster activity with its causes and effects and, while paused, the pending steps. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import type { TraceEvent } from '../../base/trace/event.ts';
  import { describeAction, hasFinalDescription } from '../../explain/narrate/action-text.ts';
  import type { Action } from '../../explain/narrate/actions.ts';
  import { narrate } from '../../explain/narrate/narrate.ts';
  import { useFeatures } from '../state/features.ts';
  import BackgroundActivity from './BackgroundActivity.svelte';
  import { withDisplayNames } from './components.ts';
  import EventRow from './EventRow.svelte';
  import TimelineToolbar from './TimelineToolbar.svelte';
  import { TimelineView } from './view.svelte.ts';
  import WaitingGates from './WaitingGates.svelte';

  const { stepping, timeline } = useFeatures();
  const view = new TimelineView(timeline);

  let listHeight = $state(0);
  let list: HTMLElement | undefined = $state();

  $effect(() => {
    void [timeline.text, timeline.gate, timeline.detail, timeline.query];
    const { log } = timeline;
    if (log) untrack(() => view.begin(log));
    return () => view.end();
  });

  $effect(() => {
    void [timeline.total, timeline.limit];
    untrack(() => timeline.log && view.update(timeline.log));
  });

  $effect(() => {
    void [view.rows, listHeight];
    if (timeline.follow && !timeline.query && list) list.scrollTop = list.scrollHeight;
  });

  /** Within this many pixels of its end, the list follows new events. */
  const followThreshold = 24;
  let lastScrollTop = 0;
  let lastScrollRange = 0;
  function scrolled() {
    if (!list || timeline.query) return;
    const scrollRange = list.scrollHeight - list.clientHeight;
    if (scrollRange - list.scrollTop < followThreshold) timeline.follow = true;
    // New or wrapping rows also move the end, and a resize can shorten the range, but only the user scrolls up.
    else if (list.scrollTop < lastScrollTop && scrollRange >= lastScrollRange) timeline.follow = false;
    lastScrollRange = scrollRange;
    lastScrollTop = list.scrollTop;
  }

  function ask(event: TraceEvent, direction: 'why' | 'outcome') {
    timeline.ask(event, direction);
    if (list) list.scrollTop = 0;
  }

  /** Recomputed as events arrive, because a decision's outcome is logged after it. */
  const sentenceOf = (event: TraceEvent) => {
    void timeline.total;
    return withDisplayNames(narrate(event, timeline.log));
  };

  /**
   * A final description is not recomputed as events arrive, because an action may hold thousands of them. An action
   * that grows becomes a new object, and is described again.
   */
  const actionText = (action: Action) => {
    if (!hasFinalDescription(action)) void timeline.total;
    return withDisplayNames(describeAction(action, timeline.log));
  };
</script>

{#snippet row(seq: number, events: readonly TraceEvent[], times: number, text: string)}
  {const open = $derived(timeline.selected[0] !== undefined && events.includes(timeline.selected[0]))}
  <EventRow
    {events}
    {times}
    {text}
    began={timeline.query ? view.chain[0]?.time : undefined}
    {open}
    last={timeline.query?.event.seq === seq}
    ontoggle={() => timeline.select(open ? [] : [...events])}
    onwhy={(event) => ask(event ?? events.at(-1)!, 'why')}
    onoutcome={() => ask(events.at(-1)!, 'outcome')}
  />
{/snippet}

<div
  class={[
    'timeline sized fill-height',
    { paused: stepping.conductor.paused && !timeline.query, query: timeline.query },
  ]}
>
  {#if stepping.conductor.paused}<WaitingGates />{/if}
  <div class="log vstack fill-width">
    <TimelineToolbar chain={view.chain} {sentenceOf} />
    <div
      class="list scroll fill-height"
      bind:this={list}
      bind:clientHeight={listHeight}
      onscroll={scrolled}
      role="log"
      aria-label="Cluster events"
      aria-live="off"
    >
      {#if timeline.query}
        {#each view.chain as event (event.seq)}
          {@render row(event.seq, [event], 1, sentenceOf(event))}
        {/each}
      {:else}
        {#if view.rows.length >= timeline.limit}
          <button type="button" class="btn older" onclick={() => timeline.older()}>Older events</button>
        {/if}
        <!-- Background rows have negative keys, which cannot collide with the sequence numbers of actions. -->
        {#each view.rows as each ('key' in each ? each.seq : -1 - each.after)}
          {#if 'key' in each}
            {@render row(each.seq, each.events, each.times, actionText(each))}
          {:else}
            <BackgroundActivity quiet={each} />
          {/if}
        {:else}
          <div class="empty">
            {#if view.searching}
              <p>Searching…</p>
            {:else if timeline.text || timeline.gate}
              <p>Nothing in the log matches.</p>
              <button type="button" class="btn" onclick={() => timeline.clear()}>Clear the filter</button>
            {:else}
              <p>
                The timeline shows what each component does, and why. Apply a manifest, or pause the cluster and step
                through it.
              </p>
            {/if}
          </div>
        {/each}
      {/if}
    </div>
  </div>
</div>

<style>
  .timeline {
    container-type: inline-size;
    display: flex;
  }

  /* Beside the inspector, either the pending steps or a chain fits, not both. */
  @media (min-width: 821px) {
    @container (max-width: 720px) {
      .paused > .log,
      .query > :global(section) {
        display: none;
      }
    }
  }

  .log {
    min-height: 0;
  }

  .list {
    padding: 4px 0 8px;
  }

  .older {
    display: flex;
    margin: 4px auto 8px;
  }

  .empty {
    display: grid;
    justify-items: center;
    gap: 10px;
    padding: 34px 20px;
    color: var(--ink-3);
    text-align: center;
  }

  .empty p {
    max-width: 46ch;
  }

  @media (max-width: 820px) and (min-height: 481px) {
    .timeline {
      flex-direction: column;
    }
  }

  /* The log follows the pending steps, and the whole pane scrolls. */
  @media (max-width: 820px) and (max-height: 480px) {
    .timeline {
      flex-direction: column;
      overflow-y: auto;
    }

    .log {
      flex: 0 0 100%;
    }

    .query > :global(section) {
      display: none;
    }
  }
</style>
