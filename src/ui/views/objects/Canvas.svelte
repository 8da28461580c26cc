<!-- Draws a graph, with the current step's actor, reads and writes as tags on its cards. -->
<script lang="ts">
  import type { ObjectReference } from '../../../base/env/trace.ts';
  import { qualifiedKind } from '../../../base/lib/qualified-kind.ts';
  import { isYours } from '../../../base/trace/event.ts';
  import PanZoom from '../../common/graph/PanZoom.svelte';
  import { reveal } from '../../common/reveal.ts';
  import { useFeatures } from '../../state/features.ts';
  import { describeWrites } from './activity.ts';
  import { arrowKeys } from './arrow-keys.ts';
  import GroupBox from './GroupBox.svelte';
  import type { Highlight } from './highlights.ts';
  import { fitLayout } from './layout.ts';
  import ObjectCard from './ObjectCard.svelte';
  import { kindLabel, type Summary } from './summary.ts';
  import { findNode, type GraphNode, type ObjectGraph } from './types.ts';

  interface Props {
    graph: ObjectGraph;
    summaries: ReadonlyMap<string, Summary>;
    highlights: ReadonlyMap<string, Highlight>;
    selected: string | undefined;
    width: number;
    height: number;
  }
  let { graph, summaries, highlights, selected, width, height }: Props = $props();
  const { connection, selection } = useFeatures();
  const scrollbar = 12;
  let canvas = $state<HTMLElement>();
  const { layout, scale } = $derived(fitLayout(graph, width - scrollbar, height));
  const hasNamespaces = $derived(new Set(graph.nodes.flatMap(({ namespace }) => namespace ?? [])).size > 1);
  /** The first node that the step writes, or else the first that it highlights. */
  const acting = $derived.by(() => {
    const all = [...highlights];
    const firstWritten = all.find(([, { writes }]) => writes.length > 0);
    return (firstWritten ?? all[0])?.[0];
  });

  // The object that the user changed last may be far down, below other applications.
  let lastWrite = $state.raw<ObjectReference>();
  $effect(() =>
    connection.cluster?.trace.subscribe((events) => {
      lastWrite = events.findLast(isYours)?.subject ?? lastWrite;
    }),
  );
  const changed = $derived(lastWrite && findNode(graph, { ...lastWrite, kind: qualifiedKind(lastWrite) })?.id);

  function revealNode(id: string | undefined) {
    const element = id && canvas?.querySelector(`[data-node="${CSS.escape(id)}"]`);
    if (element) reveal(element);
  }
  $effect(() => revealNode(changed));
  $effect(() => revealNode(selected));
  $effect(() => revealNode(acting));

  /** An absent object leads to the one that refers to it, whose diagnosis explains the problem. */
  function select(node: GraphNode) {
    let target = node;
    if (node.type === 'missing' || node.type === 'planned') {
      const edge = graph.edges.find(({ from, to }) => from === node.id || to === node.id);
      const referrer = edge?.from === node.id ? edge.to : edge?.from.replace('EndpointSlices of ', '');
      target = graph.nodes.find(({ id }) => id === referrer) ?? node;
    }
    const { kind, namespace, name, objects, owner } = target;
    const selectedIndex = objects.findIndex(({ metadata }) => selection.isSelected(kind, namespace, metadata.name));
    const next = objects[(selectedIndex + 1) % objects.length];
    selection.selectObject(
      next ? kind : (owner?.kind ?? kind),
      kind === 'Node' ? undefined : namespace,
      next?.metadata.name ?? name,
    );
  }
</script>

<PanZoom width={layout.width} height={layout.height} fixedScale={scale}>
  <svg width={layout.width} height={layout.height} aria-hidden="true">
    {#each layout.routes as { edge: { from, to, type, state }, path, arrow, mark } (`${from}>${to}`)}
      <g
        class={[
          state,
          {
            reference: type !== 'owns',
            selected: selected === from || selected === to,
            writing: highlights.get(from)?.actor && highlights.get(to)?.writes.length,
          },
        ]}
        data-edge="{from}>{to}"
      >
        <path class="line" d={path} />
        {#if state === 'broken'}
          <g transform="translate({mark})">
            <circle r="7" /><path class="cross" d="M-3-3 3 3M3-3-3 3" />
          </g>
        {:else}
          <path d={arrow} />
        {/if}
      </g>
    {/each}
  </svg>
  <div bind:this={canvas} {@attach arrowKeys}>
    {#each graph.nodes as node (node.id)}
      {const box = $derived(layout.boxes.get(node.id)!)}
      {const highlight = $derived(highlights.get(node.id))}
      <div
        class={[
          'node',
          {
            read: highlight?.read,
            written: highlight?.writes.length,
            violating: highlight?.violation,
            far: box.x > layout.width / 2,
          },
        ]}
        data-node={node.id}
        style="left: {box.x}px; top: {box.y}px; width: {box.width}px; height: {box.height}px"
      >
        {#if node.type === 'group' || (node.kind === 'Pod' && node.type === 'object')}
          <GroupBox {node} {highlight} width={box.width} />
        {:else}
          <ObjectCard
            kind={kindLabel(node.kind)}
            name={node.name}
            summary={summaries.get(node.id)!}
            absent={node.type !== 'object'}
            selected={selected === node.id}
            onclick={() => select(node)}
          />
        {/if}
        {#if highlight?.actor}
          <span class="tag actor" translate="no">{highlight.actor}</span>
        {:else if highlight?.read}
          <span class="tag reads">read</span>
        {:else if hasNamespaces && !node.owner && !node.objects[0]?.metadata.ownerReferences}
          <span class="namespace" translate="no">{node.namespace}</span>
        {/if}
        {#if highlight?.violation}<span class="tag writes">✕ {highlight.violation}</span>{/if}
        {#if highlight?.writes.length}
          <span class="tag writes" translate="no">
            ✎ {describeWrites(highlight.writes).replace(/^spec\.template\.spec\./, '…')}
          </span>
        {/if}
      </div>
    {/each}
  </div>
</PanZoom>

<style>
  svg {
    position: relative;
    z-index: 1;
    pointer-events: none;
    color: var(--ink-3);
  }

  g {
    fill: currentColor;
  }

  .line {
    fill: none;
    stroke: currentColor;
    stroke-width: 1.75;
  }

  .reference .line {
    stroke-dasharray: 4 3;
    stroke-width: 1.5;
  }

  .idle .line {
    stroke-dasharray: 1 4;
    stroke-linecap: round;
  }

  .idle {
    opacity: 0.7;
  }

  .selected {
    color: var(--accent);
  }

  .selected .line {
    stroke-width: 2.5;
  }

  .writing {
    color: var(--step);
  }

  .writing .line {
    stroke-width: 3;
  }

  .broken {
    color: var(--failed);
  }

  .cross {
    stroke: var(--surface);
    stroke-width: 1.75;
  }

  .node {
    position: absolute;
    border-radius: var(--r-m);
    scroll-margin: 16px 12px;
  }

  .read {
    outline: 2px dashed var(--step);
  }

  .violating {
    --step: var(--failed);
    --accent: var(--failed);
  }

  .violating,
  .written {
    outline: 3px solid var(--step);
  }

  .tag,
  .namespace {
    position: absolute;
    left: 4px;
    max-width: min(380px, 90vw);
    padding: 0 6px;
    overflow: hidden;
    font-size: var(--t-xs);
    line-height: 16px;
    text-overflow: ellipsis;
    white-space: nowrap;
    pointer-events: none;
  }

  .namespace {
    top: -16px;
    max-width: 100%;
    color: var(--ink-2);
  }

  .tag {
    z-index: 2;
    top: -13px;
    border-radius: 8px;
    background: var(--step);
    color: var(--surface);
    font-weight: 600;
  }

  .far .tag,
  .reads {
    right: 4px;
    left: auto;
  }

  .actor {
    background: var(--ink);
  }

  .reads {
    z-index: 1;
    top: -11px;
    background: var(--surface);
    box-shadow: inset 0 0 0 1px var(--step);
    color: var(--step);
    line-height: 14px;
  }

  .writes {
    top: calc(100% - 2px);
    border-radius: var(--r-s);
  }
</style>
