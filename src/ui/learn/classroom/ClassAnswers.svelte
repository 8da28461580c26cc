<!-- How a class answered each question at the first attempt. -->
<script lang="ts">
  import { tally } from '../../../lessons/progress/answers.ts';
  import type { Student } from '../../../lessons/progress/student.ts';
  import type { LessonSummary } from '../session/catalog.ts';

  let { students, lessons }: { students: readonly Student[]; lessons: readonly LessonSummary[] } = $props();

  const answered = $derived(
    lessons
      .map(({ id, title, language, questions = [] }) => ({
        id,
        title,
        language,
        rows: questions.flatMap((question) => {
          const answers = students
            .map(({ results }) => results[id]?.answers?.[question.id])
            .filter((each) => each !== undefined);
          return answers.length > 0
            ? [{ ...question, ...tally(question.choices, answers), total: answers.length }]
            : [];
        }),
      }))
      .filter(({ rows }) => rows.length > 0),
  );
</script>

{#if answered.length > 0}
  <!-- The answers are collapsed at first, because the board may be projected. -->
  <details>
    <summary>Answers to questions, at the first attempt</summary>
    <table>
      <thead>
        <tr><th scope="col">Question</th><th scope="col">Correct</th><th scope="col">Most popular wrong choice</th></tr>
      </thead>
      {#each answered as { id, title, language, rows } (id)}
        <tbody>
          <tr><th scope="rowgroup" colspan="3" {...language}>{title}</th></tr>
          {#each rows as row (row.id)}
            <tr>
              <td {...language}>{row.ask}</td>
              <td class="count">{row.correct} of {row.total}</td>
              <td>
                {#each row.popular.indexes as index (index)}
                  <p>
                    <span {...language}>{row.choices[index]?.text}</span> ({row.popular.count})
                  </p>
                {/each}
              </td>
            </tr>
          {/each}
        </tbody>
      {/each}
    </table>
  </details>
{/if}

<style>
  summary {
    padding: 6px 0;
    color: var(--ink);
    font-weight: 600;
    cursor: pointer;
  }

  table {
    max-width: 960px;
    border-collapse: collapse;
    font-size: var(--t-s);
  }

  th,
  td {
    padding: 6px 10px;
    border-bottom: 1px solid var(--line);
    text-align: left;
    vertical-align: top;
    overflow-wrap: break-word;
  }

  tbody th {
    color: var(--ink);
  }

  .count {
    white-space: nowrap;
  }
</style>
