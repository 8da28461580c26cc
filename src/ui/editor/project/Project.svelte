<!-- What surrounds the editor's text: tabs, the Files menu, the side bar, and files that are dropped on the page. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import { isBackup } from '../../../cluster/sandbox/backup-magic.ts';
  import Icon from '../../common/Icon.svelte';
  import { chosenFiles, droppedFiles, isForEditor, type LocalFile } from '../../common/local-files.ts';
  import Menu from '../../common/Menu.svelte';
  import { useFeatures } from '../../state/features.ts';
  import type { commands } from './commands.ts';
  import FileTabs from './FileTabs.svelte';
  import { ProjectState } from './state.svelte.ts';

  let { children }: { children: Snippet } = $props();
  const features = useFeatures();
  const { dialogs, files, lists } = features;
  const { tabs } = files;
  const project = new ProjectState();
  const count = $derived(files.names.length);
  const isLocked = $derived(!tabs.active || files.passing.includes(tabs.active));
  const tabIndex = $derived(tabs.names.indexOf(tabs.active));
  let body: HTMLElement;
  let width = $state(0);
  const minSideBySideWidthPx = 560;
  const isStacked = $derived(width < minSideBySideWidthPx);
  let dragging = $state(false);

  const run = (name: keyof typeof commands) =>
    project.run(async () => (await import('./commands.ts')).commands[name](features));
  const open = (finding: Promise<LocalFile[]>) =>
    project.run(async () => {
      const found = await finding;
      const file = found.length === 1 ? found[0]?.file : undefined;
      if (!file || !(await isBackup(file))) return (await import('./import-files.ts')).importFiles(found, files);
      dialogs.restore = { file };
      return '';
    });

  function over(event: DragEvent) {
    dragging = isForEditor(event);
    if (!dragging) return;
    event.preventDefault();
    event.stopPropagation();
  }

  function drop(event: DragEvent) {
    over(event);
    if (dragging) void open(droppedFiles(event.dataTransfer!.items));
    dragging = false;
  }

  function closeOthers() {
    for (const name of tabs.recent.slice(1)) if (!files.passing.includes(name)) tabs.close(name);
  }

  function onkeydown(event: KeyboardEvent) {
    const isShortcut = (event.ctrlKey || event.metaKey) && !event.altKey;
    if (!isShortcut || event.defaultPrevented) return;
    if ((event.target as Element).closest?.('.terminal, dialog')) return;
    // An upper-case letter stands for the key with Shift.
    const key = event.shiftKey ? event.key.toUpperCase() : event.key.toLowerCase();
    if (key === 's') void run('save');
    else if (body.closest('[inert]')) return;
    else if (key === 'p') project.openDialog('go-to');
    else if (key === 'E') project.show('tree');
    else if (key === 'F') project.show('search');
    else return;
    event.preventDefault();
  }
</script>

<svelte:window
  ondragovercapture={over}
  ondropcapture={drop}
  ondragleave={(event) => (dragging &&= event.relatedTarget !== null)}
  {onkeydown}
/>
{#if dragging}<div class="drop" aria-hidden="true">Drop files or folders to open them in the editor</div>{/if}
<div class="files sized hstack">
  <button
    type="button"
    class="btn quiet toggle"
    title="File tree (Ctrl-Shift-E)"
    aria-expanded={project.view !== undefined}
    onclick={() => project.show(project.view ? undefined : 'tree')}
  >
    <Icon name="folder" /><span class="visually-hidden">File tree</span>{#if count > tabs.names.length}{count}{/if}
  </button>
  <FileTabs {project} />
  <Menu
    label="Files"
    class="btn quiet"
    items={[
      { label: 'New file', action: () => (project.renaming = files.create()) },
      { label: 'New controller', note: 'From a TypeScript template', action: () => run('newController') },
      { label: 'Open files…', note: 'Or drop them anywhere on the page', action: () => open(chosenFiles(false)) },
      { label: 'Open a folder…', action: () => open(chosenFiles(true)) },
      { label: 'Go to file…', shortcut: 'Ctrl-P', separated: true, action: () => project.openDialog('go-to') },
      { label: 'Search in files', shortcut: 'Ctrl-Shift-F', action: () => project.show('search') },
      { label: 'Move tab left', disabled: tabIndex <= 0, action: () => tabs.reorder(tabs.active, tabIndex - 1) },
      {
        label: 'Move tab right',
        disabled: tabIndex < 0 || tabIndex === tabs.names.length - 1,
        action: () => tabs.reorder(tabs.active, tabIndex + 1),
      },
      { label: 'Close tab', disabled: isLocked, action: () => tabs.close(tabs.active) },
      { label: 'Close other tabs', disabled: tabs.names.length < 2, action: closeOthers },
      {
        label: 'Rename',
        shortcut: 'F2',
        separated: true,
        disabled: isLocked,
        action: () => (project.renaming = tabs.active),
      },
      { label: 'Delete this file', disabled: isLocked, action: () => run('delete') },
      { label: 'Save this file', shortcut: 'Ctrl-S', disabled: !tabs.active, action: () => run('save') },
      {
        label: 'Recover files…',
        note: 'Deleted or overwritten',
        separated: true,
        action: () => project.openDialog('recover'),
      },
      { label: 'Download all files', note: 'As a .zip', disabled: count === 0, action: () => run('downloadFiles') },
      {
        label: "Download the cluster's objects",
        note: 'One manifest, for kind or any other cluster',
        disabled: !lists.serving,
        action: () => run('downloadObjects'),
      },
    ]}
  >
    Files<Icon name="down" size={12} />
  </Menu>
</div>
<project.dialog {files} onclose={() => (project.dialog = undefined)} />
<div class={['body fill-height', { vstack: isStacked }]} bind:this={body} bind:clientWidth={width}>
  {#if project.view}<project.sideBar {project} {isStacked} />{/if}
  <div class="body vstack fill-height">
    {#if project.notice}
      {const { text, undo } = $derived(project.notice)}
      <p class="notice sized hstack" role="status">
        <span>{text}</span>
        {#if undo}<button type="button" class="link-btn" onclick={() => project.run(undo)}>Undo</button>{/if}
        <button
          type="button"
          class="icon-btn"
          aria-label="Close this message"
          onclick={() => (project.notice = undefined)}
        >
          <Icon name="close" size={12} />
        </button>
      </p>
    {/if}
    {@render children()}
  </div>
</div>

<style>
  .files,
  .notice {
    flex: none;
    border-bottom: 1px solid var(--line);
    background: var(--raised);
  }

  .files {
    height: 38px;
    padding: 0 6px;
  }

  .toggle {
    flex: none;
    gap: 4px;
    margin-right: 4px;
    padding: 0 6px;
  }

  .toggle[aria-expanded='true'] {
    background: var(--accent-soft);
  }

  .body {
    display: flex;
    min-width: 0;
  }

  .notice {
    gap: 8px;
    padding: 4px 8px 4px 14px;
    font-size: var(--t-s);
  }

  .notice span {
    flex: 1;
    overflow-wrap: anywhere;
  }

  .drop {
    position: fixed;
    inset: 12px;
    z-index: 100;
    display: grid;
    place-items: center;
    border: 2px dashed var(--accent);
    border-radius: var(--r-m);
    background: color-mix(in srgb, var(--surface) 88%, transparent);
    color: var(--ink);
    font-size: var(--t-l);
    pointer-events: none;
  }

  @media (max-width: 820px) {
    .files {
      height: calc(var(--target) + 2px);
    }

    .toggle {
      min-width: var(--target);
    }
  }
</style>
