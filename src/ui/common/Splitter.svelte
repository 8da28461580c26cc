<!-- A pane divider, moved by dragging, arrow keys or the buttons that a click shows. The parent applies the offset. -->
<script lang="ts">
  interface Props {
    /** 'x': between left and right. */
    axis: 'x' | 'y';
    label: string;
    /** 0..100, for assistive technology. */
    value: number;
    onmove: (pixels: number) => void;
    /** Restores the automatic size, on a double click or Enter. */
    onreset?: () => void;
    ondone?: () => void;
  }
  let { axis, label, value, onmove, onreset, ondone }: Props = $props();
  let dragging = $state(false);
  /** Where it was clicked without being dragged. */
  let clicked = $state.raw<{ x: number; y: number }>();
  let first = 0;
  let last = 0;
  const stepPx = { small: 16, large: 64 };
  /** How far an unsteady pointer may move during a click. */
  const clickTolerancePx = 4;

  const at = (event: PointerEvent) => (axis === 'x' ? event.clientX : event.clientY);

  function down(event: PointerEvent & { currentTarget: HTMLElement }) {
    event.currentTarget.setPointerCapture(event.pointerId);
    dragging = true;
    first = at(event);
    last = first;
  }

  function move(event: PointerEvent) {
    if (!dragging) return;
    const position = at(event);
    if (position !== last) onmove(position - last);
    last = position;
  }

  function up() {
    dragging = false;
    ondone?.();
  }

  function click({ clientX, clientY }: MouseEvent) {
    if (Math.abs(last - first) <= clickTolerancePx) clicked = { x: clientX, y: clientY };
  }

  function step(pixels: number) {
    onmove(pixels);
    ondone?.();
  }

  function reset() {
    clicked = undefined;
    onreset?.();
    ondone?.();
  }

  function key(event: KeyboardEvent) {
    if (event.key === 'Enter') reset();
    const back = axis === 'x' ? 'ArrowLeft' : 'ArrowUp';
    const forward = axis === 'x' ? 'ArrowRight' : 'ArrowDown';
    if (event.key !== back && event.key !== forward) return;
    event.preventDefault();
    const pixels = event.shiftKey ? stepPx.large : stepPx.small;
    step(event.key === back ? -pixels : pixels);
  }
</script>

<!-- svelte-ignore a11y_no_noninteractive_tabindex, a11y_no_noninteractive_element_interactions -->
<!-- biome-ignore lint/a11y/useSemanticElements: a separator that can be moved is no hr -->
<div
  class={['splitter', axis, { dragging }]}
  role="separator"
  aria-orientation={axis === 'x' ? 'vertical' : 'horizontal'}
  aria-label={label}
  aria-valuenow={Math.round(value)}
  aria-valuemin={0}
  aria-valuemax={100}
  tabindex="0"
  onpointerdown={down}
  onpointermove={move}
  onpointerup={up}
  onpointercancel={up}
  onkeydown={key}
  onclick={click}
  ondblclick={reset}
  title={onreset && 'Drag or click to resize. Double-click for the automatic size.'}
></div>
{#if clicked}
  {#await import('./SplitterButtons.svelte') then { default: SplitterButtons }}
    {#if clicked}
      <SplitterButtons
        {axis}
        {label}
        at={clicked}
        onstep={(direction) => step(direction * stepPx.large)}
        onclose={() => (clicked = undefined)}
      />
    {/if}
  {/await}
{/if}

<style>
  .splitter {
    position: relative;
    flex: none;
    touch-action: none;
    background: var(--line);
    z-index: 2;
    transition: background 0.15s;
  }

  .splitter::after {
    content: '';
    position: absolute;
    inset: -4px;
  }

  .x {
    width: 1px;
    cursor: col-resize;
  }

  .y {
    height: 1px;
    cursor: row-resize;
  }

  .y::before {
    content: '';
    position: absolute;
    inset: -2px calc(50% - 18px);
    border-radius: 3px;
    background: var(--ink-3);
  }

  .splitter:hover,
  .dragging,
  .splitter:focus-visible {
    background: var(--accent);
    box-shadow: 0 0 0 1px var(--accent);
    outline: none;
  }
</style>
