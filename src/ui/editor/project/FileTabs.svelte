<!-- The tabs of the open files. -->
<script lang="ts">
  import { tick } from 'svelte';
  import { basename, dirname, home } from '../../../base/files/path.ts';
  import Icon from '../../common/Icon.svelte';
  import { useFeatures } from '../../state/features.ts';
  import type { ProjectState } from './state.svelte.ts';

  let { project }: { project: ProjectState } = $props();
  const { files, layout } = useFeatures();
  const { tabs } = files;
  const { names, preview } = $derived(tabs.saved);
  const dragType = 'application/x-drydock-tab';
  const middleButton = 1;
  let strip: HTMLElement;
  let width = $state(0);
  const activeTab = () => strip.querySelector<HTMLElement>('[aria-selected="true"]');
  const focus = () => tick().then(() => activeTab()?.focus());

  /** An empty file has just been created, so the user wants to write in it. */
  function continueAfterNaming() {
    if (files.get(tabs.active)?.text === '') layout.editorFocus++;
    else void focus();
  }

  let clipped = $state.raw({ left: false, right: false });
  function onscroll() {
    // A scroll event can arrive after the strip was unmounted.
    if (!strip) return;
    clipped = { left: strip.scrollLeft > 1, right: strip.scrollLeft + strip.clientWidth < strip.scrollWidth - 1 };
  }

  $effect(() => {
    void [tabs.active, names, width, project.renaming];
    activeTab()?.scrollIntoView({ block: 'nearest', inline: 'nearest' });
    onscroll();
  });

  function close(name: string) {
    if (!files.passing.includes(name)) tabs.close(name);
  }

  function rename(name: string) {
    if (!files.passing.includes(name)) project.renaming = name;
  }

  function onTabClick(event: MouseEvent, name: string) {
    if ((event.target as Element).closest('.close')) close(name);
    else tabs.open(name, true);
  }

  const sharesBasename = (name: string) => names.some((other) => other !== name && basename(other) === basename(name));

  function onkeydown(event: KeyboardEvent) {
    const at = names.indexOf(tabs.active);
    const to = { ArrowRight: (at + 1) % names.length, ArrowLeft: at - 1, Home: 0, End: -1 }[event.key];
    if (event.key === 'F2') rename(tabs.active);
    else if (event.key === 'Delete') close(tabs.active);
    else if (to !== undefined) files.show(names.at(to) ?? '', { preview: true });
    else return;
    event.preventDefault();
    void focus();
  }
</script>

<div
  class={['tabs', { 'fade-left': clipped.left, 'fade-right': clipped.right }]}
  {onscroll}
  bind:this={strip}
  bind:clientWidth={width}
  role="tablist"
  aria-label="Files"
  tabindex="-1"
  {onkeydown}
  onwheel={(event) => (strip.scrollLeft += event.deltaY)}
>
  {#each names as name, index (name)}
    {#if project.renaming === name}
      {#await import('./NameField.svelte') then { default: NameField }}
        <NameField
          {project}
          folder={home}
          {name}
          ondone={(_, byKey) => {
            project.renaming = '';
            if (byKey) continueAfterNaming();
          }}
        />
      {/await}
    {:else}
      {const changed = $derived(files.changedSinceApplied(name))}
      <button
        class={['text-muted hstack', { preview: name === preview }]}
        type="button"
        role="tab"
        translate="no"
        aria-label={changed ? `${name} (changed since it was applied)` : name}
        aria-selected={tabs.active === name}
        tabindex={tabs.active === name ? 0 : -1}
        title="{name} (F2 renames the file, Delete closes the tab)"
        draggable="true"
        ondragstart={(event) => event.dataTransfer?.setData(dragType, name)}
        ondragover={(event) => event.dataTransfer?.types.includes(dragType) && event.preventDefault()}
        ondrop={(event) => tabs.reorder(event.dataTransfer?.getData(dragType) ?? '', index)}
        onclick={(event) => onTabClick(event, name)}
        onauxclick={(event) => event.button === middleButton && close(name)}
        ondblclick={() => (name === preview ? tabs.keep(name) : rename(name))}
      >
        <span class="name"><span>{basename(name)}</span></span>
        {#if name.includes('/') && sharesBasename(name)}
          <small data-folder={basename(dirname(name))}></small>
        {/if}
        {#if changed}<i translate="yes" title="Changed since it was applied"></i>{/if}
        {#if !files.passing.includes(name)}
          <span class="close" translate="yes" title="Close the tab">
            <Icon name="close" size={12} />
          </span>
        {/if}
      </button>
    {/if}
  {/each}
</div>

<style>
  .tabs {
    display: flex;
    align-self: stretch;
    margin-right: auto;
    overflow-x: auto;
    scrollbar-width: none;
    scroll-padding-inline: 32px;
    mask-image: linear-gradient(
      to right,
      transparent,
      black var(--fade-left, 0%),
      black calc(100% - var(--fade-right, 0%)),
      transparent
    );
  }

  .fade-left {
    --fade-left: 10px;
  }

  .fade-right {
    --fade-right: 32px;
  }

  button {
    flex: none;
    gap: 3px;
    padding: 0 2px 0 8px;
    font-weight: 500;
    white-space: nowrap;
    outline-offset: -2px;
  }

  button[aria-selected='true'] {
    color: var(--ink);
    box-shadow: inset 0 -2px var(--accent);
  }

  .name {
    min-width: 24px;
    max-width: 170px;
    overflow: clip;
  }

  /* A tab that is partly scrolled out shows the start of its name, because the end can look like another name. */
  .name span {
    position: sticky;
    left: 8px;
    display: block;
    width: 100%;
    margin-right: -100%;
    padding-right: 1px;
    overflow: hidden;
    text-overflow: ellipsis;
  }

  /* The folder is generated content rather than text, because the accessible name has it before the file's name. */
  small::after {
    content: attr(data-folder);
  }

  .preview {
    font-style: italic;
  }

  i {
    width: 7px;
    height: 7px;
    border-radius: 50%;
    background: var(--flag);
  }

  /* A target of 24 px that takes the room of 18. */
  .close {
    margin-inline: -4px -2px;
    padding: 6px;
    border-radius: var(--r-s);
    color: var(--ink-3);
  }

  .close:hover {
    background: var(--sunken);
  }

  [aria-selected='false']:not(:hover) .close {
    visibility: hidden;
  }

  @media (max-width: 820px) and (min-height: 481px) {
    .close {
      margin-inline: 0;
      padding: 12px 7px;
    }
  }

  @media (forced-colors: active) {
    i {
      forced-color-adjust: none;
      background: currentColor;
    }
  }
</style>
