<!-- The bottom panel: terminals, timeline and preview. In a lesson, PaneNav replaces its tabs. -->
<script lang="ts">
  import Icon, { type IconName } from '../common/Icon.svelte';
  import TabScope from '../common/TabScope.svelte';
  import { examMode, historyIsOff } from '../state/exam-mode.svelte.ts';
  import { useFeatures } from '../state/features.ts';
  import type { BottomPanelTab } from '../state/layout.svelte.ts';

  const { layout, stepping } = useFeatures();
  const all: { id: BottomPanelTab; label: string; icon: IconName }[] = [
    { id: 'terminal', label: 'Terminal', icon: 'terminal' },
    { id: 'timeline', label: 'Timeline', icon: 'timeline' },
    { id: 'preview', label: 'Preview', icon: 'globe' },
  ];
  const tabs = all.filter(({ id }) => layout.shows(id));
  // In a narrow window the timeline is a pane of its own, apart from the other tabs.
  const shown = $derived(
    layout.narrow ? tabs.filter((tab) => (layout.pane === 'timeline') === (tab.id === 'timeline')) : tabs,
  );
  const hasTabs = $derived(shown.length > 1 && !layout.inLesson);
  /** The preview loads when it is first shown, and then keeps its page. */
  let hasPreview = $state(false);
  $effect(() => {
    if (layout.tab === 'preview') hasPreview = true;
  });

  function onTabKey(event: KeyboardEvent) {
    const step = { ArrowRight: 1, ArrowLeft: -1 }[event.key];
    if (!step) return;
    const at = shown.findIndex((tab) => tab.id === layout.tab);
    const next = shown[(at + step + shown.length) % shown.length];
    if (!next) return;
    layout.showBottomPanel(next.id);
    document.getElementById(`bench-tab-${next.id}`)?.focus();
  }
</script>

<TabScope>
  <div class={['panel', { gutter: !hasTabs && !layout.narrow && layout.tab !== 'terminal' }]}>
    {#if hasTabs}
      <div
        class={['tabs sized', { shared: layout.tab === 'terminal' }]}
        role="tablist"
        aria-label="Bottom panel"
        tabindex="-1"
        onkeydown={onTabKey}
      >
        {#each shown as tab (tab.id)}
          <button
            class="text-muted"
            type="button"
            id="bench-tab-{tab.id}"
            role="tab"
            aria-selected={layout.tab === tab.id}
            aria-controls="bench-{tab.id}"
            tabindex={layout.tab === tab.id ? 0 : -1}
            onclick={() => layout.showBottomPanel(tab.id)}
          >
            <Icon name={tab.icon} size={14} />
            {tab.label}
            {#if tab.id === 'timeline' && stepping.conductor.waiting.length > 0}
              <b>
                {stepping.conductor.waiting.length}
              </b>
            {/if}
          </button>
        {/each}
      </div>
    {/if}
    <div id="bench-terminal" role="tabpanel" aria-label="Terminal" class={{ hidden: layout.tab !== 'terminal' }}>
      {#await import('../terminal/Terminals.svelte') then { default: Terminals }}<Terminals />{/await}
    </div>
    <div id="bench-timeline" role="tabpanel" aria-label="Timeline" class={{ hidden: layout.tab !== 'timeline' }}>
      {#if examMode.on}
        <p class="text-muted" style:margin="12px">{historyIsOff}</p>
      {:else if layout.tab === 'timeline'}
        {#await import('../timeline/Timeline.svelte') then { default: Timeline }}<Timeline />{/await}
      {/if}
    </div>
    <div id="bench-preview" role="tabpanel" aria-label="Preview" class={{ hidden: layout.tab !== 'preview' }}>
      {#if hasPreview}{#await import('../preview/Preview.svelte') then { default: Preview }}<Preview />{/await}{/if}
    </div>
  </div>
</TabScope>

<style>
  /* room for the maximise button */
  .gutter {
    padding-right: calc(32px * var(--size));
  }

  .panel {
    display: grid;
    grid-template: auto minmax(0, 1fr) / auto minmax(0, 1fr);
    height: 100%;
    min-height: 0;
  }

  .tabs {
    grid-area: 1 / 1 / 2 / 3;
    display: flex;
    padding: 0 8px;
    overflow-x: auto;
    scrollbar-width: none;
    border-bottom: 1px solid var(--line);
    background: var(--raised);
  }

  .tabs button {
    display: inline-flex;
    align-items: center;
    gap: 6px;
    height: 32px;
    padding: 0 12px;
    font-weight: 500;
    outline-offset: -2px;
  }

  .tabs button:hover {
    color: var(--ink);
  }

  .tabs button[aria-selected='true'] {
    color: var(--ink);
    box-shadow: inset 0 -2px var(--accent);
  }

  b {
    min-width: 17px;
    padding: 0 5px;
    border-radius: 9px;
    background: var(--waiting-soft);
    color: var(--waiting);
    font-size: 10.5px;
    line-height: 17px;
    text-align: center;
  }

  [role='tabpanel'] {
    grid-area: 2 / 1 / 3 / 3;
    min-width: 0;
    min-height: 0;
    display: flex;
    flex-direction: column;
  }

  [role='tabpanel'].hidden {
    display: none;
  }

  /* The tabs of the terminals share a row with the panel's. */
  @media (min-width: 561px) {
    #bench-terminal:not(.hidden) {
      grid-row-start: 1;
      display: grid;
      grid-template: subgrid / subgrid;
    }

    .tabs.shared {
      grid-column-end: 2;
      z-index: 1;
    }
  }

  @media (max-width: 820px) {
    .tabs button {
      flex: 1;
      justify-content: center;
      height: var(--target);
    }
  }
</style>
