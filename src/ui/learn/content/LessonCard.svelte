<!-- A button that opens a lesson, with its duration or progress, its summary and the key terms that match the search. -->
<script lang="ts">
  import { counted } from '../../common/counted.ts';
  import Icon from '../../common/Icon.svelte';
  import type { LessonSummary } from '../session/catalog.ts';
  import { isDone, isPending, passedOf, tasksOf } from '../session/progress.ts';
  import type { LessonSession } from '../session/session.svelte.ts';

  interface Props {
    session: LessonSession;
    lesson: LessonSummary;
    /** Numbers the lesson and its prerequisites. */
    course?: readonly LessonSummary[];
    search?: string;
    /** Moves the summary into a tooltip. */
    compact?: boolean;
  }
  let { session, lesson, course = [], search = '', compact = false }: Props = $props();
  const number = $derived(course.indexOf(lesson) + 1);
  const passed = $derived(passedOf(lesson));
  const done = $derived(isDone(lesson));
  const isOpen = $derived(session.id === lesson.id);
  const buildsOn = $derived.by(() => {
    const prerequisites = course.filter((each) => !done && lesson.after.includes(each.id) && isPending(each));
    if (prerequisites.length === 0) return '';
    const numbers = prerequisites.map((each) => course.indexOf(each) + 1);
    return `Builds on ${numbers.length > 1 ? 'lessons' : 'lesson'} ${numbers.join(', ')}.`;
  });
  const terms = $derived.by(() => {
    const words: string[] = search.toLowerCase().match(/\S+/g) ?? [];
    const hits = (term: string) => words.filter((word) => term.toLowerCase().includes(word)).length;
    const best = Math.max(1, ...lesson.terms.map(hits));
    return [...new Set(lesson.terms)].filter((term) => hits(term) === best);
  });
</script>

<button
  type="button"
  class={{ compact }}
  aria-current={isOpen || undefined}
  title={compact ? `${lesson.summary} ${buildsOn}`.trim() : undefined}
  onclick={() => session.open(lesson.id)}
>
  {#if number}<span class="number text-muted">{number}.</span>{/if}
  <strong {...lesson.language}>{lesson.title}</strong>
  <small class="status text-muted">
    {#if done}<b class="hstack"><Icon name="check" size={12} />completed</b>
    {:else if passed > 0}<b>{passed} of {tasksOf(lesson).length} tasks</b>
    {:else if !isOpen}{lesson.minutes ? `${lesson.minutes} min` : counted(lesson.tasks.length, 'step')}{/if}
    {#if isOpen}<b class="open">current</b>{/if}
  </small>
  {#if !compact}
    <span class="detail" {...lesson.language}>{lesson.summary} <span lang="en" dir="ltr">{buildsOn}</span></span>
  {/if}
  {#if terms.length > 0}
    <small class="detail text-muted wrap-row">
      Key terms: {#each terms as term (term)}<mark>{term}</mark>{/each}
    </small>
  {/if}
</button>

<style>
  button {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr) auto;
    align-items: baseline;
    width: 100%;
    padding: 8px;
    border-radius: var(--r-m);
    line-height: 1.4;
    text-align: left;
  }

  button:hover {
    background: var(--sunken);
  }

  button[aria-current] {
    background: var(--accent-soft);
  }

  .compact {
    padding-block: 5px;
  }

  .number {
    min-width: 26px;
  }

  strong {
    grid-column: 2;
    color: var(--ink);
    font-weight: 600;
  }

  .compact strong {
    font-weight: 450;
  }

  .status {
    display: grid;
    align-self: start;
    justify-items: end;
    margin: 1px 0 0 10px;
  }

  .detail {
    grid-column: 2 / -1;
    gap: 4px;
    margin-top: 3px;
  }

  mark {
    padding: 0 6px;
    border-radius: var(--r-s);
    background: var(--accent-soft);
    color: var(--ink);
  }

  b {
    gap: 3px;
    color: var(--ready);
    font-weight: 600;
  }

  .open {
    color: var(--accent);
  }

  @media (max-width: 820px) {
    .compact {
      padding-block: 11px;
    }
  }
</style>
