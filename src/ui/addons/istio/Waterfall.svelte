<!-- One trace as a waterfall. The solid part of a bar is the span's self time, which none of its children covers. -->
<script lang="ts">
  import { hasFailed, type MeshRecord } from '../../../addons/istio/api/records.ts';
  import { formatLatency, reporterLabel, requestLabel } from '../../../explain/addons/istio/traffic/labels.ts';
  import { describeSlowest, type Trace, traceNotes, waterfall } from '../../../explain/addons/istio/traffic/traces.ts';
  import Prose from '../../common/Prose.svelte';
  import RecordTable from './RecordTable.svelte';
  import Result from './Result.svelte';

  interface Props {
    trace: Trace;
    records: readonly MeshRecord[];
    onspan: (id: string) => void;
    ontrace: (id: string) => void;
  }
  let { trace, records, onspan, ontrace }: Props = $props();
  const maxIndentLevels = 12;
  const indentEm = 0.7;
  const rows = $derived(waterfall(trace));
  const total = $derived(Math.max(1, ...rows.map(({ offset, record }) => offset + record.duration)));
  const percent = (milliseconds: number) => `${(100 * milliseconds) / total}%`;
</script>

<header class="wrap-row">
  <h3 class="truncate" translate="no" title="Trace {trace.id}">{requestLabel(trace.root)}</h3>
  <p>{describeSlowest(rows)}</p>
</header>
{#each traceNotes(trace, records) as { text, traceId } (text)}
  <p class="note">
    <Prose {text} />
    {#if traceId}<button type="button" onclick={() => ontrace(traceId)}>Show the other trace</button>{/if}
  </p>
{/each}
<RecordTable label="Spans" {rows} key={({ record }) => record.id}>
  {#snippet head()}
    <th style:width="min(22em, 45cqw)">Span</th>
    <th class="optional" style:width="6.5em">Result</th>
    <th class="number" style:width="5.8em">Duration</th>
    <th
      class="number optional"
      style:width="6em"
      title="The time not spent waiting for a child span: the solid part of the bar"
    >
      Self time
    </th>
    <th><div class="axis"><span>0</span><span>{formatLatency(total)}</span></div></th>
  {/snippet}
  {#snippet cells({ record, depth, offset, exclusive, selfTime })}
    <td>
      <button
        type="button"
        style:padding-left="{Math.min(depth, maxIndentLevels) * indentEm}em"
        translate="no"
        title={requestLabel(record)}
        onclick={() => onspan(record.id)}
      >
        {#if record.direction === 'inbound'}
          <b>{reporterLabel(record)}</b>
        {:else}
          {#if depth === 0 || record.direction === 'gateway'}<b>{reporterLabel(record)}</b>{/if} →
          {record.service?.name ?? record.authority}
        {/if}
        {#if hasFailed(record)}<b class="failed" role="img" aria-label="failed">✕</b>{/if}
      </button>
    </td>
    <td class="optional"><Result {record} /></td>
    <td class="number">{formatLatency(record.duration)}</td>
    <td class="number optional">{formatLatency(selfTime)}</td>
    <td>
      <div
        class={['track system-colors', { failed: hasFailed(record) }]}
        role="img"
        aria-label="starts at {formatLatency(offset)}"
      >
        <span class="whole" style:left={percent(offset)} style:width={percent(record.duration)}></span>
        {#each exclusive as { start, duration } (start)}
          <span style:left={percent(start)} style:width={percent(duration)}></span>
        {/each}
      </div>
    </td>
  {/snippet}
</RecordTable>

<style>
  header {
    align-items: baseline;
    gap: 0 1em;
    padding: 0.3em 16px;
  }

  h3 {
    font-size: 1.1em;
  }

  .note {
    padding: 0.2em 16px;
    background: var(--waiting-soft);
  }

  .note button {
    color: var(--accent);
    text-decoration: underline;
  }

  .axis {
    display: flex;
    justify-content: space-between;
  }

  .track {
    position: relative;
    height: 0.95em;
    color: var(--accent);
    pointer-events: none;
  }

  .failed {
    color: var(--failed);
  }

  .track span {
    position: absolute;
    height: 100%;
    background: currentColor;
  }

  .track .whole {
    min-width: 2px;
    background: color-mix(in srgb, currentColor 25%, transparent);
    box-shadow: inset 0 0 0 1px;
  }
</style>
