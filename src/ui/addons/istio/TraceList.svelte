<!-- Recent traces, newest or slowest first. -->
<script lang="ts">
  import { hasFailed } from '../../../addons/istio/api/records.ts';
  import { formatLatency, reporterLabel, requestLabel } from '../../../explain/addons/istio/traffic/labels.ts';
  import type { Trace } from '../../../explain/addons/istio/traffic/traces.ts';
  import RecordTable from './RecordTable.svelte';
  import Result from './Result.svelte';

  let { traces, onselect }: { traces: readonly Trace[]; onselect: (id: string) => void } = $props();
  let slowestFirst = $state(false);
  const bySlowest = $derived(traces.toSorted((a, b) => b.root.duration - a.root.duration));
  const percentOfSlowest = (duration: number) => (100 * duration) / (bySlowest[0]?.root.duration || 1);
</script>

<RecordTable label="Recent traces" rows={slowestFirst ? bySlowest : traces} key={({ id }) => id}>
  {#snippet head()}
    <th class="optional" style:width="7.8em">Time (UTC)</th>
    <th class="optional" style:width="16%">Starts at</th>
    <th>Request</th>
    <th style:width="7.5em">Result</th>
    <th class="optional" style:width="7.5em">Spans</th>
    <th class="number" style:width="6em">Duration</th>
    <th class="optional" style:width="11em">
      <label class="hstack"><input type="checkbox" bind:checked={slowestFirst} />Slowest first</label>
    </th>
  {/snippet}
  {#snippet cells({ id, root, spans })}
    {const failures = $derived(spans.filter(hasFailed).length)}
    <td class="optional">{new Date(root.startTime).toISOString().slice(11, 19)}</td>
    <td class="optional" translate="no">{reporterLabel(root)}</td>
    <td translate="no"><button type="button" onclick={() => onselect(id)}>{requestLabel(root)}</button></td>
    <td><Result record={root} /></td>
    <td class="optional">
      {spans.length}{#if failures > 0}, <b class="text-error">{failures} failed</b>{/if}
    </td>
    <td class="number">{formatLatency(root.duration)}</td>
    <td class="optional"><div class="system-colors" style:width="{percentOfSlowest(root.duration)}%"></div></td>
  {/snippet}
</RecordTable>

<style>
  label {
    gap: 4px;
    min-height: 24px;
  }

  input {
    margin: 0;
  }

  div {
    min-width: 2px;
    height: 0.6em;
    border-radius: 2px;
    background: var(--accent);
  }
</style>
