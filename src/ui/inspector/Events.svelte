<!-- Summaries of an object's Events, newest first. "Why?" shows the raw Events and their causes. -->
<script lang="ts">
  import { qualifiedKind } from '../../base/lib/qualified-kind.ts';
  import { timeOfEvent } from '../../explain/cluster-reader.ts';
  import { countOf, sourceOf } from '../../explain/narrate/event-group.ts';
  import { type EventSummary, summarizeEvents } from '../../explain/narrate/event-summaries.ts';
  import GlossaryProse from '../glossary/GlossaryProse.svelte';
  import { useFeatures } from '../state/features.ts';
  import { ageOf, type KubeObject } from '../state/kube.ts';
  import CausalChain from './CausalChain.svelte';
  import WhyButton from './WhyButton.svelte';

  let { kind, object }: { kind: string; object: KubeObject } = $props();
  const { clock, connection, lists } = useFeatures();
  const maxRawEvents = 20;
  let opened = $state<string | undefined>();

  const reports = $derived.by(() => {
    const { namespace = '', name, uid } = object.metadata;
    const events = lists.events.all.filter(({ involvedObject: involved }) => {
      if (qualifiedKind(involved) !== kind || involved.name !== name) return false;
      // The kubelet omits its Node's UID. For other kinds, the UID excludes earlier objects of the same name.
      if (kind === 'Node') return true;
      return (involved.namespace ?? '') === namespace && (involved.uid ?? uid) === uid;
    });
    return summarizeEvents(events);
  });

  /** The cause of a summary's latest Event: its own write if that has a parent span, else the involved object's. */
  function causeOf({ events }: EventSummary) {
    const log = connection.cluster?.trace;
    const { metadata, involvedObject } = events.at(-1)!;
    const own = log?.commitOf(metadata.resourceVersion ?? '');
    const hasParentSpan = own?.parentSpanId && log?.span(own.parentSpanId).length;
    return hasParentSpan ? own : log?.commitOf(involvedObject.resourceVersion ?? '');
  }
</script>

<ul>
  {#each reports as report (report.key)}
    {const open = $derived(opened === report.key)}
    <li class={{ warning: report.warning }}>
      <p>
        <WhyButton about={report.text} {open} ontoggle={() => (opened = open ? undefined : report.key)} />
        <GlossaryProse text={report.text} />
      </p>
      <p class="small">
        {#if report.warning}<strong translate="no">Warning</strong> ·{/if}
        {ageOf(timeOfEvent(report.events.at(-1)!), clock.time)} ago ·
        <span translate="no">{[...new Set(report.events.map(({ reason }) => reason))].join(', ')}</span>
      </p>
      {#if open}
        {const cause = $derived(causeOf(report))}
        <section aria-label="Why this event">
          {#if cause}<CausalChain event={cause} />{/if}
          {#each report.events.slice(-maxRawEvents) as event (event.metadata.uid)}
            {const times = $derived(countOf(event) > 1 ? ` (x${countOf(event)})` : '')}
            <p class="small raw" translate="no">
              <strong>{event.reason}</strong>{times}{sourceOf(event) && `, ${sourceOf(event)}`}: {event.message}
            </p>
          {/each}
        </section>
      {/if}
    </li>
  {:else}
    <li class="none">There are no Events for this {kind}.</li>
  {/each}
</ul>

<style>
  ul {
    display: grid;
    gap: 10px;
    font-size: var(--t-s);
  }

  li {
    min-width: 0;
    padding-left: 10px;
    border-left: 2px solid var(--line-2);
    overflow-wrap: anywhere;
  }

  .warning {
    border-color: var(--waiting);
  }

  .small {
    color: var(--ink-3);
    font-size: var(--t-xs);
  }

  section {
    margin-top: 4px;
    padding: 4px;
    border-radius: var(--r-m);
    background: var(--raised);
  }

  .raw {
    padding: 3px 6px;
    color: var(--ink-2);
  }

  .none {
    border: 0;
    padding: 0;
    color: var(--ink-3);
  }
</style>
