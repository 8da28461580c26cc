<!-- A lesson in the overview: summary, duration, progress, and the key terms that match the search. -->
<script lang="ts">
  import { counted } from '../../common/counted.ts';
  import type { LessonSummary } from '../session/catalog.ts';
  import { isDone, passedOf, tasksOf } from '../session/progress.ts';

  interface Props {
    lesson: LessonSummary;
    /** Its position in the whole course. */
    number?: number;
    /** The numbers of its unfinished prerequisites. */
    prerequisites?: readonly number[];
    search?: string;
    onopen: () => void;
  }
  let { lesson, number, prerequisites = [], search = '', onopen }: Props = $props();
  const tasks = $derived(tasksOf(lesson).length);
  const passed = $derived(passedOf(lesson));
  const done = $derived(isDone(lesson));
  const terms = $derived.by(() => {
    const words: string[] = search.toLowerCase().match(/\S+/g) ?? [];
    const hits = (term: string) => words.filter((word) => term.toLowerCase().includes(word)).length;
    const best = Math.max(1, ...lesson.terms.map(hits));
    return [...new Set(lesson.terms)].filter((term) => hits(term) === best);
  });
</script>

<button type="button" class="card" class:done onclick={onopen}>
  <strong>{number ? `${number}. ` : ''}{lesson.title}</strong>
  <span>{lesson.summary}</span>
  {#if terms.length > 0}<small class="terms text-muted wrap-row">Key terms: {#each terms as term (term)}<mark>{term}</mark>{/each}</small>{/if}
  <small class="text-muted">
    {lesson.minutes ? counted(lesson.minutes, 'minute') : counted(lesson.tasks.length, 'step')}{#if done}<b>&nbsp;· completed</b>{:else if passed > 0}<b>&nbsp;· {passed} of {tasks} tasks</b>{/if}
    {#if prerequisites.length > 0 && !done}· builds on {prerequisites.length > 1 ? 'lessons' : 'lesson'} {prerequisites.join(', ')}{/if}
  </small>
  {#if passed > 0}<progress value={passed} max={tasks} aria-label="Tasks passed"></progress>{/if}
</button>

<style>
  .card {
    display: grid;
    grid-template-rows: auto 1fr auto;
    align-content: start;
    gap: 5px;
    padding: 14px 16px;
    border: 1px solid var(--line-2);
    border-radius: var(--r-m);
    background: var(--surface);
    text-align: left;
  }

  .card:hover {
    border-color: var(--accent);
  }

  .card.done {
    border-color: var(--ready);
  }

  .card strong {
    color: var(--ink);
    font-size: 14px;
  }

  .terms {
    gap: 4px;
  }

  mark {
    padding: 0 6px;
    border-radius: var(--r-s);
    background: var(--accent-soft);
    color: var(--ink);
  }

  b {
    color: var(--ready);
    font-weight: 600;
  }

  progress {
    appearance: none;
    width: 100%;
    height: 4px;
    border: 0;
    border-radius: 2px;
    background: var(--line);
  }

  progress::-webkit-progress-bar {
    border-radius: 2px;
    background: var(--line);
  }

  /* a browser drops a rule that lists another vendor's pseudo-element */
  progress::-webkit-progress-value {
    border-radius: 2px;
    background: var(--ready);
  }

  progress::-moz-progress-bar {
    border-radius: 2px;
    background: var(--ready);
  }
</style>
