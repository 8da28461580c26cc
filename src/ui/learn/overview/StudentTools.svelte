<!-- Importing, handing in and moving work. The buttons sit beside `children`, and each expands a panel below. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import Icon from '../../common/Icon.svelte';
  import { useFeatures } from '../../state/features.ts';
  import SaveProgress from '../classroom/SaveProgress.svelte';
  import Panel from '../content/Panel.svelte';
  import ImportedLessons from '../imports/ImportedLessons.svelte';
  import type { LessonSummary } from '../session/catalog.ts';
  import type { LessonSession } from '../session/session.svelte.ts';
  import LessonStorage from './LessonStorage.svelte';

  interface Props {
    session: LessonSession;
    lessons: readonly LessonSummary[];
    /** There are lessons or exams in which to make progress. */
    hasProgress: boolean;
    children: Snippet;
  }
  let { session, lessons, hasProgress, children }: Props = $props();
  const { dialogs } = useFeatures();
  const tools = [
    { id: 'import', icon: 'folder', label: 'Open lessons from a teacher' },
    { id: 'progress', icon: 'save', label: 'Hand in my progress' },
    { id: 'move', icon: 'disk', label: 'Move my work to another computer' },
    { id: 'storage', icon: 'chart', label: 'Storage used by lessons' },
    { id: 'offline', icon: 'globe', label: 'Use offline' },
  ] as const;
  let expanded = $state<(typeof tools)[number]['id']>();
  let top: HTMLElement;
  const offered = $derived(tools.filter(({ id }) => hasProgress || (id !== 'progress' && id !== 'storage')));

  $effect(() => {
    if (expanded) top.nextElementSibling?.querySelector('button')?.scrollIntoView({ block: 'nearest' });
  });

  // A teacher's link fills in the URL.
  $effect(() => {
    if (session.imports.address) expanded = 'import';
  });
</script>

<div class="top wrap-row" bind:this={top}>
  {@render children()}
  <div class="tools">
    {#each offered as { id, icon, label } (id)}
      <button
        type="button"
        class="tool hstack"
        aria-expanded={expanded === id}
        onclick={() => (expanded = expanded === id ? undefined : id)}
      >
        <Icon name={icon} /><span>{label}</span>
      </button>
    {/each}
  </div>
</div>
{#if expanded === 'progress'}
  <SaveProgress {lessons} />
{:else if expanded === 'storage'}
  <LessonStorage {lessons} />
{:else if expanded === 'offline'}
  {#await import('./OfflinePaths.svelte') then { default: OfflinePaths }}<OfflinePaths {session} />{/await}
{:else if expanded === 'move'}
  <Panel title="Move your work">
    <p>Your work is stored only in this browser. Save a backup file here, then restore it on the other computer.</p>
    <div class="wrap-row">
      <button type="button" class="btn primary" onclick={() => (dialogs.backupOpen = true)}>Back up everything</button>
      <button type="button" class="btn" onclick={() => (dialogs.restore = {})}>Restore a backup…</button>
    </div>
  </Panel>
{/if}
<ImportedLessons {session} showsForm={expanded === 'import'} />

<style>
  .top {
    gap: 12px 16px;
  }

  .tools {
    display: grid;
    flex: 1 1 calc((100% - 32px) / 3);
    padding: 4px;
    border: 1px solid var(--line);
    border-radius: var(--r-l);
    background: var(--surface);
  }

  .tool {
    gap: 2px 10px;
    padding: 5px 12px;
    border-radius: var(--r-m);
    color: var(--accent);
    font-weight: 500;
  }

  .tool:hover,
  .tool[aria-expanded='true'] {
    background: var(--accent-soft);
  }

  @media (max-width: 900px) {
    .tools {
      grid-auto-flow: column;
    }

    .tool {
      flex-direction: column;
      padding-inline: 6px;
      font-size: var(--t-s);
      line-height: 1.3;
    }
  }
</style>
