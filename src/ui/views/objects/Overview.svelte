<!-- One card per application, for graphs that are too large to read at once. -->
<script lang="ts">
  import { counted } from '../../common/counted.ts';
  import { arrowKeys } from './arrow-keys.ts';
  import type { Application } from './grouping.ts';
  import ObjectCard from './ObjectCard.svelte';
  import type { Summary } from './summary.ts';

  interface Props {
    applications: readonly Application[];
    summaries: ReadonlyMap<string, Summary>;
    onopen: (id: string) => void;
  }
  let { applications, summaries, onopen }: Props = $props();
  const minGaugeScale = 5;

  function summaryOf({ nodes, edges }: Application): Summary {
    const gaugeOf = (id: string) =>
      summaries.get(id)?.gauge?.ready === undefined ? undefined : summaries.get(id)?.gauge;
    // An owner's gauge already counts the replicas of its dependents.
    const countedByOwner = new Set(
      edges.filter(({ type, from }) => type === 'owns' && gaugeOf(from)).map(({ to }) => to),
    );
    const gauges = nodes.flatMap(({ id }) => (countedByOwner.has(id) ? [] : (gaugeOf(id) ?? [])));
    const total = (field: 'desired' | 'actual' | 'ready') =>
      gauges.reduce((sum, gauge) => sum + (gauge[field] ?? 0), 0);
    const desired = total('desired');
    const actual = total('actual');
    const ready = total('ready');
    const problems = nodes.filter(({ id }) => summaries.get(id)?.problem).length;
    const objectCount = nodes.reduce((sum, { objects }) => sum + objects.length, 0);
    return {
      lines: [counted(objectCount, 'object')],
      gauge: gauges[0] && { ...gauges[0], desired, actual, ready, scale: Math.max(minGaugeScale, desired, actual) },
      problem: problems > 0 ? counted(problems, 'problem') : undefined,
    };
  }
</script>

<ul class="scroll" aria-label="Applications" {@attach arrowKeys}>
  {#each applications as application (application.id)}
    <li>
      <ObjectCard
        kind={application.namespace ?? ''}
        name={application.name}
        summary={summaryOf(application)}
        onclick={() => onopen(application.id)}
      />
    </li>
  {/each}
</ul>

<style>
  ul {
    flex: 1;
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(165px, 1fr));
    grid-auto-rows: 88px;
    gap: 8px;
    padding: 6px 12px;
  }
</style>
