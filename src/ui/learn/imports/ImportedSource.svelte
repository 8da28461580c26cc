<!-- The imported lessons and exam tasks of one source, with their errors. -->
<script lang="ts">
  import type { ImportedLesson } from '../../../cluster/learner/imported-lesson.ts';
  import { counted } from '../../common/counted.ts';
  import Icon from '../../common/Icon.svelte';
  import LessonCard from '../content/LessonCard.svelte';
  import type { LessonSession } from '../session/session.svelte.ts';
  import { labelOf } from './importer.svelte.ts';

  interface Props {
    session: LessonSession;
    source: string;
    onremove: (lessons: readonly ImportedLesson[]) => void;
  }
  let { session, source, onremove }: Props = $props();
  const records = $derived(session.imports.from(source));
  /** Stays on screen while the list is read again, so that the page does not scroll. */
  let parsed = $state.raw<Awaited<ReturnType<LessonSession['catalog']['read']>>>();
  $effect(() => {
    void session.catalog.read(records).then((result) => (parsed = result));
  });
</script>

{#if parsed}
  {const { lessons, errors, examTasks = 0 } = $derived(parsed)}
  <p class="from wrap-row">
    <span>From <strong translate="no">{source}</strong></span>
    {#if records.length > 1}
      <button type="button" class="btn" aria-label="Remove all from {source}" onclick={() => onremove(records)}>
        Remove all
      </button>
    {/if}
  </p>
  {#if examTasks > 0}
    <p>
      {examTasks === 1 ? '1 exam task is' : `${examTasks} exam tasks are`} listed under <a href="#exams">Exams</a>.
    </p>
  {/if}
  {#if errors.length > 0}
    <div class="errors" role="alert">
      <p>{counted(errors.length, 'problem')} for the author to fix:</p>
      <ul>
        {#each errors as error (error)}<li><code translate="no">{error}</code></li>{/each}
      </ul>
    </div>
  {/if}
  <ul class="cards" aria-label="From {source}">
    {#each records as record (record.id)}
      {const lesson = $derived(lessons.find(({ id }) => id === record.id))}
      <li>
        <div class="fill-width" id="imported-{record.id}">
          {#if lesson}
            <LessonCard {session} {lesson} />
          {:else}
            <p class="other">
              <strong>{labelOf(record)}</strong>
            </p>
          {/if}
        </div>
        <button
          type="button"
          class="icon-btn"
          title="Remove"
          aria-label="Remove"
          aria-describedby="imported-{record.id}"
          onclick={() => onremove([record])}
        >
          <Icon name="trash" size={14} />
        </button>
      </li>
    {/each}
  </ul>
{:else}
  <p class="from">Loading {counted(records.length, 'lesson')} from <strong translate="no">{source}</strong>…</p>
{/if}

<style>
  .from,
  li {
    overflow-wrap: anywhere;
  }

  .cards {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(min(100%, 340px), 1fr));
    gap: 12px;
  }

  .cards li {
    display: flex;
    padding: 4px;
    border: 1px solid var(--line);
    border-radius: var(--r-m);
  }

  .icon-btn {
    margin-top: 4px;
  }

  .other {
    padding: 8px;
  }

  .errors {
    padding: 10px 14px;
    border-radius: var(--r-s);
    background: var(--failed-soft);
    color: var(--ink);
  }

  .errors li {
    margin-top: 4px;
  }
</style>
