<!-- One pane of the page, with its maximise button. A hidden pane stays mounted, so it keeps its state. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import TabScope from '../common/TabScope.svelte';
  import { useFeatures } from '../state/features.ts';
  import type { PaneId } from '../state/layout.svelte.ts';

  interface Props {
    id: PaneId;
    label: string;
    /** Its CSS grid-area. */
    area: string;
    visible: boolean;
    children: Snippet;
  }
  let { id, label, area, visible, children }: Props = $props();
  const { connection, layout } = useFeatures();
  const maximised = $derived(layout.maximised === id);
  const hasButton = $derived(!layout.narrow && layout.parts.filter((part) => part !== 'bar').length > 1);
  const name = $derived.by(() => {
    if (id === 'panel') return layout.tab;
    return id === 'picture' ? 'cluster view' : id;
  });
  const action = $derived(maximised ? 'Restore the layout' : `Maximise the ${name}`);

  /** Resizing the terminal would move or clear the text that the user is selecting, so there only typing counts. */
  function use(event: MouseEvent | KeyboardEvent) {
    const isTyping =
      'key' in event && (event.key.length === 1 || event.key === 'Enter') && !event.ctrlKey && !event.metaKey;
    const isClickOutsideTerminal = event.type === 'click' && !(event.target as Element).closest('.xterm');
    if (isTyping || isClickOutsideTerminal) layout.use(id);
  }
</script>

<!-- svelte-ignore a11y_no_static_element_interactions (the handlers only observe the events of its controls) -->
<svelte:element
  this={id === 'inspector' ? 'aside' : 'section'}
  class={[
    'pane',
    { 'has-button': hasButton, past: connection.past !== undefined && (id === 'picture' || id === 'inspector') },
  ]}
  data-pane={id}
  inert={!visible}
  style:grid-area={area}
  aria-label={label}
  onclickcapture={use}
  onkeydowncapture={use}
>
  {#if hasButton}
    <button
      type="button"
      class={['icon-btn maximise sized', { 'on-terminal': name === 'terminal', maximised, always: layout.allControls }]}
      aria-label={action}
      title={action}
      onclick={() => (layout.maximised = maximised ? undefined : id)}
    >
      <svg width="14" height="14" viewBox="0 0 16 16" aria-hidden="true">
        <path
          d={maximised
            ? 'M13.5 6.5h-4v-4M9.5 6.5L14 2M2.5 9.5h4v4M6.5 9.5L2 14'
            : 'M9.5 2.5h4v4M13.5 2.5l-4 4M6.5 13.5h-4v-4M2.5 13.5l4-4'}
        />
      </svg>
    </button>
  {/if}
  <TabScope>{@render children()}</TabScope>
</svelte:element>

<style>
  .pane {
    position: relative;
    display: flex;
    flex-direction: column;
    min-width: 0;
    min-height: 0;
    background: var(--surface);
  }

  .pane[data-pane='picture'] {
    background: var(--bg);
  }

  .pane[inert] {
    display: none;
  }

  /* A modal dialog blocks the page, so it must stay visible when a resize or rotation hides its pane. */
  .pane[inert]:has(:global(dialog[open])) {
    display: flex;
    overflow: hidden;
    visibility: hidden;
  }

  .pane[inert] :global(dialog[open]) {
    visibility: visible;
  }

  /* Monaco needs a size to scroll to a linked line. */
  @media (min-width: 821px) {
    .pane[inert][data-pane='editor'] {
      display: flex;
      overflow: hidden;
      visibility: hidden;
      opacity: 0;
    }
  }

  /* Each pane's toolbar leaves room for the button. */
  .pane.has-button > :global(div > :is(.files, .tools)),
  .pane.has-button > :global(div > :not(dialog) > header) {
    padding-right: 36px;
  }

  .maximise {
    position: absolute;
    top: 6px;
    right: 6px;
    z-index: 3;
  }

  @media (hover: hover) {
    .pane:not(:hover, :focus-within) > .maximise:not(.maximised, .always) {
      opacity: 0;
    }
  }

  .on-terminal:not(:hover, .maximised) {
    color: var(--bar-ink-2);
  }

  .maximised {
    background: var(--accent);
    color: var(--accent-ink);
  }

  path {
    fill: none;
    stroke: currentColor;
    stroke-width: 1.5;
    stroke-linecap: round;
    stroke-linejoin: round;
  }

  .past::after {
    content: '';
    position: absolute;
    inset: 0;
    z-index: 20;
    border: 2px solid var(--accent);
    pointer-events: none;
  }
</style>
