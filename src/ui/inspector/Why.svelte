<!-- The Why? tab: an object's diagnosis, its chain of causes and the full trace. -->
<script lang="ts">
  import type { TraceEvent } from '../../base/trace/event.ts';
  import Diagnosis from '../diagnosis/Diagnosis.svelte';
  import { examMode } from '../state/exam-mode.svelte.ts';
  import { useFeatures } from '../state/features.ts';
  import CausalChain from './CausalChain.svelte';
  import EventRowSmall from './EventRowSmall.svelte';

  interface Props {
    kind: string;
    namespace?: string | undefined;
    name: string;
    resourceVersion?: string | undefined;
  }
  let { kind, namespace, name, resourceVersion }: Props = $props();
  const { connection, layout, timeline } = useFeatures();

  const maxChainLength = 60;

  const last = $derived.by((): TraceEvent | undefined => {
    void [timeline.total, resourceVersion];
    const log = connection.cluster?.trace;
    if (!log) return undefined;
    const commit = resourceVersion ? log.commitOf(resourceVersion) : undefined;
    if (commit) return commit;
    const subject = { kind, name, ...(namespace ? { namespace } : {}) };
    return log.events({ gates: ['committed'], subject }, 1)[0];
  });
  const chain = $derived.by((): readonly TraceEvent[] => {
    void timeline.total;
    return last ? (connection.cluster?.trace.why(last).slice(-maxChainLength) ?? []) : [];
  });

  function open(event: TraceEvent) {
    timeline.ask(event);
    layout.showBottomPanel('timeline');
  }

  function showSequence(event: TraceEvent) {
    timeline.select([event]);
    layout.showView('sequence');
  }
</script>

<Diagnosis {kind} {namespace} {name} {resourceVersion}>
  {#if resourceVersion && !examMode.on}
    {#await import('../diagnosis/ReportButton.svelte') then { default: ReportButton }}
      <ReportButton {kind} {namespace} {name} />
    {/await}
  {/if}
</Diagnosis>
{#if kind === 'Pod' && resourceVersion && !examMode.on}
  {#await import('./Reachability.svelte') then { default: Reachability }}<Reachability {namespace} {name} />{/await}
{/if}
{#if examMode.on}
  <p class="none text-muted">Explanations are off until your work is marked.</p>
{:else if layout.window}
  <p class="none text-muted">A real cluster does not record causes. See the Events tab for this object's history.</p>
{:else if !last}
  <p class="none text-muted">
    The last change to this object is older than the trace, which starts when the page loads.
  </p>
{:else}
  <h3>Chain of causes</h3>
  <CausalChain event={last} />
  <button type="button" class="btn" onclick={() => showSequence(last)}>Show as a sequence diagram</button>
  <details>
    <summary class="text-muted">{chain.length === 1 ? '1 trace event' : `All ${chain.length} trace events`}</summary>
    <ol>
      {#each chain as event (event.seq)}<EventRowSmall {event} onopen={() => open(event)} />{/each}
    </ol>
  </details>
{/if}

<style>
  .none {
    margin-bottom: 8px;
  }

  h3 {
    margin: 0 0 4px;
    font-size: var(--t-s);
    font-weight: 650;
  }

  .btn,
  details {
    margin-top: 12px;
  }

  summary {
    padding: 4px 0;
    cursor: pointer;
  }

  @media (max-width: 820px) {
    summary {
      min-height: var(--target);
    }
  }
</style>
