<!-- The file tree with its commands: toolbar, context menu and shortcuts. -->
<script lang="ts">
  import { flushSync, onMount, untrack } from 'svelte';
  import { basename, dirname, nameOf, pathOf } from '../../../base/files/path.ts';
  import Icon from '../../common/Icon.svelte';
  import Menu, { type MenuItem } from '../../common/Menu.svelte';
  import { useFeatures } from '../../state/features.ts';
  import { Explorer, folderOf } from './explorer.svelte.ts';
  import NameField from './NameField.svelte';
  import { Operations } from './operations.ts';
  import type { ProjectState } from './state.svelte.ts';
  import TreeView from './TreeView.svelte';
  import type { Row } from './tree-rows.ts';

  let { project }: { project: ProjectState } = $props();
  const { files, layout } = useFeatures();
  const explorer = new Explorer(files);
  const operations = new Operations(files);
  const { current, selected, clipboard } = $derived(explorer);
  const openName = $derived(files.openName);
  let editing = $state.raw<{ folder: string; name: string; isFolder: boolean }>();
  let menu: Menu;
  let view: TreeView;

  onMount(() => explorer.connect());

  $effect(() => {
    if (!openName) return;
    untrack(() => {
      if (!editing) explorer.reveal(pathOf(openName));
    });
  });

  $effect(() => {
    if (!project.wantsFocus || project.view !== 'tree') return;
    project.wantsFocus = false;
    view.focus();
  });

  function open({ path, isFolder }: Row, preview: boolean) {
    if (isFolder) explorer.toggle(path);
    else if (files.get(path)) {
      files.show(path, { preview });
      if (layout.narrow) project.show(undefined);
      if (!preview) layout.editorFocus++;
    } else void project.run(() => `${nameOf(path)} is a symbolic link to ${files.tree.readlink(path)}.`);
  }

  function create(isFolder: boolean) {
    editing = { folder: folderOf(current), name: '', isFolder };
    explorer.expanded.add(editing.folder);
  }

  function rename() {
    if (current) editing = { folder: dirname(current.path), name: basename(current.path), isFolder: current.isFolder };
  }

  function finishEditing(path: string | undefined, byKey: boolean) {
    // Renaming a folder may rename the open file, which must not take the selection afterwards.
    flushSync();
    const isNewFile = path && !editing?.name && !editing?.isFolder;
    const formerPath = `${editing?.folder}/${editing?.name}`;
    if (path && explorer.expanded.has(formerPath)) explorer.expanded.add(path);
    editing = undefined;
    if (path) explorer.reveal(path);
    if (byKey && isNewFile) layout.editorFocus++;
    else if (byKey) view.focus();
  }

  const transfer = (paths: string[], folder: string, isMove: boolean) =>
    project.run(async () => {
      const result = await (isMove ? operations.moveInto(paths, folder) : operations.copyInto(paths, folder));
      if (isMove) explorer.clipboard = undefined;
      explorer.reveal(`${folder}/${basename(paths[0]!)}`);
      return result;
    });

  async function remove() {
    const { index } = explorer;
    const paths = selected;
    await project.run(() => operations.delete(paths));
    const wasDeleted = !files.exists(nameOf(paths[0]!));
    if (!wasDeleted) return;
    const successor = explorer.rows[index] ?? explorer.rows.at(-1);
    explorer.select(successor?.path ?? '');
  }

  async function copyPath() {
    await navigator.clipboard.writeText(selected.map(nameOf).join('\n'));
    return '';
  }

  const disabled = $derived(selected.length === 0);
  const items: MenuItem[] = $derived([
    { label: 'New file', action: () => create(false) },
    { label: 'New folder', action: () => create(true) },
    {
      label: 'Cut',
      shortcut: 'Ctrl-X',
      separated: true,
      disabled,
      action: () => (explorer.clipboard = { paths: selected, isCut: true }),
    },
    {
      label: 'Copy',
      shortcut: 'Ctrl-C',
      disabled,
      action: () => (explorer.clipboard = { paths: selected, isCut: false }),
    },
    {
      label: 'Paste',
      shortcut: 'Ctrl-V',
      disabled: !clipboard,
      action: () => clipboard && transfer(clipboard.paths, folderOf(current), clipboard.isCut),
    },
    { label: 'Copy path', disabled, action: () => project.run(copyPath) },
    { label: 'Rename', shortcut: 'F2', separated: true, disabled: !current, action: rename },
    { label: 'Delete', shortcut: 'Delete', disabled, action: remove },
    { label: 'Recover files…', separated: true, action: () => project.openDialog('recover') },
    { label: 'Collapse folders', action: () => explorer.expanded.clear() },
  ]);

  function shortcutOf({ key, ctrlKey, metaKey }: KeyboardEvent): string {
    if (key === 'Backspace' && metaKey) return 'Delete';
    return ctrlKey || metaKey ? `Ctrl-${key.toUpperCase()}` : key;
  }

  /** Returns whether the key is a shortcut. */
  function onshortcut(event: KeyboardEvent): boolean {
    const { key } = event;
    const shortcut = shortcutOf(event);
    const item = items.find((each) => each.shortcut === shortcut && !each.disabled);
    if (item) item.action();
    else if (shortcut === 'Ctrl-A') explorer.selectAll();
    else if (shortcut === 'Ctrl-Z' && project.notice?.undo) void project.run(project.notice.undo);
    else if ((shortcut === 'Enter' || shortcut === ' ') && current) open(current, key === ' ');
    else if (key === 'Escape' && current) explorer.select('');
    else if (key === 'Escape' && clipboard) explorer.clipboard = undefined;
    else return false;
    return true;
  }
</script>

<div class="toolbar hstack">
  <button type="button" class="btn quiet" aria-label="New file" title="New file" onclick={() => create(false)}>
    <Icon name="plus" size={12} />File
  </button>
  <button type="button" class="btn quiet" aria-label="New folder" title="New folder" onclick={() => create(true)}>
    <Icon name="plus" size={12} />Folder
  </button>
  <button
    type="button"
    class="icon-btn"
    aria-label="Search in files"
    title="Search in files (Ctrl-Shift-F)"
    onclick={() => project.show('search')}
  >
    <Icon name="search" />
  </button>
  <Menu label="File actions" {items} bind:this={menu}><Icon name="more" /></Menu>
</div>
<TreeView
  {explorer}
  {editing}
  {onshortcut}
  onopen={open}
  ontransfer={transfer}
  onmenu={(event) => menu.openAt(event)}
  bind:this={view}
>
  {#if editing}<NameField {project} {...editing} ondone={finishEditing} />{/if}
</TreeView>

<style>
  .toolbar {
    padding: 2px 6px;
  }

  .btn {
    gap: 4px;
    padding: 0 6px;
  }

  .icon-btn {
    margin-left: auto;
  }
</style>
