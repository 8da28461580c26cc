<!-- A button with a small menu below it. Arrow keys move, Escape, Tab and a click outside close. -->
<script module lang="ts">
  export interface MenuItem {
    label: string;
    note?: string;
    shortcut?: string;
    checked?: boolean;
    /** `checked` is an independent switch, not one choice of several. */
    toggle?: boolean;
    /** Starts a new group. */
    separated?: boolean;
    disabled?: boolean;
    /** The label is a name, which translators must leave alone. */
    verbatim?: boolean;
    action: () => void;
  }
</script>

<script lang="ts">
  import type { Snippet } from 'svelte';

  interface Props {
    label: string;
    /** The current value, appended to the accessible name. */
    value?: string;
    items: MenuItem[];
    children: Snippet;
    class?: string;
    align?: 'left' | 'right';
  }
  let { label, value = '', items, children, class: className = 'icon-btn', align = 'right' }: Props = $props();
  const contextMenuWidth = 220;
  const windowMargin = 16;
  /** A share of the window's height. */
  const openUpwardsBelow = 0.6;
  let open = $state(false);
  /** Whether the menu opens upwards. */
  let up = $state(false);
  /** Pixels between the button and the edge of the window. */
  let room = $state(0);
  let root: HTMLElement;
  /** Where a context menu was requested, and the element that had the focus. */
  let context = $state.raw<{ x: number; y: number; opener: HTMLElement }>();

  function buttons(): HTMLElement[] {
    return [...root.querySelectorAll<HTMLElement>('[role^="menuitem"]:not(:disabled)')];
  }

  /** Opens it as a context menu. */
  export function openAt(event: MouseEvent): void {
    event.preventDefault();
    context = {
      x: Math.min(event.clientX, innerWidth - contextMenuWidth),
      y: event.clientY,
      opener: document.activeElement as HTMLElement,
    };
    open = false;
    void toggle();
  }

  async function toggle() {
    open = !open;
    const { top, bottom } = context ? { top: context.y, bottom: context.y } : root.getBoundingClientRect();
    up = bottom > innerHeight * openUpwardsBelow;
    room = (up ? top : innerHeight - bottom) - windowMargin;
    if (open) {
      await Promise.resolve();
      requestAnimationFrame(() => buttons()[0]?.focus());
    }
  }

  function close(refocus: boolean) {
    open = false;
    if (refocus) (context?.opener ?? root.querySelector<HTMLElement>('button'))?.focus();
    context = undefined;
  }

  /** An open menu would cover the control that has the focus. */
  function onFocusOut({ relatedTarget }: FocusEvent) {
    if (open && relatedTarget && !root.contains(relatedTarget as Node)) close(false);
  }

  function keepInWindow(list: HTMLElement) {
    const { left, right } = list.getBoundingClientRect();
    const shift = Math.max(-left, Math.min(0, innerWidth - right));
    list.style.transform = `translateX(${shift / (list.currentCSSZoom ?? 1)}px)`;
  }

  /** Labels can repeat. The note is no part of the key, because it may change while the item has the focus. */
  function keyOf({ label }: MenuItem, index: number): string {
    const earlier = items.slice(0, index).filter((each) => each.label === label);
    return `${earlier.length} ${label}`;
  }

  function roleOf(item: MenuItem) {
    if (item.checked === undefined) return 'menuitem';
    return item.toggle ? 'menuitemcheckbox' : 'menuitemradio';
  }

  function onKey(event: KeyboardEvent) {
    if (!open) return;
    if (event.key === 'Escape') {
      event.stopPropagation();
      close(true);
      return;
    }
    const all = buttons();
    const at = all.indexOf(document.activeElement as HTMLElement);
    const to = { ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: all.length - 1 }[event.key];
    if (to === undefined) return;
    event.preventDefault();
    all[(to + all.length) % all.length]?.focus();
  }
</script>

<svelte:window onpointerdown={(event) => open && !root.contains(event.target as Node) && close(false)} />

<!-- svelte-ignore a11y_no_static_element_interactions -->
<!-- biome-ignore lint/a11y/noStaticElementInteractions: only handles events that bubble from its buttons -->
<div class="menu" bind:this={root} onkeydown={onKey} onfocusout={onFocusOut}>
  <button
    type="button"
    class={className}
    aria-haspopup="menu"
    aria-expanded={open}
    aria-label={value ? `${label}: ${value}` : label}
    title={label}
    onclick={() => (open ? close(false) : toggle())}
  >
    {@render children()}
  </button>
  {#if open}
    <div
      class={['list', align, { up, context }]}
      style:--x="{context?.x ?? 0}px"
      style:--y="{context?.y ?? 0}px"
      style:--room="{room}px"
      role="menu"
      aria-label={label}
      {@attach keepInWindow}
    >
      {#each items as item, index (keyOf(item, index))}
        {#if item.separated}<hr />{/if}
        <!-- biome-ignore lint/a11y/useAriaPropsSupportedByRole: it is set only for the roles that support it -->
        <button
          type="button"
          role={roleOf(item)}
          aria-checked={item.checked}
          disabled={item.disabled}
          class={{ checked: item.checked }}
          onclick={() => {
            close(true);
            item.action();
          }}
        >
          {#if item.shortcut}<small class="shortcut" translate="no" aria-hidden="true">{item.shortcut}</small>{/if}
          <span translate={item.verbatim ? 'no' : undefined}>{item.label}</span>
          {#if item.note}<small>{item.note}</small>{/if}
        </button>
      {/each}
    </div>
  {/if}
</div>

<style>
  .menu {
    position: relative;
    display: inline-flex;
  }

  .list {
    position: absolute;
    top: calc(100% + 6px);
    width: max-content;
    min-width: 176px;
    max-width: calc(100vw / var(--size));
    max-height: min(calc(var(--room) / var(--size)), 640px);
    overflow: auto;
    padding: 5px;
    background: var(--surface);
    color: var(--ink);
    border: 1px solid var(--line);
    border-radius: var(--r-m);
    box-shadow: var(--shadow-2);
    z-index: 40;
  }

  hr {
    margin: 4px 0;
    border: 0;
    border-top: 1px solid var(--line);
  }

  .up {
    top: auto;
    bottom: calc(100% + 6px);
  }

  .right {
    right: 0;
  }

  .left {
    left: 0;
  }

  .context {
    position: fixed;
    inset: calc(var(--y) / var(--size)) auto auto calc(var(--x) / var(--size));
  }

  .context.up {
    translate: 0 -100%;
  }

  .list button {
    display: block;
    width: 100%;
    padding: 6px 10px;
    text-align: left;
    border-radius: var(--r-s);
    white-space: normal;
  }

  .list button:disabled {
    color: var(--ink-3);
    cursor: default;
  }

  .list button:hover:not(:disabled),
  .list button:focus-visible {
    background: var(--accent-soft);
  }

  .list button:focus-visible {
    outline-color: var(--accent);
    outline-offset: -2px;
  }

  .checked span::after {
    content: '✓';
    float: right;
    margin-left: 16px;
    color: var(--accent);
  }

  small {
    display: block;
    color: var(--ink-3);
    font-size: var(--t-xs);
    white-space: normal;
    max-width: 280px;
  }

  .shortcut {
    float: right;
    margin: 2px 0 0 16px;
  }

  .list:has(.shortcut) {
    width: 220px;
  }

  @media (max-width: 820px) and (min-height: 481px) {
    .list button {
      padding: 11px 12px;
    }
  }
</style>
