<!-- The service graph. Selecting a workload or an edge lists its requests. -->
<script lang="ts">
  import {
    formatLatency,
    formatShare,
    type GraphNode,
    nodeLabel,
  } from '../../../explain/addons/istio/traffic/labels.ts';
  import { type GraphEdge, rateLabel, securityLabel } from '../../../explain/addons/istio/traffic/service-graph.ts';
  import { counted } from '../../common/counted.ts';
  import Graph from '../../common/graph/Graph.svelte';

  let {
    edges,
    direction,
    onselect,
  }: { edges: readonly GraphEdge[]; direction: 'LR' | 'TB'; onselect: (nodes: GraphNode[]) => void } = $props();
  const maxEdges = 150;
  const drawn = $derived(
    edges.slice(0, maxEdges).map((edge) => ({ ...edge, from: edge.source.id, to: edge.destination.id })),
  );
  const nodes = $derived.by(() => {
    const byId = new Map<string, GraphNode>();
    for (const { source, destination } of drawn) {
      byId.set(source.id, source);
      byId.set(destination.id, destination);
    }
    return [...byId.values()];
  });

  const captions = {
    sidecar: '',
    router: 'gateway',
    'no-proxy': 'no sidecar',
    deleted: 'no pods',
    service: 'Service',
    host: 'unregistered',
    unknown: 'client',
  };
  const hints: Partial<Record<GraphNode['kind'], string>> = {
    service: 'Requests for which the proxy selected no pod',
    host: "A destination that is not in the mesh's service registry",
    unknown: 'A client that is not a running pod, such as the terminal',
  };
  const titleOf = ({ name, kind }: GraphNode) => (kind === 'router' ? name.replace(/^istio-/, '') : name);

  function captionOf({ kind, namespace }: GraphNode): string {
    const parts: string[] = [];
    if (namespace && namespace !== 'default' && kind !== 'router') parts.push(namespace);
    if (captions[kind]) parts.push(captions[kind]);
    return parts.join(' · ');
  }

  const canvas = document.createElement('canvas').getContext('2d')!;
  canvas.font = `bold 13px ${getComputedStyle(document.body).fontFamily}`;
  const widthOf = (text: string) => Math.ceil(canvas.measureText(text).width);

  function nodeSize(node: GraphNode) {
    const padding = 16;
    const minTextWidth = 44;
    const maxWidth = 200;
    const captionScale = 0.85;
    const captionWidth = widthOf(`${captionOf(node)} ${node.version ?? ''}`) * captionScale;
    const textWidth = Math.max(minTextWidth, widthOf(titleOf(node)), captionWidth);
    return { width: Math.min(maxWidth, padding + textWidth), height: 40 };
  }

  /** The edge with the keyboard focus keeps its figures, because screen readers speak each change of its name. */
  let held = $state.raw<GraphEdge>();

  function stroke({ count, errors, share = 1 }: GraphEdge) {
    if (count === 0) return { color: 'var(--line-field)', width: 1, dashed: true };
    const hasFewErrors = errors < count / 5;
    const errorColor = hasFewErrors ? 'var(--waiting)' : 'var(--failed)';
    return {
      color: errors === 0 ? 'var(--ready)' : errorColor,
      width: 1 + 1.5 * share,
    };
  }
</script>

{#if edges.length > maxEdges}<p>Only {maxEdges} of {edges.length} edges are drawn. Select a namespace.</p>{/if}
<Graph
  {nodes}
  edges={drawn}
  {direction}
  {nodeSize}
  labelSize={{ width: direction === 'LR' ? 84 : 96, height: 48 }}
  {stroke}
>
  {#snippet node(each)}
    <button
      type="button"
      class="node {each.kind}"
      title={hints[each.kind] ?? `${nodeLabel(each)} in ${each.namespace}`}
      onclick={() => onselect([each])}
    >
      <strong translate="no">{titleOf(each)}</strong>
      <small>
        {#if each.version}<b translate="no">{each.version}</b>{/if}
        {captionOf(each)}
      </small>
    </button>
  {/snippet}
  {#snippet label(current)}
    {const edge = $derived(held?.id === current.id ? held : current)}
    {const count = $derived(counted(edge.count, edge.protocol === 'tcp' ? 'TCP connection' : 'request'))}
    {const share = $derived(edge.share ? `, ${formatShare(edge.share)} of the calls to this Service` : '')}
    <button
      type="button"
      class="edge"
      title="{count} in the time range{share}"
      onclick={() => onselect([edge.source, edge.destination])}
      onfocus={({ currentTarget }) => (held = currentTarget.matches(':focus-visible') ? current : undefined)}
      onblur={() => (held = undefined)}
    >
      <span class="visually-hidden">{nodeLabel(edge.source)} to {nodeLabel(edge.destination)}:</span>
      <span class="above">
        {#if edge.errors > 0}<b class="errors">{formatShare(edge.errors / edge.count)} errors</b>{/if}
        {#if edge.count === 0}
          idle
        {:else}
          <b>
            {rateLabel(edge)}{#if edge.share}{' '}<span class="share">{formatShare(edge.share)}</span>{/if}
          </b>
        {/if}
      </span>
      <span>
        {#if edge.p95 !== undefined}<span>p95 {formatLatency(edge.p95)}</span>{/if}
        <span class={edge.mtls === edge.count ? 'secure' : 'insecure'}>{securityLabel(edge)}</span>
      </span>
    </button>
  {/snippet}
</Graph>

<style>
  p {
    padding: 2px 16px;
    color: var(--waiting);
  }

  .node {
    padding: 0 4px;
    border: 1.5px dashed var(--ink-3);
    border-radius: var(--r-m);
    background: var(--raised);
    font-size: 13px;
    line-height: 1.3;
  }

  .sidecar,
  .router {
    border: 1.5px solid var(--accent);
    background: var(--accent-soft);
  }

  .router {
    border-radius: 22px;
  }

  strong,
  small {
    display: block;
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }

  small {
    color: var(--ink-2);
    font-size: 11.5px;
  }

  small b,
  .share {
    color: var(--accent);
  }

  .edge {
    display: grid;
    grid-template: repeat(2, minmax(0, 1fr)) / minmax(0, 1fr);
    gap: 4px;
    border-radius: var(--r-s);
    color: var(--ink-2);
    font-size: 12px;
    line-height: 1;
    white-space: nowrap;
  }

  .edge > span {
    display: flex;
    flex-direction: column;
    align-items: center;
  }

  .edge > span > * {
    background: var(--surface);
  }

  button:hover {
    box-shadow: 0 0 0 2px var(--accent);
  }

  .above {
    justify-content: end;
    color: var(--ink);
  }

  .errors {
    color: var(--failed);
  }

  .secure {
    color: var(--ready);
  }

  .insecure {
    color: var(--waiting);
  }
</style>
