<!-- Draws the racks, nodes and hops of one phase. The wires that the packet has passed are solid. -->
<script lang="ts">
  import { allNodes } from '../../../cluster/config/config.ts';
  import type { Hop } from '../../../explain/packet-path/model.ts';
  import { useFeatures } from '../../state/features.ts';
  import { failureMark, failureTitles, hopKinds, type Step } from './hops.ts';
  import { layOutPath, type Rect } from './layout.ts';

  interface Props {
    steps: readonly Step[];
    client: Hop | undefined;
    current: number;
    width: number;
    height: number;
    choose: (index: number) => void;
  }
  let { steps, client, current, width, height, choose }: Props = $props();
  const { connection, layout } = useFeatures();
  const config = connection.cluster?.config;
  const id = $props.id();

  const tall = $derived(layout.narrow && !layout.low.current);
  const figure = $derived(layOutPath(steps, client, { width, height, boxHeight: tall ? 40 : 19 }));
  const place = (rect: Rect) => `left: ${rect.x}px; top: ${rect.y}px; width: ${rect.width}px; height: ${rect.height}px`;
  const subnetOf = (rack: string) => config?.racks?.find(({ name }) => name === rack)?.subnet;
  const ipOf = (node: string) => config && allNodes(config).find(({ name }) => name === node)?.ip;
</script>

<div class={['path', { tall }]} style:width="{figure.width}px" style:height="{figure.height}px">
  {#each figure.racks as rack}
    <p class="frame rack" translate="no" style={place(rack)}><b>{rack.name}</b> <span>{subnetOf(rack.name)}</span></p>
  {/each}
  {#each figure.nodes as node}
    <p class="frame node" translate="no" style={place(node)}><b>{node.name}</b> <span>{ipOf(node.name)}</span></p>
    {#if !steps.some(({ hop }) => hop.node === node.name)}
      <p class="unreached text-secondary" style={place(node)}>The reply has not arrived.</p>
    {/if}
  {/each}
  <svg width={figure.width} height={figure.height} aria-hidden="true">
    {#each ['ahead', 'passed'] as state}
      <marker
        id="{id}-{state}"
        class={state}
        markerUnits="userSpaceOnUse"
        markerWidth="6"
        markerHeight="9"
        refX="6"
        refY="4.5"
        orient="auto"
      >
        <path d="M0 0L6 4.5L0 9z" />
      </marker>
    {/each}
    {#each figure.racks as { outline }}<polygon points={outline.join(' ')} />{/each}
    {#each figure.wires as { from, points }}
      {const state = $derived(from.index < current ? 'passed' : 'ahead')}
      {#if from.hop.outer && from.hop.kind !== 'decapsulate'}<polyline class="tunnel" points={points.join(' ')} />{/if}
      <polyline class={state} points={points.join(' ')} marker-end="url(#{id}-{state})" />
    {/each}
  </svg>
  {#each figure.boxes as box (box.index)}
    {const { hop, index } = $derived(box)}
    <button
      type="button"
      class={[
        'hop',
        hopKinds[hop.kind].shape,
        {
          failed: hop.failure,
          unknown: hop.failure === 'unknown',
          underlay: !hop.node,
          tunnelled: hop.outer || hop.kind === 'decapsulate',
        },
      ]}
      style={place(box)}
      title={hop.label}
      aria-current={index === current ? 'step' : undefined}
      tabindex={index === current ? 0 : -1}
      onclick={() => choose(index)}
    >
      <span class="number">{hop.failure ? failureMark(hop.failure) : index + 1}</span>
      {#if hop.failure}
        <strong>
          {hop.node || hop.failure !== 'dropped'
            ? `${failureTitles[hop.failure]}:`
            : `${hopKinds[hop.kind].title} drop`}
        </strong>
      {:else}
        <span class="kind">{hopKinds[hop.kind][hop.node ? 'short' : 'title']}</span>
      {/if}
      <span class="name" translate="no">{hop.label}</span>
      {#if hop.node}<span class="visually-hidden">on {hop.node}</span>{/if}
    </button>
  {/each}
</div>

<style>
  .path {
    position: relative;
    margin: auto;
  }

  .path > * {
    position: absolute;
  }

  .frame {
    display: flex;
    justify-content: space-between;
    gap: 6px;
    padding: 0 7px;
    overflow: hidden;
    line-height: 17px;
    white-space: nowrap;
  }

  .frame span {
    color: var(--ink-2);
    font-size: var(--t-xs);
  }

  .rack {
    padding: 1px 14px;
    color: var(--ink-2);
  }

  .node {
    border: 1px solid var(--line-2);
    border-radius: var(--r-m);
    background: var(--raised);
  }

  .unreached {
    display: grid;
    place-content: center;
    padding: 8px;
    text-align: center;
  }

  svg {
    overflow: visible;
  }

  polygon {
    fill: none;
    stroke: var(--ink-3);
    stroke-dasharray: 4 3;
  }

  polyline {
    fill: none;
    stroke: var(--ink-3);
    stroke-width: 1;
  }

  polyline.passed {
    stroke: var(--accent);
    stroke-width: 2;
  }

  polyline.tunnel {
    stroke: color-mix(in srgb, var(--tunnel) 30%, transparent);
    stroke-width: 12;
  }

  marker {
    fill: var(--ink-3);
  }

  marker.passed {
    fill: var(--accent);
  }

  .hop {
    container-type: inline-size;
    display: flex;
    align-items: center;
    gap: 4px;
    padding: 0 4px 0 3px;
    border: 1px solid var(--line-2);
    border-radius: 2px;
    background: var(--surface);
    line-height: 15px;
    text-align: left;
    scroll-margin: 24px;
  }

  .rule {
    border-radius: 10px;
  }

  .process {
    border-color: var(--ready);
    border-radius: var(--r-s);
    background: var(--ready-soft);
    font-weight: 600;
  }

  .tunnelled {
    border-color: var(--tunnel);
  }

  .hop:hover {
    border-color: var(--accent);
  }

  .number,
  .kind,
  strong {
    flex: none;
    color: var(--ink-2);
    font-size: var(--t-xs);
    font-weight: 400;
  }

  .failed strong,
  .failed .number {
    color: var(--failed);
    font-weight: 700;
  }

  .number {
    width: 15px;
    text-align: center;
    font-variant-numeric: tabular-nums;
  }

  .kind {
    width: 44px;
  }

  .name {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }

  .tall .name {
    max-height: 30px;
    white-space: normal;
    overflow-wrap: anywhere;
  }

  @container (max-width: 200px) {
    :not(.underlay) > .kind {
      display: none;
    }
  }

  .underlay {
    flex-wrap: wrap;
    place-content: center;
    gap: 0 3px;
    padding: 0 2px;
    line-height: 13px;
  }

  .underlay .number {
    width: auto;
  }

  .underlay .kind {
    width: auto;
    color: var(--ink);
    font-weight: 650;
  }

  .underlay .name {
    width: 100%;
    font-size: var(--t-xs);
    font-weight: 400;
    text-align: center;
    white-space: nowrap;
  }

  .failed {
    --accent: var(--failed);
    border: 2px solid var(--failed);
    background: var(--failed-soft);
  }

  .unknown {
    --failed: var(--waiting);
    --failed-soft: var(--waiting-soft);
  }

  .hop[aria-current] {
    border-color: var(--accent);
    background: var(--accent);
    color: var(--accent-ink);
  }

  .hop[aria-current] > * {
    color: inherit;
  }
</style>
