<!-- Draws a large number of pods as one clickable, status-coloured cell each. -->
<script lang="ts">
  import type { Pod } from '../../../api/generated/types.ts';
  import { counted } from '../../common/counted.ts';
  import { useFeatures } from '../../state/features.ts';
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
    context.scale(scale, scale);
    void layout.dark; // Redraws when the theme changes.
    const style = getComputedStyle(canvas);
    const colours = new Map<string, string>();
    for (const [i, { key, view }] of blocks.entries()) {
      let colour = colours.get(view.tone);
      if (colour === undefined) {
        const tone = view.tone === 'leaving' ? 'ended' : view.tone;
        colour = style.getPropertyValue(`--${tone}`);
        colours.set(view.tone, colour);
      }
      context.globalAlpha = focus && !focus.has(key) ? dimmedAlpha : 1;
      context.fillStyle = key === selected ? style.getPropertyValue('--ink') : colour;
      context.fillRect((i % columns) * size, Math.floor(i / columns) * size, size - 1, size - 1);
    }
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
    {counted(blocks.length, 'pod')}: {toneCounts(blocks)}
  </canvas>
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
</style>
