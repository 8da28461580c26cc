<!-- The bars above the timeline's list: its filters or a causal chain's heading, and the menu that saves events. -->
<script lang="ts">
  import type { Gate } from '../../base/env/trace.ts';
  import type { TraceEvent } from '../../base/trace/event.ts';
  import { counted } from '../common/counted.ts';
  import { download } from '../common/download.ts';
  import Icon from '../common/Icon.svelte';
  import Menu from '../common/Menu.svelte';
  import NamedText from '../common/NamedText.svelte';
  import { useFeatures } from '../state/features.ts';
  import { formatElapsed } from './describe.ts';

  interface Props {
    /** The selected chain, causes before effects. */
    chain: readonly TraceEvent[];
    sentenceOf(event: TraceEvent): string;
  }

  let { chain, sentenceOf }: Props = $props();
  const { breakpoints, connection, timeline } = useFeatures();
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

  /** Exports the selected chain, or else the whole retained log. */
  async function save(kind: 'json' | 'otlp') {
    const events = timeline.query ? chain : (timeline.log?.events() ?? []);
    const data = kind === 'json' ? events : (await import('../../base/trace/otlp.ts')).toOtlp(events);
    download(`drydock-trace${kind === 'otlp' ? '.otlp' : ''}.json`, JSON.stringify(data), 'application/json');
  }

  const totalTime = $derived.by(() => {
    const first = chain[0];
    const last = chain.at(-1);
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
          {chain.length === 1
            ? 'The log has no cause for this.'
            : `${chain.length} steps, root cause first${totalTime}.`}
        {:else}
          Effects of: <strong><NamedText text={sentenceOf(event)} /></strong>
          {chain.length === 1 ? 'Nothing yet.' : `${chain.length} steps, in causal order${totalTime}.`}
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

<style>
  @media (min-width: 821px) {
    @container (max-width: 720px) {
      .count {
        display: none;
      }

      .bar .search {
        flex-basis: 90px;
        min-width: 90px;
      }
    }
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

  @media (max-width: 820px) and (min-height: 481px) {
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

  @media (max-width: 820px) and (max-height: 480px) {
    .count {
      display: none;
    }
  }
</style>
