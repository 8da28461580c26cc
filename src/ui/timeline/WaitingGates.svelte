<!-- The pending steps of a paused cluster, each with a button that runs it. -->
<script lang="ts">
  import type { WaitingGate } from '../../base/trace/conductor.ts';
  import { userOf } from '../../base/trace/fields.ts';
  import { learnerSettings } from '../../cluster/storage/index.ts';
  import { narrate } from '../../explain/narrate/narrate.ts';
  import { describeObserved, describeReason } from '../../explain/narrate/observations.ts';
  import { describeCache, describeQueue } from '../../explain/narrate/queue-and-cache.ts';
  import Icon from '../common/Icon.svelte';
  import NamedText from '../common/NamedText.svelte';
  import { useFeatures } from '../state/features.ts';
  import BreakpointControls from './BreakpointControls.svelte';
  import { familyOf, gateMeaning, sourceName, withDisplayNames } from './components.ts';
  import { dueFor } from './due.ts';
  import EventDetails from './EventDetails.svelte';
  import Predict from './Predict.svelte';

  const { breakpoints, connection, layout, lists, namespaceFilter, stepping, timeline } = useFeatures();
  const waiting = $derived(stepping.conductor.waiting);
  let predicting = $state(learnerSettings.get('stepping-predict') ?? false);
  /** The next step is hidden until the user has made a prediction. */
  let asking = $state(false);
  const hidden = $derived(predicting && asking);
  $effect(() => {
    stepping.predicting = hidden;
    return () => {
      stepping.predicting = false;
    };
  });
  let headerHeight = $state(0);
  const opened = $derived(timeline.openedGate);
  const current = $derived(waiting.some((gate) => gate.id === opened) ? opened : waiting[0]?.id);

  function describeQueueAndCache({ event }: WaitingGate): string {
    const cache = connection.cluster
      ? describeCache(
          event,
          connection.cluster.trace,
          waiting.map((each) => each.event),
        )
      : '';
    return `${describeQueue(event) ?? ''} ${cache ?? ''}`.trim();
  }

  function because({ event }: WaitingGate): { key: string; family: string; what: string }[] {
    if (userOf(event) === 'kubernetes-admin') return [{ key: 'you', family: 'server', what: 'You sent the request.' }];
    const causes = connection.cluster?.trace.causesOf(event) ?? [];
    const externalReasons = (event.causes ?? []).flatMap((cause) => ('reason' in cause ? [cause.reason] : []));
    return [
      ...causes.map((cause) => ({
        key: String(cause.seq),
        family: familyOf(cause),
        what: withDisplayNames(narrate(cause, connection.cluster?.trace)),
      })),
      ...externalReasons.map((reason) => ({ key: reason, family: 'other', what: describeReason(reason) })),
    ];
  }
</script>

<section class="scroll" aria-label="Pending steps" style:--header-height="{headerHeight}px">
  <header class="hstack" bind:offsetHeight={headerHeight}>
    <div class="fill-width">
      <h3>Paused</h3>
      <p class="text-caption">
        {#if waiting.length === 0}
          No steps are pending.
        {:else}
          {waiting.length} pending{stepping.conductor.steps ? `, ${stepping.conductor.steps} completed` : ''}
        {/if}
      </p>
    </div>
    {#if !layout.shows('bar')}
      <button
        type="button"
        class="btn"
        disabled={connection.readOnly}
        onclick={() => connection.cluster?.conductor.resume()}
      >
        <Icon name="play" size={14} />Resume
      </button>
    {/if}
    <div class="ways">
      <label class="every" title="Predict which component acts next before it is shown">
        <input
          type="checkbox"
          bind:checked={predicting}
          onchange={() => learnerSettings.set('stepping-predict', predicting)}
        />Predict first
      </label>
      <label class="every" title="Stop at intermediate steps as well as decisions">
        <input
          type="checkbox"
          checked={stepping.everyStep}
          onchange={(change) => stepping.setEveryStep(change.currentTarget.checked)}
        />Every step
      </label>
    </div>
  </header>
  <BreakpointControls />
  {#if predicting}
    <Predict next={waiting[0]?.event.gate === 'raft send' ? undefined : waiting[0]} bind:open={asking} />
  {/if}
  {#if waiting.length === 0}
    <div class="due">
      <p>
        {dueFor(lists.pods.allNow.filter(({ metadata }) => namespaceFilter.includes(metadata.namespace))) ??
          'Change something, and see which component acts first.'} The cluster's clock is paused too.
      </p>
      <button
        type="button"
        class="btn"
        disabled={connection.readOnly}
        onclick={() => breakpoints.runTo({}, 'a component is about to act')}
      >
        <Icon name="forward" size={14} />Run to next step
      </button>
    </div>
  {/if}
  <ol>
    {#each hidden ? [] : waiting as gate, i (gate.id)}
      <li class={['family', familyOf(gate.event), { next: i === 0 }]}>
        <button
          type="button"
          class="what"
          aria-expanded={current === gate.id}
          onclick={() => (timeline.openedGate = gate.id)}
        >
          <span class="who" translate="no"><i></i>{sourceName(gate.event)}</span>
          <span class="gate" translate="no">{gate.event.gate}</span>
          <span class="will"><NamedText text={withDisplayNames(narrate(gate.event))} /></span>
        </button>
        <button
          type="button"
          class={['btn', { primary: i === 0 && !layout.shows('bar') }]}
          aria-label="Step: {sourceName(gate.event)} {gate.event.gate}"
          onclick={() => connection.cluster?.conductor.step(gate.id)}
        >
          Step
        </button>
        {#if current === gate.id}
          {const observed = $derived(describeObserved(gate.event))}
          {const queueAndCache = $derived(describeQueueAndCache(gate))}
          <div class="more">
            <p>{gateMeaning[gate.event.gate]}.</p>
            {#if observed}
              <h4 class="text-caption">Observed state</h4>
              <p><NamedText text={withDisplayNames(observed)} /></p>
            {/if}
            {#each because(gate) as cause, i (cause.key)}
              {#if i === 0}<h4 class="text-caption">Because</h4>{/if}
              <p class="cause family {cause.family}"><i></i><NamedText text={cause.what} /></p>
            {/each}
            {#if queueAndCache}
              <h4 class="text-caption">Work queue and cache</h4>
              <p><NamedText text={queueAndCache} /></p>
            {/if}
            <EventDetails event={gate.event} />
          </div>
        {/if}
      </li>
    {/each}
  </ol>
</section>

<style>
  section {
    flex: none;
    display: flex;
    flex-direction: column;
    width: min(42%, 430px);
    min-height: 0;
    border-right: 1px solid var(--line);
    background: color-mix(in srgb, var(--waiting-soft) 35%, var(--surface));
  }

  header {
    flex-wrap: wrap;
    gap: 6px 8px;
    padding: 3px 12px;
    border-bottom: 1px solid var(--line);
    background: var(--surface);
    position: sticky;
    top: 0;
    z-index: 1;
  }

  header .ways {
    display: flex;
    gap: 6px;
  }

  /* Keeps a focused control below the sticky header. */
  header ~ :global(* :is(button, input, select, summary)) {
    scroll-margin-top: var(--header-height);
  }

  h3 {
    font-size: var(--t-m);
  }

  .every {
    display: inline-flex;
    align-items: center;
    gap: 5px;
    font-size: var(--t-xs);
    color: var(--ink-2);
    white-space: nowrap;
  }

  .due {
    display: grid;
    justify-items: start;
    gap: 8px;
    padding: 10px 12px;
    font-size: var(--t-s);
  }

  ol {
    padding: 6px;
  }

  li {
    display: grid;
    grid-template-columns: 1fr auto;
    align-items: start;
    gap: 4px 8px;
    padding: 6px 8px;
    border-radius: var(--r-m);
    font-size: var(--t-s);
  }

  h4 {
    font-weight: 600;
    margin-bottom: -4px;
  }

  .more p {
    overflow-wrap: anywhere;
  }

  .cause i {
    display: inline-block;
    margin-right: 6px;
  }

  li.next {
    background: var(--surface);
    box-shadow: var(--shadow-1);
  }

  .what {
    display: grid;
    grid-template-columns: auto 1fr;
    gap: 1px 8px;
    text-align: left;
    min-width: 0;
  }

  .who {
    display: inline-flex;
    align-items: center;
    gap: 6px;
    font-weight: 600;
  }

  i {
    width: 8px;
    height: 8px;
    border-radius: 2px;
    background: var(--family);
  }

  .gate {
    color: var(--ink-3);
  }

  .will {
    grid-column: 1 / -1;
    overflow-wrap: anywhere;
  }

  .more {
    grid-column: 1 / -1;
    display: grid;
    gap: 6px;
    padding-top: 2px;
    color: var(--ink-2);
  }

  @container (max-width: 720px) {
    section {
      flex: 1;
      width: auto;
      border: 0;
    }
  }

  @media (max-width: 820px) {
    .what {
      min-height: var(--target);
      align-content: center;
    }

    section {
      flex: none;
      width: auto;
      max-height: 55%;
      border: 0;
      border-bottom: 1px solid var(--line);
    }
  }

  @media (max-width: 820px) and (max-height: 480px) {
    section {
      max-height: 85%;
    }
  }

  @media (forced-colors: active) {
    i {
      forced-color-adjust: none;
    }

    li.next {
      outline: 1px solid;
    }
  }
</style>
