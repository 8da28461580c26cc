<!-- A term that shows its definition on hover, focus or click. -->
<script lang="ts">
  import Prose from '../common/Prose.svelte';
  import { explanationOf } from './terms.ts';

  let { word }: { word: string } = $props();
  const id = $props.id();
  let button: HTMLButtonElement;
  let open = $state(false);

  const gapPx = 6;
  const windowMarginPx = 8;

  /** Below the word, or above it where there is no room; inside the window. */
  function place(element: HTMLElement) {
    element.showPopover();
    const at = button.getBoundingClientRect();
    const own = element.getBoundingClientRect();
    const zoom = element.currentCSSZoom ?? 1;
    const fitsBelow = at.bottom + gapPx + own.height < innerHeight;
    const left = Math.max(windowMarginPx, Math.min(at.left, innerWidth - own.width - windowMarginPx));
    const top = fitsBelow ? at.bottom + gapPx : at.top - own.height - gapPx;
    element.style.left = `${left / zoom}px`;
    element.style.top = `${top / zoom}px`;
  }

  function onHover(event: PointerEvent) {
    if (event.pointerType === 'mouse') open = event.type === 'pointerenter';
  }

  function key(event: KeyboardEvent) {
    if (event.key !== 'Escape' || !open) return;
    event.stopPropagation();
    open = false;
  }
</script>

<button
  type="button"
  bind:this={button}
  aria-describedby={open ? id : undefined}
  onpointerenter={onHover}
  onpointerleave={onHover}
  onfocus={() => (open = true)}
  onblur={() => (open = false)}
  onclick={() => (open = true)}
  onkeydown={key}
>
  {word}
</button>{#if open}
  <span class="outlined" {id} role="tooltip" popover="manual" {@attach place}>
    <Prose text={explanationOf(word) ?? ''} />
  </span>
{/if}

<style>
  button {
    display: inline;
    font: inherit;
    color: inherit;
    text-align: inherit;
    white-space: inherit;
    text-decoration: underline dotted color-mix(in srgb, currentColor 55%, transparent);
    text-underline-offset: 3px;
    cursor: help;
  }

  span {
    position: fixed;
    inset: auto;
    width: max-content;
    max-width: 300px;
    margin: 0;
    padding: 8px 11px;
    color: var(--ink);
    box-shadow: var(--shadow-2);
    font-size: var(--t-s);
    font-weight: 400;
    line-height: 1.45;
    text-align: left;
    white-space: normal;
  }
</style>
