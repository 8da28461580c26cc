<!--
  The objects and the external state at one step of a replay, and below them the program's log or the selected object.
-->
<script lang="ts">
  import { stringify } from 'yaml';
  import type { Replay } from '../../../assignments/protocol.ts';
  import { useFeatures } from '../../state/features.ts';
  import Canvas from '../../views/objects/Canvas.svelte';
  import { buildGraph } from '../../views/objects/graph.ts';
  import { highlightsOf } from '../../views/objects/highlights.ts';
  import { summarize } from '../../views/objects/summary.ts';
  import { findNode } from '../../views/objects/types.ts';
  import { visibleObjects } from '../../views/objects/visibility.ts';
  import type { Recording } from './recording.ts';

  interface Props {
    recording: Recording;
    position: number;
    log: Replay['log'];
    onselect: (position: number) => void;
  }
  let { recording, position, log, onselect }: Props = $props();
  const { selection } = useFeatures();
  const maxLines = 500;
  let width = $state(0);
  let height = $state(0);
  let output = $state<HTMLElement>();

  const objects = $derived(recording.objectsAt(position));
  const graph = $derived(buildGraph(objects, visibleObjects(objects, (namespace) => !namespace.startsWith('kube-')).current));
  const external = $derived(recording.externalAt(position));
  const selected = $derived(selection.current?.type === 'object' ? selection.current : undefined);
  const object = $derived(selected && objects.get(selected.kind)?.find(({ metadata }) => selection.isSelected(selected.kind, metadata.namespace, metadata.name)));
  const isLast = $derived(position === recording.sequence.rows.length - 1);
  const lines = $derived(log.filter(({ seq }) => isLast || seq <= recording.seqAt(position)).slice(-maxLines));

  $effect(() => {
    if (lines.length > 0) output?.scrollTo(0, output.scrollHeight);
  });
</script>

<div class="vstack">
<section class="graph vstack fill-height" aria-label="Object graph" bind:clientWidth={width} bind:clientHeight={height}>
  {#if graph.nodes.length === 0}
    <p class="text-muted">There are no objects at this step.</p>
  {:else if width > 0}
    <Canvas {graph} summaries={summarize(graph)} highlights={highlightsOf(graph, recording.activityAt(position))} selected={selected && findNode(graph, selected)?.id} {width} {height} />
  {/if}
</section>
{#if external}
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <!-- biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls by keyboard -->
  <section class="details external scroll" aria-label={external.title} tabindex="0">
    <h3>{external.title}</h3>
    <pre class="mono">{external.lines.join('\n') || 'Empty at this step.'}</pre>
  </section>
{/if}
</div>
<section class="details vstack" aria-label={selected ? 'Selected object' : 'Log'}>
  <h3 class="hstack">
    <span class="truncate fill-width">{selected ? `${selected.kind} ${selected.name}` : 'Log'}</span>
    {#if selected}<button type="button" class="link-btn" onclick={() => selection.select(undefined)}>Show the log</button>{/if}
  </h3>
  {#if object}
    <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
    <!-- biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls by keyboard -->
    <pre class="mono scroll fill-height" tabindex="0">{stringify({ ...object, metadata: { ...object.metadata, managedFields: undefined } })}</pre>
  {:else if selected}
    <p class="text-muted">It does not exist at this step.</p>
  {:else if lines.length === 0}
    <p class="text-muted">{log.length > 0 ? 'Nothing has been logged by this step.' : 'The program logged nothing. Call log() to see its decisions here.'}</p>
  {:else}
    <ol class="mono scroll fill-height" bind:this={output}>
      {#each lines as line (line)}
        <li><button type="button" title="Go to this step" onclick={() => onselect(recording.positionOf(line.seq))}><span class="text-muted">{line.replica}</span> {line.text}</button></li>
      {/each}
    </ol>
  {/if}
</section>

<style>
  .graph {
    --step: color-mix(in srgb, #9a5cf5 68%, var(--ink));
  }

  .details {
    border-top: 1px solid var(--line);
    background: var(--surface);
  }

  /* A fixed height keeps the graph still while stepping. */
  .external {
    flex: 0 0 104px;
  }

  h3 {
    gap: 8px;
    padding: 6px 12px 2px;
    font-size: var(--t-m);
    font-weight: 650;
  }

  p,
  pre,
  ol {
    padding: 4px 12px;
    font-size: var(--t-s);
  }

  li button {
    text-align: left;
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
</style>
