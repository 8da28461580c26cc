<!-- What a course without lessons offers in Learn: its starter files. -->
<script lang="ts">
  import { entryFileOf } from '../../../lessons/courses/entry-file.ts';
  import type { PublishedCourse } from '../../../lessons/courses/published.ts';
  import { counted } from '../../common/counted.ts';
  import Icon from '../../common/Icon.svelte';
  import { useFeatures } from '../../state/features.ts';
  import Panel from '../content/Panel.svelte';
  import type { LessonSession } from '../session/session.svelte.ts';

  let { session, course }: { session: LessonSession; course: PublishedCourse } = $props();
  const { files, layout } = useFeatures();

  const names = $derived(Object.keys(course.files).filter((name) => files.exists(name)));
  const first = $derived(entryFileOf(names));
  /** The files of each top-level folder, and each top-level file by itself. */
  const entries = $derived([...Map.groupBy(names, (name) => name.replace(/\/.*/, '/'))]);

  function open(name: string | undefined) {
    if (name) files.show(name);
    session.showOverview(false);
    layout.show('editor');
  }
</script>

<Panel title={first ? 'Course files' : 'Your sandbox'}>
  <p>In this course, you work in the editor and the terminal.</p>
  {#if entries.length > 1}
    <ul>
      {#each entries as [label, members] (label)}
        {const isFolder = $derived(label.endsWith('/'))}
        <li>
          <button type="button" class="entry hstack" onclick={() => open(entryFileOf(members))}>
            <Icon name={isFolder ? 'folder' : 'file'} /><span class="name" translate="no">{label}</span>
            {#if isFolder}<span class="count">{counted(members.length, 'file')}</span>{/if}
          </button>
        </li>
      {/each}
    </ul>
  {/if}
  <div class="wrap-row">
    <button type="button" class="btn primary" onclick={() => open(first)}>
      {#if first}<span>Open <span translate="no">{first}</span></span>{:else}Open the editor{/if}<Icon
        name="chevron"
        size={14}
      />
    </button>
  </div>
</Panel>

<style>
  ul {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(min(260px, 100%), 1fr));
    margin-inline: -8px;
  }

  .entry {
    gap: 8px;
    width: 100%;
    min-height: max(32px, var(--target));
    padding: 4px 8px;
    border-radius: var(--r-m);
    color: var(--accent);
    text-align: left;
  }

  .entry:hover {
    background: var(--accent-soft);
  }

  .name {
    font-weight: 500;
    overflow-wrap: anywhere;
  }

  .count {
    flex: none;
    color: var(--ink-3);
    font-size: var(--t-s);
  }
</style>
