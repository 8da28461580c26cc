<!-- Draws a large number of pods as one clickable cell each, with its status as a shape and a colour. -->
<script lang="ts">
  import { MediaQuery } from 'svelte/reactivity';
  import type { Pod } from '../../../kubernetes/api/generated/types.ts';
  import { counted } from '../../common/counted.ts';
  import { useFeatures } from '../../state/features.ts';
  import type { PodTone } from '../../state/kube.ts';
  import { cellShapes } from './heat-cell.ts';
  import type { PodBlock } from './model.ts';
  import { toneCounts } from './text-view.ts';

  interface Props {
    blocks: readonly PodBlock[];
    focus: ReadonlySet<string> | undefined;
    selected: string;
    onpick: (pod: Pod) => void;
  }
  let { blocks, focus, selected, onpick }: Props = $props();
  const { layout } = useFeatures();
  let canvas: HTMLCanvasElement | undefined = $state();
  let width = $state(0);
  /** Target height, exceeded when cells would become too small to click. */
  const height = 200;
  /** In pixels. */
  const cellSize = { min: 4, max: 12 };
  const dimmedAlpha = 0.15;
  const forcedColours = new MediaQuery('forced-colors: active');
  const tones = Object.keys(cellShapes) as PodTone[];

  const tokenOf = (tone: PodTone) => (tone === 'leaving' ? 'ended' : tone);

  const size = $derived.by(() => {
    const areaPerPod = (width * height) / Math.max(1, blocks.length);
    const side = Math.floor(Math.sqrt(areaPerPod));
    return Math.max(cellSize.min, Math.min(cellSize.max, side));
  });
  const columns = $derived(Math.max(1, Math.floor(width / size)));
  const rows = $derived(Math.ceil(blocks.length / columns));

  $effect(() => {
    const context = canvas?.getContext('2d');
    if (!canvas || !context || width === 0) return;
    const scale = devicePixelRatio;
    canvas.width = width * scale;
    canvas.height = rows * size * scale;
    void layout.dark; // Redraws when the theme changes.
    const style = getComputedStyle(canvas);
    const colourOf = (token: string) => (forcedColours.current ? style.color : style.getPropertyValue(`--${token}`));
    const cells = new Map(
      tones.map((tone) => [tone, { shape: new Path2D(cellShapes[tone]), colour: colourOf(tokenOf(tone)) }]),
    );
    const side = (size - 1) * scale;
    const cornerOf = (index: number) =>
      [(index % columns) * size * scale, Math.floor(index / columns) * size * scale] as const;
    for (const [index, { key, view }] of blocks.entries()) {
      const { shape, colour } = cells.get(view.tone)!;
      context.setTransform(side, 0, 0, side, ...cornerOf(index));
      context.globalAlpha = focus && !focus.has(key) ? dimmedAlpha : 1;
      context.fillStyle = colour;
      context.fill(shape, 'evenodd');
    }

    const selectedIndex = blocks.findIndex(({ key }) => key === selected);
    if (selectedIndex < 0) return;
    context.resetTransform();
    context.globalAlpha = 1;
    context.strokeStyle = colourOf('ink');
    context.lineWidth = 3 * scale;
    context.strokeRect(...cornerOf(selectedIndex), side, side);
  });

  function blockAt(event: MouseEvent): PodBlock | undefined {
    const column = Math.floor(event.offsetX / size);
    const row = Math.floor(event.offsetY / size);
    return column < columns ? blocks[row * columns + column] : undefined;
  }
</script>

<div class="fill-width" bind:clientWidth={width}>
  <!-- svelte-ignore a11y_click_events_have_key_events -->
  <!-- svelte-ignore a11y_no_noninteractive_element_interactions -->
  <canvas
    bind:this={canvas}
    style:height="{rows * size}px"
    onclick={(event) => {
      const block = blockAt(event);
      if (block) onpick(block.pod);
    }}
    onpointermove={(event) => {
      const block = blockAt(event);
      if (canvas) canvas.title = block ? `${block.pod.metadata.name}\n${block.view.word}` : '';
    }}
  >
    {counted(blocks.length, 'pod')}
  </canvas>
  <ul class="wrap-row text-caption">
    {#each tones as tone (tone)}
      {const count = $derived(toneCounts(blocks.filter(({ view }) => view.tone === tone)))}
      {#if count}
        <li class="hstack">
          <svg viewBox="0 0 1 1" style:fill="var(--{tokenOf(tone)})" aria-hidden="true">
            <path d={cellShapes[tone]} fill-rule="evenodd" />
          </svg>{count}
        </li>
      {/if}
    {/each}
  </ul>
</div>

<style>
  div {
    align-self: stretch;
    min-height: 120px;
  }

  canvas {
    display: block;
    width: 100%;
  }

  ul {
    gap: 0 10px;
  }

  svg {
    width: 9px;
    margin-right: 4px;
  }
</style>
