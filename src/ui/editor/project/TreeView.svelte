<!-- An ARIA tree with drag and drop. It renders only the rows in view, and those being focused, named or dragged. -->
<script lang="ts">
  import { type Snippet, untrack } from 'svelte';
  import { absolute, home, isWithin, nameOf } from '../../../base/files/path.ts';
  import Icon from '../../common/Icon.svelte';
  import { useFeatures } from '../../state/features.ts';
  import { later } from '../../state/page-time.ts';
  import { type Explorer, folderOf } from './explorer.svelte.ts';
  import type { Row } from './tree-rows.ts';

  interface Props {
    explorer: Explorer;
    /** The entry that shows `children` instead of its label. An empty name adds a row. */
    editing: { folder: string; name: string; isFolder: boolean } | undefined;
    children: Snippet;
    onopen: (row: Row, preview: boolean) => void;
    onshortcut: (event: KeyboardEvent) => boolean;
    onmenu: (event: MouseEvent) => void;
    ontransfer: (paths: string[], folder: string, isMove: boolean) => void;
  }
  let { explorer, editing, children, onopen, onshortcut, onmenu, ontransfer }: Props = $props();
  const { layout } = useFeatures();
  const id = $props.id();
  const rowHeight = layout.narrow ? 36 : 24;
  const overscan = 10;
  /** How long a drag must rest on a folder to expand it. */
  const expandDelayMs = 600;
  let tree: HTMLElement;
  let scrollTop = $state(0);
  let height = $state(0);
  let dragged: string[] = [];
  let dropFolder = $state<string>();

  /** Empty while a new entry is being named, which matches the empty path of its row. */
  const editedPath = $derived(editing?.name && absolute(editing.name, editing.folder));
  const rows = $derived.by(() => {
    if (!editing || editing.name) return explorer.rows;
    const { folder, isFolder } = editing;
    const parent = explorer.rows.findIndex(({ path }) => path === folder);
    const level = (explorer.rows[parent]?.level ?? 0) + 1;
    return explorer.rows.toSpliced(parent + 1, 0, { path: '', label: '', isFolder, level, position: 1, siblings: -1 });
  });
  const activePath = $derived(editedPath ?? explorer.current?.path);
  const active = $derived(rows.findIndex(({ path }) => path === activePath));
  const pageSize = $derived(Math.floor(height / rowHeight));
  const rendered = $derived.by(() => {
    const first = Math.floor(scrollTop / rowHeight) - overscan;
    const inView = Array.from({ length: pageSize + 2 * overscan }, (_, at) => first + at);
    const indexes = [...new Set([active, ...inView])].sort((a, b) => a - b);
    const result: (Row & { index: number })[] = [];
    for (const index of indexes) {
      const row = rows[index];
      if (row) result.push({ ...row, index });
    }
    return result;
  });
  const cut = $derived(new Set(explorer.clipboard?.isCut ? explorer.clipboard.paths : []));

  export const focus = (): void => tree.focus();

  $effect(() => {
    if (activePath === undefined || height === 0) return;
    const top = untrack(() => active) * rowHeight;
    tree.scrollTop = Math.min(top, Math.max(tree.scrollTop, top + rowHeight - height));
  });

  $effect(() => {
    const folder = dropFolder;
    return folder ? later(expandDelayMs, () => explorer.expanded.add(folder)) : undefined;
  });

  function rowAt({ target }: Event): Row | undefined {
    const element = (target as Element).closest('[data-index]');
    return element ? rows[Number(element.getAttribute('data-index'))] : undefined;
  }

  function selectionMode({ shiftKey, ctrlKey, metaKey }: MouseEvent) {
    if (shiftKey) return 'range';
    return ctrlKey || metaKey ? 'toggle' : undefined;
  }

  function iconOf(isFolder: boolean, isExpanded: boolean | undefined) {
    if (!isFolder) return 'file';
    return isExpanded ? 'down' : 'chevron';
  }

  const isInField = ({ target }: Event) => target instanceof HTMLInputElement;

  function onclick(event: MouseEvent) {
    if (isInField(event)) return;
    const row = rowAt(event);
    const mode = row ? selectionMode(event) : undefined;
    explorer.select(row?.path ?? '', mode);
    const isSingleClick = event.detail < 2;
    if (row && !mode) onopen(row, isSingleClick);
  }

  /** Keeps a selection that includes the row. */
  function focusRow(path: string) {
    const { selection } = explorer;
    explorer.select(path);
    if (selection.has(path)) explorer.selection = selection;
  }

  function oncontextmenu(event: MouseEvent) {
    if (isInField(event)) return;
    // The menu key targets the tree itself, and applies to the selection.
    if (event.target !== tree) focusRow(rowAt(event)?.path ?? '');
    onmenu(event);
  }

  function onkeydown(event: KeyboardEvent) {
    const isPlain = !event.ctrlKey && !event.metaKey && !event.altKey;
    const isHandled = onshortcut(event) || (isPlain && explorer.navigate(event, pageSize));
    if (!isHandled) return;
    event.preventDefault();
    event.stopPropagation();
  }

  function ondragstart(event: DragEvent) {
    if (isInField(event)) return;
    focusRow(rowAt(event)?.path ?? '');
    dragged = explorer.selected;
    event.dataTransfer?.setData('application/x-drydock-paths', dragged.join('\n'));
  }

  function ondragover(event: DragEvent) {
    const folder = folderOf(rowAt(event));
    const isIntoItself = dragged.some((path) => isWithin(folder, path));
    dropFolder = dragged.length > 0 && !isIntoItself ? folder : undefined;
    if (dropFolder) event.preventDefault();
  }

  function ondrop(event: DragEvent) {
    ondragover(event);
    if (dropFolder) ontransfer(dragged, dropFolder, !event.ctrlKey && !event.altKey);
    ondragend();
  }

  function ondragend() {
    dragged = [];
    dropFolder = undefined;
  }
</script>

<div
  class={['tree fill-height', { receives: dropFolder === home }]}
  role="tree"
  aria-label="Project files"
  aria-multiselectable="true"
  aria-activedescendant={active < 0 ? undefined : `${id}-${active}`}
  tabindex="0"
  bind:this={tree}
  bind:clientHeight={height}
  onscroll={() => (scrollTop = tree.scrollTop)}
  ondragleave={(event) => {
    if (!tree.contains(event.relatedTarget as Node)) dropFolder = undefined;
  }}
  ondragenter={ondragover}
  {onclick}
  {oncontextmenu}
  {onkeydown}
  {ondragstart}
  {ondragover}
  {ondrop}
  {ondragend}
>
  <!-- The space after the last row stands for the home directory. -->
  <div class="rows" translate="no" style:height="{(rows.length + 1) * rowHeight}px">
    {#each rendered as { path, label, isFolder, level, position, siblings, index } (path)}
      {const isExpanded = $derived(isFolder ? explorer.expanded.has(path) : undefined)}
      <!-- biome-ignore lint/a11y/useFocusableInteractive: the tree keeps the focus and sets aria-activedescendant -->
      <div
        id="{id}-{index}"
        class={[
          'row hstack',
          { active: index === active, cut: cut.has(path), receives: dropFolder && isWithin(path, dropFolder) },
        ]}
        role="treeitem"
        aria-level={level}
        aria-posinset={position}
        aria-setsize={siblings}
        aria-expanded={isExpanded}
        aria-selected={explorer.selection.has(path)}
        style:top="{index * rowHeight}px"
        style:height="{rowHeight}px"
        style:--indent="min({(level - 1) * 12}px, 40%)"
        title={nameOf(path)}
        data-index={index}
        draggable={!editing}
      >
        <Icon name={iconOf(isFolder, isExpanded)} size={14} />
        {#if path === editedPath}{@render children()}{:else}<span>{label}</span>{/if}
      </div>
    {/each}
  </div>
</div>

<style>
  .tree {
    overflow: hidden auto;
    outline-offset: -2px;
    scrollbar-width: thin;
  }

  .tree[aria-activedescendant] {
    outline: none;
  }

  .rows {
    position: relative;
    min-height: 100%;
  }

  .row {
    position: absolute;
    inset-inline: 0;
    gap: 5px;
    padding: 0 8px 0 calc(12px + var(--indent));
    background: repeating-linear-gradient(to right, var(--line) 0 1px, transparent 1px 12px) 18px 0 / var(--indent) 100%
      no-repeat;
    color: var(--ink-3);
    cursor: pointer;
  }

  .row:hover {
    background-color: var(--sunken);
  }

  .row[aria-selected='true'],
  .receives {
    background-color: var(--accent-soft);
  }

  .tree:focus-visible .active {
    outline: 2px solid var(--accent);
    outline-offset: -2px;
  }

  span {
    overflow: hidden;
    color: var(--ink);
    text-overflow: ellipsis;
    white-space: pre;
    user-select: none;
  }

  .cut span {
    color: var(--ink-3);
    font-style: italic;
  }

  @media (forced-colors: active) {
    .receives {
      outline: 2px dashed Highlight;
      outline-offset: -2px;
    }
  }
</style>
