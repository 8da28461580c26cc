<!-- The newest entries of a log. Scrolling up freezes them, so that they can be read while more arrive. -->
<script lang="ts">
  import { tick } from 'svelte';
  import { useFeatures } from '../state/features.ts';
  import type { ObjectKey } from '../state/kube.ts';
  import type { Entry, Source } from './buffer.ts';

  let { entries, subject, empty }: { entries: Entry[]; subject: ObjectKey; empty: string } = $props();
  const showsPods = $derived(subject.kind !== 'Pod');
  const { selection } = useFeatures();
  const pageSize = 80;
  const earlierPageSize = 4 * pageSize;
  const endTolerancePx = 8;
  /** A long name keeps this many characters of its start and its end. */
  const shortName = { maxLength: 14, start: 8, end: 5 };
  let box: HTMLElement;
  let frozen = $state.raw<Entry[] | undefined>();
  let count = $state(pageSize);
  let lastTop = 0;
  let lastSize = '';
  const sizeOf = () => `${box.clientWidth} ${box.clientHeight}`;
  const all = $derived(frozen ?? entries);
  const shown = $derived(all.slice(-count));

  function scrollToEnd() {
    lastSize = sizeOf();
    if (frozen) return;
    box.scrollTop = box.scrollHeight;
    lastTop = box.scrollTop;
  }

  $effect(() => {
    void shown;
    scrollToEnd();
  });

  $effect(() => {
    const observer = new ResizeObserver(scrollToEnd);
    observer.observe(box);
    return () => observer.disconnect();
  });

  function resume() {
    frozen = undefined;
    count = pageSize;
  }

  function onscroll() {
    // Resizing scrolls too, before the observer is called.
    if (sizeOf() !== lastSize) return scrollToEnd();
    const isAtEnd = box.scrollHeight - box.scrollTop - box.clientHeight < endTolerancePx;
    if (!isAtEnd && box.scrollTop < lastTop) frozen ??= entries;
    else if (isAtEnd && box.scrollTop > lastTop) resume();
    lastTop = box.scrollTop;
  }

  async function showEarlier() {
    const fromEnd = box.scrollHeight - box.scrollTop;
    frozen ??= entries;
    count += earlierPageSize;
    await tick();
    box.scrollTop = box.scrollHeight - fromEnd;
    lastTop = box.scrollTop;
  }

  function labelOf({ object: { kind, name }, container }: Source): string {
    if (!showsPods) return container ?? 'pod';
    const start = name.startsWith(`${subject.name}-`) ? '' : name.slice(0, shortName.start);
    const short = name.length > shortName.maxLength ? `${start}…${name.slice(-shortName.end)}` : name;
    if (kind !== 'Pod') return `${kind.split('.')[0]} ${short}`;
    return container ? `${short}/${container}` : short;
  }

  function titleOf({ object, container, node }: Source): string {
    let title = `${object.kind} ${object.name}`;
    if (container) title += `, container ${container}`;
    if (node) title += `, on node ${node}`;
    return title;
  }

  /** Hashes the source's name, so that it keeps its colour. */
  function hueOf({ object, container = '' }: Source): number {
    const name = showsPods ? object.name : container;
    let hue = 0;
    for (const letter of name) hue = (hue * 31 + letter.charCodeAt(0) * 47) % 359;
    return hue;
  }
</script>

<div class="lines">
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <div
    class="box mono scroll"
    bind:this={box}
    {onscroll}
    tabindex="0"
    role="log"
    aria-live="off"
    aria-label="Log lines and Events"
  >
    {#if all.length > count}
      <button type="button" class="earlier" onclick={showEarlier}>
        Show earlier lines ({all.length - count})
      </button>
    {/if}
    {#each shown as { id, source, time, type, text } (id)}
      {const timestamp = $derived(new Date(time).toISOString())}
      {const { kind, namespace, name } = $derived(source.object)}
      <p class={type} translate="no">
        <time title={timestamp}>{timestamp.slice(11, 19)}</time>
        <button
          type="button"
          tabindex="-1"
          style:--hue={hueOf(source)}
          title={titleOf(source)}
          onclick={() => selection.selectObject(kind, namespace, name)}
        >
          {labelOf(source)}
        </button>
        {#if type === 'Normal' || type === 'Warning'}<b>{type === 'Normal' ? 'Event' : type}</b>{' '}{/if}<span>
          {text}
        </span>
      </p>
    {:else}
      <p class="note">{empty}</p>
    {/each}
  </div>
  {#if frozen}<button type="button" class="btn latest" onclick={resume}>Jump to latest</button>{/if}
</div>

<style>
  .lines {
    position: relative;
    flex: 1;
    min-height: var(--min-log-height, 86px);
  }

  .box {
    position: absolute;
    inset: 0;
    contain: strict;
    padding: 6px 10px;
    border-radius: var(--r-m);
    background: var(--term-bg);
    color: #d5e2ec;
    color-scheme: dark;
    font-size: 11.5px;
    line-height: 1.3;
    overflow-anchor: none;
  }

  p {
    padding-left: 2ch;
    text-indent: -2ch;
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }

  p button {
    color: hsl(var(--hue) 70% 76%);
    user-select: text;
  }

  p button:hover,
  .earlier {
    text-decoration: underline;
  }

  time,
  .note,
  .Normal {
    color: #93a7b9;
  }

  .note span {
    font-style: italic;
  }

  .Warning {
    color: #e6b450;
  }

  .latest {
    position: absolute;
    right: 16px;
    bottom: 8px;
  }

  @media (forced-colors: active) {
    .box {
      border: 1px solid;
    }
  }
</style>
