<!-- The pods of one node, as named blocks, squares grouped by owner, or a heat map, depending on their number. -->
<script lang="ts">
  import { flip } from 'svelte/animate';
  import { pullsOf } from '../../../explain/fields/image-pulls.ts';
  import { glyphs } from '../../common/tone-glyphs.ts';
  import { useFeatures } from '../../state/features.ts';
  import type { PodAnimation } from './animation.ts';
  import type { Geometry } from './geometry.svelte.ts';
  import PodBlock from './PodBlock.svelte';
  import type { Detail, Place } from './pod-groups.ts';

  interface Props {
    place: Place;
    detail: Detail;
    /** Maximum number of pods shown with their names. */
    most?: number;
    /** Whether groups show their namespace. */
    namespaces: boolean;
    geometry: Geometry;
    animation: PodAnimation;
    /** Keys of the highlighted pods. The others are dimmed. */
    focus: ReadonlySet<string> | undefined;
    unreachable?: boolean;
  }
  let { place, detail, most = 24, namespaces, geometry, animation, focus, unreachable = false }: Props = $props();
  const { lists, selection } = useFeatures();
  const { send, receive } = $derived(animation);
  const selected = $derived(
    selection.current?.type === 'object' && selection.current.kind === 'Pod'
      ? `${selection.current.namespace}/${selection.current.name}`
      : '',
  );
  const pulls = $derived(pullsOf(lists.events.items.values()));
  const shownDetail = $derived(detail === 'blocks' && place.blocks.length > most ? 'squares' : detail);
</script>

{#if shownDetail === 'blocks'}
  {#each place.blocks as block, i (block.uid)}
    {const namespace = $derived(block.pod.metadata.namespace ?? '')}
    <div
      class="slot vstack"
      animate:flip={{ duration: animation.duration }}
      in:receive={{ key: block.uid }}
      out:send={{ key: block.uid }}
      onintroend={() => geometry.settle()}
      onoutroend={() => geometry.settle()}
    >
      {#if namespaces && place.blocks[i - 1]?.pod.metadata.namespace !== namespace}
        <span class="namespace" translate="no">
          {namespace}
        </span>
      {/if}
      <PodBlock
        {block}
        {geometry}
        {unreachable}
        pull={block.view.tone === 'working' ? pulls.get(block.uid) : undefined}
        lit={focus?.has(block.key) ?? false}
        dim={focus !== undefined && !focus.has(block.key)}
      />
    </div>
  {/each}
{:else if shownDetail === 'heat'}
  {#await import('./HeatMap.svelte') then { default: HeatMap }}
    <HeatMap
      blocks={place.blocks}
      {focus}
      {selected}
      onpick={(pod) => selection.selectObject('Pod', pod.metadata.namespace, pod.metadata.name)}
    />
  {/await}
{:else}
  {#each place.groups as group (group.key)}
    <div class="group">
      <p class="truncate text-caption">
        <strong translate="no">{namespaces ? `${group.namespace}/` : ''}{group.owner}</strong>
        {group.ready}/{group.blocks.length}
      </p>
      <div class={['squares', { unreachable }]} translate="no">
        {#each group.blocks as block (block.uid)}
          {const { name, namespace } = $derived(block.pod.metadata)}
          <button
            type="button"
            class={['square', block.view.tone, { dim: focus !== undefined && !focus.has(block.key) }]}
            aria-current={selected === block.key}
            aria-label="Pod {name} {block.view.word}"
            title={`${name}\n${block.view.word}`}
            onclick={() => selection.selectObject('Pod', namespace, name)}
          >
            {glyphs[block.view.tone]}
          </button>
        {/each}
      </div>
    </div>
  {/each}
{/if}

<style>
  .slot {
    justify-content: flex-end;
    max-width: 100%;
  }

  .namespace {
    font-size: var(--t-xs);
    color: var(--ink-3);
    white-space: nowrap;
  }

  .group {
    min-width: 0;
    max-width: 100%;
  }

  p {
    font-variant-numeric: tabular-nums;
  }

  .squares {
    display: flex;
    flex-wrap: wrap;
    gap: 3px;
    contain: content;
  }

  .square {
    --tone: var(--ended);
    width: 14px;
    height: 14px;
    border-radius: 2px;
    background: var(--tone);
    color: var(--surface);
    font-size: var(--t-xs);
    font-weight: 700;
    line-height: 14px;
  }

  .square:hover {
    outline: 2px solid var(--ink-3);
  }

  .ready {
    --tone: var(--ready);
  }

  .working {
    --tone: var(--working);
  }

  .waiting {
    --tone: var(--waiting);
  }

  .failed {
    --tone: var(--failed);
  }

  .leaving {
    opacity: 0.5;
  }

  .unreachable {
    filter: grayscale(0.8);
  }

  .dim {
    opacity: 0.2;
  }

  [aria-current='true'] {
    outline: 2px solid var(--accent);
    outline-offset: 1px;
  }

  @media (forced-colors: active) {
    /* Among filled squares, the others stand out. */
    .square:not(.ready) {
      background: Canvas;
      color: CanvasText;
      box-shadow: inset 0 0 0 1px;
    }
  }
</style>
