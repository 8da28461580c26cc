<!-- The objects at one step of a replay. -->
<script lang="ts">
  import { objectKey } from '../../tools/manifests/object.ts';
  import { useFeatures } from '../state/features.ts';
  import Canvas from '../views/objects/Canvas.svelte';
  import { buildGraph } from '../views/objects/graph.ts';
  import { highlightsOf, violationHighlights } from '../views/objects/highlights.ts';
  import { summarize } from '../views/objects/summary.ts';
  import { findNode } from '../views/objects/types.ts';
  import { visibleObjects } from '../views/objects/visibility.ts';
  import type { PlayedRun } from './playback.svelte.ts';
  import ReplayExternal from './ReplayExternal.svelte';

  let { run, withExternal = false }: { run: PlayedRun; withExternal?: boolean } = $props();
  const { recording, position } = $derived(run);
  const { selection } = useFeatures();
  let width = $state(0);
  let height = $state(0);

  const objects = $derived(recording.objectsAt(position));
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
  const selected = $derived(selection.current?.type === 'object' ? selection.current : undefined);
</script>

<div class="state vstack">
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
  {#if withExternal}<ReplayExternal {run} />{/if}
</div>

<style>
  .state {
    min-height: 0;
  }

  .graph {
    --step: color-mix(in srgb, #9a5cf5 68%, var(--ink));
  }
</style>
