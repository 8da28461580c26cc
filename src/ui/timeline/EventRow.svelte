<!-- One action with its time and description. It expands to its steps, observed state, causes and trace record. -->
<script lang="ts">
  import { qualifiedKind } from '../../base/lib/qualified-kind.ts';
  import { isYours, type TraceEvent } from '../../base/trace/event.ts';
  import { narrate } from '../../explain/narrate/narrate.ts';
  import { describeObserved, describeReason } from '../../explain/narrate/observations.ts';
  import Icon from '../common/Icon.svelte';
  import NamedText from '../common/NamedText.svelte';
  import { useFeatures } from '../state/features.ts';
  import { familyOf, gateMeaning, withDisplayNames } from './components.ts';
  import { formatElapsed, subjectOf } from './describe.ts';
  import EventDetails from './EventDetails.svelte';

  /** Steps of an action that are listed. */
  const maxSteps = 30;

  interface Props {
    /** The newest is last. */
    events: readonly TraceEvent[];
    /** The description of all the events. */
    text: string;
    /** The number of consecutive repetitions. */
    times: number;
    /** When the chain it is part of began; absent outside chains. */
    began?: number | undefined;
    open: boolean;
    last?: boolean;
    ontoggle: () => void;
    onwhy: (event?: TraceEvent) => void;
    onoutcome: () => void;
  }
  let { events, text, times, began, open, last = false, ontoggle, onwhy, onoutcome }: Props = $props();
  const { connection, selection, timeline } = useFeatures();
  const event = $derived(events.at(-1) as TraceEvent);
  const steps = $derived(open && events.length > 1 ? events.slice(-maxSteps) : []);

  const clock = $derived(new Date(event.time).toISOString().slice(11, 23));
  const chain = $derived(began !== undefined);
  const yours = $derived(isYours(event));
  const subject = $derived(subjectOf(event));
  const causes = $derived(open ? (connection.cluster?.trace.causesOf(event) ?? []) : []);
  /** Deduplicates causes with the same description. */
  const because = $derived(new Map(causes.map((cause) => [withDisplayNames(narrate(cause, timeline.log)), cause])));
  const observed = $derived(open ? describeObserved(event) : '');
  const externalReasons = $derived((event.causes ?? []).flatMap((cause) => ('reason' in cause ? [cause.reason] : [])));
</script>

<div class={['event family', familyOf(event), { open, chain, last, yours }]} data-seq={event.seq}>
  <button type="button" class="line" aria-expanded={open} onclick={ontoggle}>
    <span class="time mono" translate="no" title="{clock} UTC, cluster time">
      {began === undefined ? clock.slice(0, 8) : formatElapsed(event.time - began)}
    </span>
    <i translate="no" title={event.pod ?? event.component}></i>
    <span class="what">
      <NamedText {text} />{#if times > 1}{' '}<em>{times} times</em>{/if}
    </span>
  </button>
  <span class="ask">
    {#if event.gate === 'committed'}
      <button type="button" class="btn quiet" title="Show everything that this caused" onclick={onoutcome}>
        Show effects
      </button>
    {/if}
    <button type="button" class="btn quiet" title="Everything that led to this" onclick={() => onwhy()}>Why?</button>
  </span>
  {#if open}
    <div class="more">
      {#if steps.length > 0}
        <div>
          <h4 class="text-caption">
            {steps.length < events.length ? `The last ${steps.length} of ${events.length} steps` : 'Step by step'}
          </h4>
          <ol>
            {#each steps as step (step.seq)}
              <li>
                <button type="button" title="Why did this happen?" onclick={() => onwhy(step)}>
                  <NamedText text={withDisplayNames(narrate(step, timeline.log))} />
                </button>
              </li>
            {/each}
          </ol>
        </div>
      {/if}
      <div>
        <p class="meaning">{gateMeaning[event.gate]}.</p>
        {#if observed}
          <h4 class="text-caption">Observed state{steps.length > 0 ? ' in the last step' : ''}</h4>
          <p><NamedText text={withDisplayNames(observed)} /></p>
        {/if}
      </div>
      {#if causes.length > 0 || externalReasons.length > 0}
        <div class="causes">
          <h4 class="text-caption">Because</h4>
          <ul>
            {#each because as [text, cause] (text)}
              <li class="family {familyOf(cause)}"><i></i><NamedText {text} /></li>
            {/each}
            {#each externalReasons as reason (reason)}<li><NamedText text={describeReason(reason)} /></li>{/each}
          </ul>
        </div>
      {/if}
      <EventDetails {event} label="Trace record{steps.length > 0 ? ' of the last step' : ''}" />
      <div class="links">
        <button type="button" class="btn" onclick={() => onwhy()}>
          <Icon name="branch" size={14} />Why did this happen?
        </button>
        <button type="button" class="btn" onclick={onoutcome}>Show effects</button>
        {#if event.subject}
          {const at = $derived(event.subject)}
          <button
            type="button"
            class="btn"
            onclick={() => selection.selectObject(qualifiedKind(at), at.namespace, at.name)}
          >
            <span>Inspect <span translate="no">{subject}</span></span>
          </button>
        {/if}
      </div>
    </div>
  {/if}
</div>

<style>
  .event {
    position: relative;
    display: grid;
    grid-template-columns: 1fr auto;
    align-items: center;
  }

  .line {
    display: grid;
    grid-template-columns: 62px 8px 1fr;
    align-items: baseline;
    align-content: center;
    gap: 10px;
    min-width: 0;
    min-height: 26px;
    padding: 3px 0 3px 14px;
    text-align: left;
    font-size: var(--t-s);
  }

  .event:hover,
  .open {
    background: var(--sunken);
  }

  .time {
    color: var(--ink-3);
    font-size: var(--t-xs);
    font-variant-numeric: tabular-nums;
    white-space: nowrap;
  }

  .chain .time {
    text-align: right;
  }

  i {
    flex: none;
    align-self: baseline;
    width: 8px;
    height: 8px;
    border-radius: 2px;
    background: var(--family);
  }

  .what {
    min-width: 0;
    overflow-wrap: anywhere;
  }

  em {
    margin-left: 8px;
    font-style: normal;
    color: var(--ink-3);
  }

  .ask {
    display: flex;
    margin-right: 8px;
    opacity: 0;
  }

  .ask .btn {
    height: 24px;
    padding: 0 7px;
    color: var(--accent);
  }

  .event:hover .ask,
  .open .ask,
  .yours .ask,
  .ask:focus-within {
    opacity: 1;
  }

  .yours {
    box-shadow: inset 3px 0 var(--accent);
    background: var(--accent-soft);
  }

  .yours .what {
    color: var(--accent);
    font-weight: 600;
  }

  /* the chain of causes is a line through the squares */
  .chain::before {
    content: '';
    position: absolute;
    top: 0;
    bottom: 0;
    left: 89px;
    width: 2px;
    background: var(--line-2);
  }

  .chain:first-child::before {
    top: 13px;
  }

  .chain i {
    position: relative;
    outline: 2px solid var(--surface);
  }

  .last .what {
    font-weight: 600;
  }

  .chain:last-child::before {
    bottom: auto;
    height: 13px;
  }

  .more {
    grid-column: 1 / -1;
    display: grid;
    gap: 10px;
    padding: 4px 14px 14px 104px;
    font-size: var(--t-s);
  }

  .meaning {
    color: var(--ink-3);
  }

  h4 {
    font-weight: 600;
    margin-bottom: 2px;
  }

  .more p {
    overflow-wrap: anywhere;
  }

  li button {
    min-height: 24px;
    padding: 2px 0;
    text-align: left;
    overflow-wrap: anywhere;
  }

  li button:hover {
    color: var(--accent);
    text-decoration: underline;
  }

  .causes li {
    display: flex;
    gap: 8px;
    padding: 2px 0;
  }

  .links {
    display: flex;
    flex-wrap: wrap;
    gap: 8px;
  }

  @media (max-width: 820px) {
    .line {
      grid-template-columns: 54px 8px 1fr;
      gap: 8px;
      min-height: calc(var(--target) + 4px);
      padding: 8px 12px;
    }

    .ask {
      display: none;
    }

    li button {
      min-height: var(--target);
    }

    .chain::before {
      left: 77px;
    }

    .more {
      padding: 4px 12px 14px;
    }
  }

  @media (forced-colors: active) {
    i {
      forced-color-adjust: none;
    }

    .chain::before {
      background: CanvasText;
    }
  }
</style>
