<!-- The nodes that preemption evaluated, with the pods that it would delete on each. -->
<script lang="ts">
  import type { PreemptionRecord } from '../../../base/env/trace-payloads/scheduling.ts';
  import { counted } from '../../common/counted.ts';
  import { describeCandidate } from './summary.ts';
  import { nodeNames } from './table.ts';

  let { record }: { record: PreemptionRecord } = $props();
  const unlisted = $derived(record.candidateCount - record.candidates.length);
  const meanings = new Map([
    ['Preemption is not helpful for scheduling', 'deleting pods would not change the verdict'],
    ['No preemption victims found for incoming pod', 'no pod there has a lower priority'],
  ]);
</script>

<div class="card system-colors">
  <table>
    <caption>
      <b>Preemption</b> · this pod has priority <b>{record.priority}</b> ·
      {counted(record.candidateCount, 'candidate node')}
    </caption>
    <tbody>
      {#each record.candidates as candidate, rank (candidate.node)}
        <tr class={{ nominated: rank === 0 }}>
          <th scope="row" translate="no">{candidate.node}</th>
          <td>
            <div class="hstack">
              {rank === 0 ? 'Victims:' : 'Would preempt:'}
              {#each candidate.victims as { namespace, name, priority }}
                <span class="victim" translate="no" title="{namespace}/{name}">{name} <b>priority {priority}</b></span>
              {/each}
              {#if candidate.victimCount > candidate.victims.length}
                <span>
                  and {candidate.victimCount - candidate.victims.length} more
                </span>
              {/if}
              {#if candidate.pdbViolations > 0}<b>{counted(candidate.pdbViolations, 'PDB violation')}</b>{/if}
              <span class="rank">{describeCandidate(candidate, rank)}</span>
            </div>
          </td>
        </tr>
      {/each}
      {#if unlisted > 0}
        <tr>
          <th scope="row">{counted(unlisted, 'other node')}</th><td>Candidates that rank no higher</td>
        </tr>
      {/if}
      {#each record.unsuitable.toSorted((a, b) => a.reason.localeCompare(b.reason)) as group (group.reason)}
        <tr>
          <th scope="row">{nodeNames(group, group.count > 2 ? 1 : 2)}</th>
          <td>{group.reason}{meanings.has(group.reason) ? `: ${meanings.get(group.reason)}` : ''}</td>
        </tr>
      {/each}
    </tbody>
  </table>
</div>

<style>
  .card {
    border: 1px solid var(--line-2);
    border-radius: var(--r-m);
    background: var(--surface);
  }

  table {
    width: 100%;
    border-collapse: collapse;
  }

  tr {
    border-top: 1px solid var(--line);
  }

  caption,
  th,
  td {
    padding: var(--row-padding, 2px) 8px;
    text-align: left;
    overflow-wrap: anywhere;
  }

  th {
    width: min(13em, 22vw);
  }

  caption,
  td {
    color: var(--ink-2);
  }

  td div {
    flex-wrap: wrap;
    gap: 2px 6px;
  }

  .victim {
    padding: 0 6px;
    border: 1px dashed var(--line-2);
    border-radius: var(--r-s);
    color: var(--ink);
  }

  .nominated .victim {
    border: 1px solid var(--failed);
    background: var(--failed-soft);
  }

  .rank {
    margin-left: 6px;
  }

  .nominated .rank {
    padding: 0 7px;
    border-radius: var(--r-l);
    background: var(--ready);
    color: var(--surface);
    font-weight: 650;
  }
</style>
