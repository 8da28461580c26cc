<!-- The timeline: cluster activity with its causes and effects and, while paused, the pending steps. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import type { Gate } from '../../base/env/trace.ts';
  import type { TraceEvent } from '../../base/trace/event.ts';
  import { describeAction, hasFinalDescription } from '../../explain/narrate/action-text.ts';
  import type { Action } from '../../explain/narrate/actions.ts';
  import { narrate } from '../../explain/narrate/narrate.ts';
  import { counted } from '../common/counted.ts';
  import { download } from '../common/download.ts';
  import Icon from '../common/Icon.svelte';
  import Menu from '../common/Menu.svelte';
  import NamedText from '../common/NamedText.svelte';
  import { useFeatures } from '../state/features.ts';
  import BackgroundActivity from './BackgroundActivity.svelte';
  import { withDisplayNames } from './components.ts';
  import { formatElapsed } from './describe.ts';
  import EventRow from './EventRow.svelte';
  import { TimelineView } from './view.svelte.ts';
  import WaitingGates from './WaitingGates.svelte';

  const { breakpoints, connection, stepping, timeline } = useFeatures();
  const view = new TimelineView(timeline);
  const gates: Gate[] = [
    'request',
    'write',
    'committed',
    'watch event',
    'dequeue',
    'reconcile',
    'schedule',
    'schedule failed',
    'bind',
    'sync pod',
    'runtime',
    'container',
    'probe',
    'sync proxy',
    'leader',
    'raft',
    'raft send',
    'process',
  ];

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

  /** Exports the selected chain, or else the whole retained log. */
  async function save(kind: 'json' | 'otlp') {
    const events = timeline.query ? view.chain : (timeline.log?.events() ?? []);
    const data = kind === 'json' ? events : (await import('../../base/trace/otlp.ts')).toOtlp(events);
    download(`drydock-trace${kind === 'otlp' ? '.otlp' : ''}.json`, JSON.stringify(data), 'application/json');
  }

  const span = $derived.by(() => {
    const first = view.chain[0];
    const last = view.chain.at(-1);
    const took = first && last ? last.time - first.time : 0;
    return took < 1 ? '' : `, ${formatElapsed(took)} in total`;
  });
</script>

{#snippet saving()}
  <Menu
    label="Save these events"
    items={[
      { label: 'As JSON', note: 'the raw trace records', action: () => void save('json') },
      {
        label: 'As OpenTelemetry traces',
        note: 'OTLP JSON, for Jaeger, Tempo or a collector',
        action: () => void save('otlp'),
      },
    ]}
  >
    <Icon name="save" size={16} />
  </Menu>
{/snippet}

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
    {#if breakpoints.until}
      <div class="bar hstack" role="status">
        <p>The cluster runs until <NamedText text={breakpoints.until} />.</p>
        <button type="button" class="btn" onclick={() => connection.cluster?.conductor.pause()}>Stop here</button>
      </div>
    {/if}
    {#if timeline.query}
      {const { event, direction } = $derived(timeline.query)}
      <div class="bar why hstack">
        <p class="hstack">
          <Icon name="branch" size={14} />
          <span>
            {#if direction === 'why'}
              Why? <strong><NamedText text={sentenceOf(event)} /></strong>
              {view.chain.length === 1
                ? 'The log has no cause for this.'
                : `${view.chain.length} steps, root cause first${span}.`}
            {:else}
              Effects of: <strong><NamedText text={sentenceOf(event)} /></strong>
              {view.chain.length === 1 ? 'Nothing yet.' : `${view.chain.length} steps, in causal order${span}.`}
            {/if}
          </span>
        </p>
        <label class="check">
          <input
            type="checkbox"
            checked={timeline.detail !== 'main'}
            onchange={(change) => (timeline.detail = change.currentTarget.checked ? 'steps' : 'main')}
          />Every step
        </label>
        {@render saving()}
        <button type="button" class="btn" onclick={() => timeline.answered()}>Back to all events</button>
      </div>
    {:else}
      <div class="bar hstack">
        <label class="search">
          <Icon name="search" size={14} />
          <span class="visually-hidden">Filter the timeline</span>
          <input
            class="field"
            type="search"
            placeholder="Search"
            title="Any words: web, scheduler, node-1"
            bind:value={timeline.text}
          />
        </label>
        <label>
          <span class="visually-hidden">Event type</span>
          <select class="field" bind:value={timeline.gate}>
            <option value="">Any type</option>
            {#each gates as gate (gate)}<option value={gate} translate="no">{gate}</option>{/each}
          </select>
        </label>
        <label>
          <span class="visually-hidden">Detail</span>
          <select class="field" bind:value={timeline.detail}>
            <option value="main">Changes and decisions</option>
            <option value="steps">Every step</option>
            <option value="all">Include heartbeats</option>
          </select>
        </label>
        <label class="check"><input type="checkbox" bind:checked={timeline.follow} />Follow</label>
        <span class="count">{counted(timeline.total, 'event')}</span>
        {@render saving()}
      </div>
    {/if}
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

      .count {
        display: none;
      }

      .bar .search {
        flex-basis: 90px;
        min-width: 90px;
      }
    }
  }

  .log {
    min-height: 0;
  }

  .bar {
    flex: none;
    flex-wrap: wrap;
    gap: 6px 10px;
    padding: 6px 12px;
    border-bottom: 1px solid var(--line);
    font-size: var(--t-s);
  }

  .search {
    position: relative;
    flex: 1 1 140px;
    min-width: 140px;
    max-width: 320px;
    color: var(--ink-3);
  }

  .search :global(svg) {
    position: absolute;
    left: 8px;
    top: 50%;
    translate: 0 -50%;
  }

  .search input {
    width: 100%;
    padding-left: 27px;
    color: var(--ink);
  }

  .check {
    display: inline-flex;
    align-items: center;
    gap: 5px;
    color: var(--ink-2);
    white-space: nowrap;
  }

  .check input {
    accent-color: var(--accent);
  }

  .count {
    margin-left: auto;
    color: var(--ink-3);
    font-variant-numeric: tabular-nums;
    white-space: nowrap;
  }

  .why {
    background: var(--accent-soft);
  }

  .why p {
    min-width: 0;
    flex: 1;
    gap: 8px;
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

    /* The filter gets its own row so that its text is not truncated. */
    .search {
      flex: 1 1 calc(100% - 60px);
      max-width: none;
    }

    .search ~ label {
      order: 1;
    }

    .why > :global(.menu) {
      order: 1;
      margin-left: auto;
    }

    .count {
      display: none;
    }

    .check {
      min-height: 40px;
    }

    .why p {
      flex-basis: 100%;
    }

    /* Scrolling to the end already enables following. */
    .search ~ .check {
      display: none;
    }

    label:has(select) {
      flex: 1 1 110px;
    }

    label:has(select) + label:has(select) {
      flex: 1 0 226px;
    }

    select {
      width: 100%;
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

    .count,
    .query > :global(section) {
      display: none;
    }
  }
</style>
