<!-- Class progress: one row per student, one column per lesson. -->
<script lang="ts">
  import { onDestroy } from 'svelte';
  import { isCorrect } from '../../../lessons/progress/answers.ts';
  import { type ClassStudent, warningsOf } from '../../../lessons/progress/class-list.ts';
  import { counted } from '../../common/counted.ts';
  import Icon from '../../common/Icon.svelte';
  import { passFocusOn } from '../../common/preserve-focus.ts';
  import type { LessonSummary } from '../session/catalog.ts';
  import ClassAnswers from './ClassAnswers.svelte';

  interface Props {
    students: readonly (ClassStudent & { id?: string; quiet?: boolean })[];
    /** Lessons that at least one student has started. */
    lessons: readonly LessonSummary[];
    onremove?: (id: string) => void;
  }
  let { students, lessons, onremove }: Props = $props();
  const hasExams = $derived(students.some(({ exams }) => exams));
  const hasWarnings = $derived(students.some((student) => warningsOf(student).length > 0));
  /** Older ones are collapsed. */
  const shownExams = 5;

  function savedOn(saved: string): string {
    const time = Date.parse(saved);
    return time ? `, saved ${new Date(time).toLocaleString('en', { dateStyle: 'medium', timeStyle: 'short' })}` : '';
  }

  /** A row stays until the server reports that its student is gone. */
  let removing = $state.raw<{ id: string; onGone: () => void }>();
  $effect(() => {
    if (!students.some(({ id }) => id === removing?.id)) removing?.onGone();
  });
  // The table goes with its last row.
  onDestroy(() => removing?.onGone());

  function remove(name: string, id: string, event: MouseEvent) {
    if (!confirm(`Remove ${name} from the board and block their updates?`)) return;
    const removal = new Promise<void>((onGone) => (removing = { id, onGone }));
    void passFocusOn(event, removal);
    onremove?.(id);
  }

  function effort({ minutes, helped }: { minutes: number; helped: number }): string {
    const parts: string[] = [];
    if (minutes > 0) parts.push(`${minutes} min`);
    if (helped > 0) parts.push(`${helped} with Show me`);
    return parts.join(' · ');
  }

  function score({ id, questions = [] }: LessonSummary, { results }: ClassStudent): string {
    const graded = questions.flatMap((question) => {
      const answer = results[id]?.answers?.[question.id];
      return answer === undefined ? [] : [isCorrect(question.choices, answer)];
    });
    return graded.length > 0 ? `Answers: ${graded.filter(Boolean).length} of ${graded.length} correct` : '';
  }
</script>

<!-- svelte-ignore a11y_no_noninteractive_tabindex -->
<section class="scroll" tabindex="0" aria-label="Class progress">
  <table>
    <thead>
      <tr>
        <th scope="col">Student</th>
        {#if hasWarnings}<th scope="col">Warnings</th>{/if}
        {#if hasExams}<th scope="col">Practice exams</th>{/if}
        {#each lessons as lesson (lesson.id)}<th scope="col">
            <span {...lesson.language}>{lesson.title}</span>
          </th>{/each}
      </tr>
    </thead>
    <tbody>
      {#each students as student, i (student.id ?? i)}
        <tr>
          <th
            scope="row"
            class={{ quiet: student.quiet }}
            title={student.quiet ? 'No update from this student for several minutes' : undefined}
          >
            <bdi translate="no">{student.name}</bdi>
            {#if onremove && student.id}
              <button
                type="button"
                class="icon-btn"
                aria-label="Remove {student.name} from the board"
                title="Remove from the board"
                onclick={(event) => remove(student.name, student.id ?? '', event)}
              >
                <Icon name="close" size={12} />
              </button>
            {/if}
            {#if student.quiet}<small>No recent update</small>{/if}
            {#if student.files.length > 0}
              <details>
                <summary>{counted(student.files.length, 'file')}</summary>
                {#each student.files as { path, saved }, at (at)}
                  <small><bdi translate="no">{path}</bdi>{savedOn(saved)}</small>
                {/each}
              </details>
            {/if}
          </th>
          {#if hasWarnings}
            <td class="warnings">
              {#each warningsOf(student) as warning (warning)}<p><Icon name="warning" size={12} /> {warning}</p>{/each}
            </td>
          {/if}
          {#if hasExams}
            {const exams = $derived(student.exams ?? [])}
            <td>
              {#each exams.slice(0, shownExams) as exam, at (at)}<div>{exam}</div>{/each}
              {#if exams.length > shownExams}
                <details>
                  <summary>{counted(exams.length - shownExams, 'older result')}</summary>
                  {#each exams.slice(shownExams) as exam, at (at)}<div>{exam}</div>{/each}
                </details>
              {/if}
            </td>
          {/if}
          {#each lessons as lesson (lesson.id)}
            {const result = $derived(student.results[lesson.id])}
            {#if result}
              {const isDone = $derived(result.passed === result.tasks)}
              <td class={{ done: isDone }}>
                {result.passed}/{result.tasks}
                {#if isDone}<Icon name="check" size={12} />{/if}
                <small>
                  {effort(result)}
                </small>
                <small>{score(lesson, student)}</small>
              </td>
            {:else}
              <td></td>
            {/if}
          {/each}
        </tr>
      {/each}
    </tbody>
  </table>
</section>
<ClassAnswers {students} {lessons} />

<style>
  .scroll {
    overflow-x: auto;
  }

  table {
    border-collapse: collapse;
    font-size: var(--t-s);
  }

  th,
  td {
    padding: 6px 10px;
    border-bottom: 1px solid var(--line);
    text-align: left;
    vertical-align: top;
    white-space: nowrap;
  }

  thead th {
    vertical-align: bottom;
  }

  thead th span {
    display: block;
    max-width: 14ch;
    white-space: normal;
  }

  tbody th {
    position: sticky;
    left: 0;
    min-width: 16ch;
    max-width: min(32ch, 45vw);
    white-space: normal;
    overflow-wrap: anywhere;
    background: var(--raised);
    color: var(--ink);
  }

  .done {
    color: var(--ready);
    font-weight: 600;
  }

  .warnings {
    min-width: 26ch;
    max-width: 40ch;
    white-space: normal;
    overflow-wrap: anywhere;
  }

  details small + small {
    margin-top: 4px;
  }

  summary {
    min-height: 24px;
    color: var(--ink-3);
    font-weight: 400;
    line-height: 24px;
    white-space: nowrap;
    cursor: pointer;
  }

  .warnings :global(svg),
  .done :global(svg) {
    display: inline;
    vertical-align: -1px;
  }

  small {
    display: block;
    color: var(--ink-3);
    font-weight: 400;
  }

  .quiet {
    color: var(--ink-3);
    font-weight: 400;
  }

  .icon-btn {
    width: 24px;
    height: 24px;
    margin-block: -4px;
    vertical-align: middle;
  }
</style>
