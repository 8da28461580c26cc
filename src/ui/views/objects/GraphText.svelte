<!-- The graph as nested lists. -->
<script lang="ts">
  import { useFeatures } from '../../state/features.ts';
  import { describeWrites } from './activity.ts';
  import { arrowKeys } from './arrow-keys.ts';
  import { topologicalOrder } from './grid.ts';
  import { components, indexEdges } from './grouping.ts';
  import type { Highlight } from './highlights.ts';
  import { byStatus, membersOf } from './members.ts';
  import { describeSummary, nodeTitle, type Summary } from './summary.ts';
  import type { GraphEdge, GraphNode, ObjectGraph } from './types.ts';

  interface Props {
    graph: ObjectGraph;
    summaries: ReadonlyMap<string, Summary>;
    highlights: ReadonlyMap<string, Highlight>;
  }
  let { graph, summaries, highlights }: Props = $props();
  const { selection } = useFeatures();
  const maxNames = 10;
  const nodes = $derived(new Map(graph.nodes.map((node) => [node.id, node])));
  const edges = $derived(indexEdges(graph.edges.filter(({ state }) => state !== 'reserved')));

  function stateNote(state: GraphEdge['state']): string {
    if (state === 'ok') return '';
    return state === 'idle' ? ' (inactive)' : ' (broken)';
  }
</script>

{#snippet link({ kind, namespace }: GraphNode, name: string, text: string)}
  <button
    type="button"
    tabindex="-1"
    translate="no"
    aria-current={selection.isSelected(kind, namespace, name)}
    onclick={() => selection.selectObject(kind, namespace, name)}
  >
    {text}
  </button>
{/snippet}

<ul class="scroll" {@attach arrowKeys}>
  {#each components(graph).flatMap(topologicalOrder) as id (id)}
    {const node = $derived(nodes.get(id)!)}
    {const highlight = $derived(highlights.get(node.id))}
    <li>
      <strong>
        {#if node.type === 'object'}{@render link(node, node.name, nodeTitle(node))}{:else}<span translate="no">
            {nodeTitle(node)}
          </span>{/if}
      </strong>
      {#if node.namespace}in <span translate="no">{node.namespace}</span>:{/if}
      {node.owner ? node.objects.length : describeSummary(summaries.get(node.id)!)}
      <ul>
        {#if highlight?.read}<li>read in this step</li>{/if}
        {#if highlight?.writes.length}<li>written in this step: {describeWrites(highlight.writes)}</li>{/if}
        {#each node.type === 'group' || node.kind === 'Pod' ? byStatus(membersOf(node)) : [] as members (members[0]!.status)}
          <li>
            {members.length}
            <span translate="no">{members[0]!.status}</span>:
            {#each members.slice(0, maxNames) as { name }, index (name)}
              {index > 0 ? ', ' : ''}{@render link(node, name, name)}
            {/each}
            {members.length > maxNames ? `and ${members.length - maxNames} more` : ''}
          </li>
        {/each}
        {#each edges.outgoing(node.id) as { to, type, state } (to)}
          <li>
            {type}
            <span translate="no">{nodeTitle(nodes.get(to)!)}</span>{stateNote(state)}
          </li>
        {/each}
      </ul>
    </li>
  {/each}
</ul>

<style>
  .scroll {
    flex: 1;
    padding: 4px 16px;
    overflow-wrap: anywhere;
  }

  li ul {
    margin-bottom: 6px;
    padding-left: 20px;
    color: var(--ink-2);
    list-style: disc;
  }

  button {
    color: var(--accent);
    text-align: left;
    text-decoration: underline;
  }

  [aria-current='true'] {
    outline: 1px solid;
  }
</style>
