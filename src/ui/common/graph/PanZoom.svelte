<!--
  Fits content of a known size into the available space. It pans by dragging or scrolling, and zooms with buttons or
  Ctrl+wheel.
-->
<script lang="ts">
  import { flushSync, type Snippet } from 'svelte';

  interface Props {
    width: number;
    height: number;
    /** Shows the content at this scale from the top left, instead of fitting it, so that it stays still as it grows. */
    fixedScale?: number;
    children: Snippet;
  }
  let { width, height, fixedScale, children }: Props = $props();
  const fitLimits = { min: 0.6, max: 1.6 };
  const zoomLimits = { min: 0.2, max: 3 };
  const maxWheelPercent = 15;
  let viewport: HTMLElement;
  let availableWidth = $state(0);
  let availableHeight = $state(0);
  let userScale = $state<number | undefined>();
  let drag: { x: number; y: number } | undefined;

  const clamp = (value: number, low: number, high: number) => Math.min(high, Math.max(low, value));
  const fittingScale = $derived(Math.min((availableWidth - 2) / width, (availableHeight - 2) / height));
  // Content that would be illegible scrolls instead.
  const scale = $derived(userScale ?? fixedScale ?? clamp(fittingScale, fitLimits.min, fitLimits.max));
  const hasControls = $derived(
    !fixedScale || userScale !== undefined || width * scale > availableWidth || height * scale > availableHeight * 1.5,
  );

  /** Keeps the centre in place. */
  function zoom(factor: number) {
    const x = (viewport.scrollLeft + viewport.clientWidth / 2) / viewport.scrollWidth;
    const y = (viewport.scrollTop + viewport.clientHeight / 2) / viewport.scrollHeight;
    userScale = clamp(scale * factor, zoomLimits.min, zoomLimits.max);
    flushSync();
    viewport.scrollTo(
      x * viewport.scrollWidth - viewport.clientWidth / 2,
      y * viewport.scrollHeight - viewport.clientHeight / 2,
    );
  }

  function onwheel(event: WheelEvent) {
    if (!event.ctrlKey) return;
    event.preventDefault();
    zoom(1 - clamp(event.deltaY, -maxWheelPercent, maxWheelPercent) / 100);
  }

  function onpointerdown({ pointerType, pointerId, button, target, x, y }: PointerEvent) {
    if (pointerType !== 'mouse' || button !== 0 || (target as Element).closest('button')) return;
    drag = { x: viewport.scrollLeft + x, y: viewport.scrollTop + y };
    viewport.setPointerCapture(pointerId);
  }

  function onpointermove({ x, y }: PointerEvent) {
    if (drag) viewport.scrollTo(drag.x - x, drag.y - y);
  }
</script>

<div
  class={['frame fill-height', { fixed: fixedScale }]}
  bind:clientWidth={availableWidth}
  bind:clientHeight={availableHeight}
>
  <div
    class="viewport scroll"
    role="presentation"
    bind:this={viewport}
    {onwheel}
    {onpointerdown}
    {onpointermove}
    onlostpointercapture={() => (drag = undefined)}
  >
    <div class="extent" style:width="{width * scale}px" style:height="{height * scale}px">
      <div class="content" style:width="{width}px" style:height="{height}px" style:scale>{@render children()}</div>
    </div>
  </div>
  <fieldset class={{ unneeded: !hasControls }} aria-label="Zoom the graph">
    <button type="button" class="icon-btn" aria-label="Zoom out" onclick={() => zoom(0.8)}>−</button>
    <button type="button" class="icon-btn" onclick={() => (userScale = undefined)}>{fixedScale ? '1:1' : 'Fit'}</button>
    <button type="button" class="icon-btn" aria-label="Zoom in" onclick={() => zoom(1.25)}>+</button>
  </fieldset>
</div>

<style>
  .frame {
    position: relative;
  }

  .viewport {
    position: absolute;
    inset: 0;
    display: flex;
    cursor: grab;
    user-select: none;
  }

  .extent {
    flex: none;
    margin: auto;
    overflow: clip;
  }

  .content {
    position: relative;
    transform-origin: 0 0;
  }

  fieldset {
    position: absolute;
    left: 12px;
    top: 8px;
    display: flex;
    margin: 0;
    padding: 0;
    border: 1px solid var(--line);
    border-radius: var(--r-s);
    background: var(--surface);
    font-size: var(--t-s);
  }

  .unneeded {
    display: none;
  }

  .fixed .extent {
    margin: 0;
  }

  .fixed fieldset {
    inset: auto 14px 12px auto;
  }
</style>
