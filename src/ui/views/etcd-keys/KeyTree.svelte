<!-- The keys by prefix, or the search results. It is one tab stop, operated with the arrow keys. -->
<script lang="ts">
  import { counted } from '../../common/counted.ts';
  import Icon from '../../common/Icon.svelte';
  import { reveal } from '../../common/reveal.ts';
  import { useFeatures } from '../../state/features.ts';
  import type { KeyBrowser } from './key-browser.svelte.ts';
  import { flatRows, type Row, treeRows } from './tree.ts';

  let { browser }: { browser: KeyBrowser } = $props();
  const { namespaceFilter } = useFeatures();
  const id = $props.id();
  const { entries, allEntries, expansion, isSearching } = $derived(browser);
  let results = $state({ search: '', page: 0 });
  const rows = $derived(
    isSearching
      ? flatRows(entries, results.search === browser.search ? results.page : 0)
      : treeRows(entries, expansion),
  );
  let activeId = $derived(`key ${browser.key}`);
  const foundIndex = $derived(rows.findIndex((row) => row.id === activeId));
  const active = $derived(Math.max(0, foundIndex));

  function activate(row: Row) {
    activeId = row.id;
    if (row.type === 'key') browser.select(row.path);
    else if (row.type === 'page') {
      if (isSearching) results = { search: browser.search, page: row.page };
      else expansion.set(row.path, row.page);
      // Continue at the first row of the new page.
      const first = rows.find(
        ({ type, level, path }) => type !== 'page' && level === row.level && path.startsWith(row.path),
      );
      activeId = first?.id ?? '';
    } else if (!expansion.delete(row.path)) expansion.set(row.path, 0);
  }

  function onkeydown(event: KeyboardEvent) {
    const row = rows[active];
    if (!row || event.altKey || event.ctrlKey || event.metaKey) return;
    const toggleKey = row.type === 'prefix' && (row.expanded ? 'ArrowLeft' : 'ArrowRight');
    const target = {
      ArrowDown: active + 1,
      ArrowUp: active - 1,
      ArrowRight: row.type === 'prefix' ? active + 1 : active,
      ArrowLeft: rows.slice(0, active).findLastIndex(({ level }) => level < row.level),
      Home: 0,
      End: rows.length - 1,
    }[event.key];
    if (['Enter', ' ', toggleKey].includes(event.key)) activate(row);
    else if (target === undefined) return;
    else activeId = (rows[target] ?? row).id;
    event.preventDefault();
    event.stopPropagation();
  }
</script>

<p class="label">
  {#if isSearching}
    {counted(entries.length, 'key')} found
  {:else if entries.length < allEntries.length}
    {const others = $derived((allEntries.length - entries.length).toLocaleString('en'))}
    {counted(entries.length, 'key')}, and {others} in other namespaces
  {:else}
    {counted(entries.length, 'key')}
  {/if}
</p>
{#if rows.length === 0}
  {#if namespaceFilter.value !== '*'}
    <p>
      <button type="button" class="btn" onclick={() => namespaceFilter.choose('*')}>Search all namespaces</button>
    </p>
  {/if}
{:else}
  <div class="tree scroll" role="tree" tabindex="0" aria-label="Keys" aria-activedescendant="{id}-{active}" {onkeydown}>
    {#each rows as row, index (row.id)}
      {const isTarget = $derived(row.id === activeId)}
      <!-- svelte-ignore a11y_click_events_have_key_events, a11y_interactive_supports_focus -->
      <!-- biome-ignore lint/a11y/useKeyWithClickEvents lint/a11y/useFocusableInteractive: the tree handles both -->
      <div
        id="{id}-{index}"
        class={['row', row.type, { active: index === active }]}
        role="treeitem"
        aria-level={row.level}
        aria-selected={row.type === 'key' && row.path === browser.key}
        aria-expanded={row.type === 'prefix' ? row.expanded : undefined}
        style:padding-left="{row.level * 12 - 4}px"
        onclick={() => activate(row)}
        {@attach isTarget && reveal}
      >
        {#if row.type === 'prefix'}<Icon name={row.expanded ? 'down' : 'chevron'} size={11} />{/if}
        <span class="name mono" translate={row.type === 'page' ? undefined : 'no'}>{row.label}</span>
        {#if row.type === 'prefix'}
          <small class="text-caption">
            {counted(row.count, 'key')}
          </small>
        {:else if row.type === 'key'}
          <small class="text-caption">
            {row.entry.deleted ? 'deleted at' : 'rev'}
            {row.entry.modRevision}
          </small>
        {/if}
      </div>
    {/each}
  </div>
{/if}

<style>
  p {
    padding: 3px 8px;
  }

  .tree {
    flex: 1;
    outline-offset: -2px;
  }

  .row {
    display: flex;
    align-items: center;
    gap: 4px;
    min-height: 24px;
    padding: 2px 8px;
    scroll-margin-block: 24px;
    cursor: pointer;
  }

  .row:hover {
    background: var(--sunken);
  }

  .row[aria-selected='true'] {
    background: var(--accent-soft);
    box-shadow: inset 3px 0 var(--accent);
  }

  .tree:focus-visible .active {
    outline: 2px solid var(--accent);
    outline-offset: -2px;
  }

  .name {
    flex: 1;
    overflow-wrap: anywhere;
  }

  .row:not(.prefix) .name {
    margin-left: 15px;
  }

  .page {
    color: var(--accent);
    text-decoration: underline;
  }

  small {
    white-space: nowrap;
  }

  @media (max-width: 600px), (max-width: 820px) and (min-height: 481px) and (pointer: coarse) {
    .row {
      min-height: 34px;
    }
  }
</style>
