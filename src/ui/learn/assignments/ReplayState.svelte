<!--
  The objects and the external state at one step of a replay, and below them the program's log or the selected object.
-->
<script lang="ts">
  import type { Replay } from '../../../assignments/protocol.ts';
  import { objectKey } from '../../../manifests/object.ts';
  import { reveal } from '../../common/reveal.ts';
  import HighlightedYaml from '../../common/yaml/HighlightedYaml.svelte';
  import { useFeatures } from '../../state/features.ts';
  import Canvas from '../../views/objects/Canvas.svelte';
  import { buildGraph } from '../../views/objects/graph.ts';
  import { highlightsOf, violationHighlights } from '../../views/objects/highlights.ts';
  import { summarize } from '../../views/objects/summary.ts';
  import { findNode } from '../../views/objects/types.ts';
  import { visibleObjects } from '../../views/objects/visibility.ts';
  import type { Recording } from './recording.ts';
  import { actorName } from './recording-actors.ts';
  import { yamlAround } from './recording-yaml.ts';

  interface Props {
    recording: Recording;
    position: number;
    replay: Replay;
    onselect: (position: number) => void;
  }
  let { recording, position, replay, onselect }: Props = $props();
  const { selection } = useFeatures();
  const maxLines = 500;
  let width = $state(0);
  let height = $state(0);
  let output = $state<HTMLElement>();

  const objects = $derived(recording.objectsAt(position));
  const { log, replicas } = $derived(replay);
  const isViolation = $derived(position === recording.violation);
  const culprit = $derived(isViolation ? recording.culprit : undefined);
  const graph = $derived(
    buildGraph(
      objects,
      visibleObjects(objects, (namespace) => !namespace.startsWith('kube-')).current.concat(culprit?.object ?? []),
    ),
  );
  const highlights = $derived(
    culprit
      ? violationHighlights(graph, objectKey(culprit.object), culprit.deleted ? 'deleted' : culprit.field)
      : highlightsOf(graph, recording.activityAt(position)),
  );
  const external = $derived(recording.externalAt(position));
  const selected = $derived(selection.current?.type === 'object' ? selection.current : undefined);
  const object = $derived(
    selected &&
      objects
        .get(selected.kind)
        ?.find(({ metadata }) => selection.isSelected(selected.kind, metadata.namespace, metadata.name)),
  );
  // The field stays marked at other steps, to show how it got its value.
  const field = $derived(
    object?.metadata.uid === recording.culprit?.object.metadata.uid ? recording.culprit?.field : undefined,
  );
  const isLast = $derived(position === recording.sequence.rows.length - 1);
  const lines = $derived(log.filter(({ seq }) => isLast || seq <= recording.seqAt(position)).slice(-maxLines));

  const center = (mark: HTMLElement) => queueMicrotask(() => reveal(mark, 'center'));

  $effect(() => {
    if (culprit) selection.select({ type: 'object', ...objectKey(culprit.object) });
  });

  $effect(() => {
    if (lines.length > 0) output?.scrollTo(0, output.scrollHeight);
  });
</script>

<div class={['state vstack', { violation: isViolation }]}>
  <section
    class="graph vstack fill-height"
    aria-label="Object graph"
    bind:clientWidth={width}
    bind:clientHeight={height}
  >
    {#if graph.nodes.length === 0}
      <p class="text-muted">There are no objects at this step.</p>
    {:else if width > 0}
      <Canvas
        {graph}
        summaries={summarize(graph)}
        {highlights}
        selected={selected && findNode(graph, selected)?.id}
        {width}
        {height}
      />
    {/if}
  </section>
  {#if external}
    <section class="details external vstack" aria-label={external.title}>
      <h3>{external.title}</h3>
      <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
      <pre
        class="mono scroll fill-height"
        translate="no"
        tabindex="0">{#each external.lines as line}{#if line === external.marked}<mark {@attach center}>{line}</mark
            >{:else}{`${line}\n`}{/if}{:else}<span translate="yes">Empty at this step.</span>{/each}</pre>
    </section>
  {/if}
</div>
<section class={['details vstack', { violation: isViolation }]} aria-label={selected ? 'Selected object' : 'Log'}>
  <h3 class="hstack">
    <span class="truncate fill-width">
      {#if selected}
        {const isDeleted = $derived(culprit?.deleted && object === culprit.object)}
        <span translate="no">{object?.kind ?? selected.kind} {selected.name}</span>{isDeleted
          ? ', before it was deleted'
          : ''}
      {:else}
        Log
      {/if}
    </span>
    {#if selected}
      <button type="button" class="link-btn" onclick={() => selection.select(undefined)}>Show the log</button>
    {/if}
  </h3>
  {#if object}
    {const [before, marked, after] = $derived(yamlAround(object, field))}
    <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
    <pre class="mono scroll fill-height" tabindex="0" translate="no"><HighlightedYaml
        text={before}
      />{#if marked}{#key object}<mark {@attach center}>{marked}</mark>{/key}{/if}<HighlightedYaml text={after} /></pre>
  {:else if selected}
    <p class="text-muted">It does not exist at this step.</p>
  {:else if lines.length === 0}
    <p class="text-muted">
      {log.length > 0
        ? 'Nothing has been logged by this step.'
        : 'The program logged nothing. Call log() to see its decisions here.'}
    </p>
  {:else}
    <ol class="mono scroll fill-height" bind:this={output}>
      {#each lines as line (line)}
        <li>
          <button type="button" title="Go to this step" onclick={() => onselect(recording.positionOf(line.seq))}>
            <span translate="no"><span class="text-muted">{actorName(line.replica, replicas)}:</span> {line.text}</span>
          </button>
        </li>
      {/each}
    </ol>
  {/if}
</section>

<style>
  .state {
    min-height: 0;
  }

  .graph {
    --step: color-mix(in srgb, #9a5cf5 68%, var(--ink));
  }

  .details {
    border-top: 1px solid var(--line);
    background: var(--surface);
  }

  /* A fixed height keeps the graph still while stepping. */
  .external {
    flex: 0 0 clamp(60px, 14vh, 130px);
    min-height: 0;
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

  mark {
    display: block;
    margin-inline: -12px;
    padding-inline: 12px;
  }

  li button {
    min-height: 24px;
  }

  pre,
  li button {
    text-align: left;
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
</style>
