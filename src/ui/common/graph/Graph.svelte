<!--
  A directed graph whose nodes and edge labels the caller renders. Nothing moves unless nodes, edges or sizes change.
-->
<script lang="ts" generics="Node extends { id: string }, Edge extends { id: string; from: string; to: string }">
  import type { Snippet } from 'svelte';
  import { type Box, type GraphShape, layOut, type Size } from './layout.ts';
  import PanZoom from './PanZoom.svelte';

  interface Props {
    nodes: readonly Node[];
    edges: readonly Edge[];
    direction: GraphShape['direction'];
    nodeSize: (node: Node) => Size;
    labelSize?: Size;
    stroke: (edge: Edge) => { color: string; width: number; dashed?: boolean };
    node: Snippet<[Node]>;
    label?: Snippet<[Edge]>;
  }
  let { nodes, edges, direction, nodeSize, labelSize = { width: 0, height: 0 }, stroke, node, label }: Props = $props();

  // A string compares by value, so new data for the same shape causes no layout.
  const shape = $derived(
    JSON.stringify({
      direction,
      nodes: nodes.map((each) => ({ id: each.id, ...nodeSize(each) })),
      edges: edges.map(({ id, from, to }) => ({ id, from, to, ...labelSize })),
    } satisfies GraphShape),
  );
  const layout = $derived(layOut(JSON.parse(shape)));
  const position = (box?: Box) =>
    box &&
    `left: ${box.x - box.width / 2}px; top: ${box.y - box.height / 2}px; width: ${box.width}px; height: ${box.height}px`;
</script>

<PanZoom width={layout.width} height={layout.height}>
  <svg width={layout.width} height={layout.height} aria-hidden="true">
    {#each edges as edge (edge.id)}
      {const { color, width, dashed } = $derived(stroke(edge))}
      {const route = $derived(layout.edges.get(edge.id))}
      <path
        d={route?.path}
        fill="none"
        stroke={color}
        stroke-width={width}
        stroke-dasharray={dashed ? '4 3' : undefined}
      />
      <path d={route?.arrow} fill={color} />
    {/each}
  </svg>
  {#each nodes as each (each.id)}<div style={position(layout.nodes.get(each.id))}>{@render node(each)}</div>{/each}
  {#each edges as each (each.id)}
    <div style={position(layout.edges.get(each.id)?.label)}>
      {@render label?.(each)}
    </div>
  {/each}
</PanZoom>

<style>
  div {
    position: absolute;
    display: grid;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr);
  }
</style>
