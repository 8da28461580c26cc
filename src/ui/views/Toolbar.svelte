<!-- The cluster pane's toolbar. Search, zoom and the namespace filter appear once they are useful. -->
<script lang="ts">
  import { isSystemNamespace } from '../../addons/system-namespaces.ts';
  import { announce } from '../common/announce.ts';
  import Icon from '../common/Icon.svelte';
  import { latch } from '../common/latch.svelte.ts';
  import { glyphs } from '../common/tone-glyphs.ts';
  import { useFeatures } from '../state/features.ts';
  import { later } from '../state/page-time.ts';
  import type { DiagramControls } from './cluster/diagram-controls.svelte.ts';
  import OptionsMenu from './OptionsMenu.svelte';
  import { isAvailable } from './registry.ts';
  import ViewSwitcher from './ViewSwitcher.svelte';

  let { asText = $bindable(), controls }: { asText: boolean; controls: DiagramControls } = $props();
  const zoom = $derived(controls.zoom);
  const found = $derived(controls.matches?.count);
  const features = useFeatures();
  const { connection, layout, lists, namespaceFilter } = features;
  let faultDialogOpen = $state(false);
  let width = $state(innerWidth);

  /** The toolbar's width, in pixels, that each of these needs. */
  const minWidths = { viewButtons: 760, fullLabels: 1000, searchExample: 1080 };
  const zoomRange = { min: 0.5, max: 2.5, step: 0.1 };
  const manyPods = 12;
  const isCrowded = latch(
    () =>
      zoom !== 1 ||
      [...lists.pods.now.values()].filter(({ metadata }) => namespaceFilter.includes(metadata.namespace)).length >
        manyPods,
  );
  const hasNamespaces = latch(
    () =>
      layout.window ||
      layout.lessonOpen ||
      namespaceFilter.value !== '' ||
      [...lists.namespaces.now.keys()].some((name) => name !== 'default' && !isSystemNamespace(name)),
  );
  const isDiagram = $derived(layout.view === 'cluster' || !isAvailable(layout.view, features));
  const showsSearch = $derived(isDiagram && (layout.allControls || isCrowded() || controls.text !== ''));
  /** Beside a lesson on a laptop, the full labels would wrap the toolbar. */
  const isTight = $derived(layout.narrow || (showsSearch && width < minWidths.fullLabels));
  const isNamespaceMissing = $derived(
    namespaceFilter.value !== '' && namespaceFilter.value !== '*' && !lists.namespaces.items.has(namespaceFilter.value),
  );

  // The count is spoken once per search, because it also changes with the cluster.
  const typingPauseMs = 700;
  $effect(() => {
    if (controls.text) return later(typingPauseMs, () => found !== undefined && announce(`${found} found`));
    return undefined;
  });

  function key(event: KeyboardEvent) {
    if (event.key === 'Enter') controls.matches?.selectFirst();
    else if (event.key === 'Escape' && controls.text) {
      event.stopPropagation();
      controls.text = '';
    }
  }
</script>

<div class={['tools sized', { tight: isTight && !layout.narrow }]} bind:clientWidth={width}>
  <h2 class="visually-hidden">Cluster</h2>
  <ViewSwitcher compact={layout.narrow || width < minWidths.viewButtons} />
  {#if isDiagram}
    <ul class={['legend text-caption system-colors', { crowded: showsSearch }]} aria-label="Pod states">
      <li class="waiting"><i aria-hidden="true">{glyphs.waiting}</i>pending</li>
      <li class="working"><i aria-hidden="true">{glyphs.working}</i>starting</li>
      <li class="ready"><i aria-hidden="true">{glyphs.ready}</i>ready</li>
      <li class="failed"><i aria-hidden="true">{glyphs.failed}</i>failing</li>
    </ul>
  {/if}
  {#if showsSearch}
    <label class="search hstack">
      <Icon name="search" size={14} />
      <input
        class="field"
        type="search"
        aria-label="Search the cluster view"
        placeholder={!layout.narrow && width < minWidths.searchExample ? 'Search' : 'Search: web, app=db'}
        title="Search by name, kind or label: web, app=db"
        bind:value={controls.text}
        onkeydown={key}
      />
      {#if found !== undefined}
        <span class="found">
          {found}<span class="visually-hidden"> found</span>
        </span>
      {/if}
    </label>
    <fieldset class="zoom hstack" aria-label="Zoom">
      <button
        type="button"
        class="icon-btn"
        aria-label="Zoom out"
        disabled={zoom <= zoomRange.min}
        onclick={() => controls.setZoom(zoom - zoomRange.step)}
      >
        −
      </button>
      <button
        type="button"
        class={['share text-caption', { unzoomed: zoom === 1 }]}
        title="Reset zoom"
        onclick={() => controls.setZoom(1)}
      >
        {Math.round(zoom * 100)}%
      </button>
      <button
        type="button"
        class="icon-btn"
        aria-label="Zoom in"
        disabled={zoom >= zoomRange.max}
        onclick={() => controls.setZoom(zoom + zoomRange.step)}
      >
        +
      </button>
    </fieldset>
  {/if}
  {#if layout.allControls || hasNamespaces()}
    <select
      class="field"
      aria-label="Namespace"
      value={namespaceFilter.value}
      onchange={(event) => namespaceFilter.choose(event.currentTarget.value)}
    >
      <option value="">{isTight ? 'Non-system' : 'Non-system namespaces'}</option>
      <option value="*">{isTight ? 'All' : 'All namespaces'}</option>
      {#if isNamespaceMissing}
        <option value={namespaceFilter.value} translate="no">
          {namespaceFilter.value}
        </option>
      {/if}
      {#each lists.namespaces.all as namespace (namespace.metadata.name)}
        <option value={namespace.metadata.name} translate="no">{namespace.metadata.name}</option>
      {/each}
    </select>
  {/if}
  {#if !layout.window}
    <button
      type="button"
      class="btn break"
      aria-label="Faults"
      disabled={!connection.cluster || connection.past !== undefined}
      title="Inject a fault"
      onclick={() => (faultDialogOpen = true)}
    >
      <Icon name="skull" size={14} /><span>Faults</span>
    </button>
  {/if}
  <OptionsMenu bind:asText />
</div>
{#if faultDialogOpen}
  {#await import('../faults/FaultDialog.svelte') then { default: FaultDialog }}
    <FaultDialog onclose={() => (faultDialogOpen = false)} />
  {/await}
{/if}

<style>
  .tools {
    flex: none;
    container-type: inline-size;
    display: flex;
    align-items: center;
    flex-wrap: wrap;
    justify-content: flex-end;
    gap: 4px 8px;
    min-height: 36px;
    padding: 2px 16px 2px 8px;
  }

  .tools :global([role='menu']) {
    width: 310px;
  }

  .legend {
    display: flex;
    gap: 12px;
    white-space: nowrap;
  }

  .legend i {
    display: inline-block;
    width: 14px;
    color: var(--surface);
    font-style: normal;
    font-weight: 700;
    line-height: 14px;
    text-align: center;
    margin-right: 5px;
    border-radius: 2px;
    background: var(--tone);
  }

  .legend .waiting {
    --tone: var(--waiting);
  }

  .legend .working {
    --tone: var(--working);
  }

  .legend .ready {
    --tone: var(--ready);
  }

  .legend .failed {
    --tone: var(--failed);
  }

  label {
    gap: 8px;
  }

  .search {
    position: relative;
    flex: 1 1 90px;
    min-width: 0;
    max-width: 260px;
    color: var(--ink-3);
  }

  .search :global(svg) {
    position: absolute;
    left: 8px;
  }

  .search input {
    width: 100%;
    min-width: 0;
    height: 26px;
    padding-left: 27px;
    color: var(--ink);
  }

  .found {
    position: absolute;
    right: 28px;
    font-size: var(--t-xs);
    font-variant-numeric: tabular-nums;
  }

  .zoom {
    margin: 0;
    padding: 0;
    border: 0;
  }

  .share {
    min-width: 40px;
    font-variant-numeric: tabular-nums;
  }

  select {
    max-width: 190px;
    height: 26px;
  }

  .tight select {
    max-width: 120px;
  }

  .tight .search {
    flex-basis: 60px;
  }

  .tight :is(.unzoomed, .break span) {
    display: none;
  }

  @container (max-width: 1500px) {
    .legend.crowded {
      display: none;
    }
  }

  @container (max-width: 1150px) {
    .legend {
      display: none;
    }
  }

  @media (max-width: 820px) {
    .tools {
      gap: 5px;
      padding: 6px 12px 6px 4px;
    }

    .break span,
    .zoom {
      display: none;
    }

    .search {
      order: 1;
      flex-basis: 100%;
      max-width: none;
      margin-left: 8px;
    }

    .search input,
    .tools :global(.btn),
    select {
      min-width: var(--target);
      height: var(--target);
    }

    select {
      max-width: 30vw;
      padding: 0 2px;
    }
  }

  @media (max-width: 820px) and (max-height: 480px) {
    .tools {
      min-height: 0;
      padding-block: 2px;
    }

    .search {
      order: 0;
      flex-basis: 90px;
    }
  }

  @media (max-width: 560px) and (max-height: 320px) {
    .tools {
      gap: 2px;
      padding-inline: 0 4px;
    }

    .tools :global(.btn) {
      padding-inline: 6px;
    }
  }
</style>
