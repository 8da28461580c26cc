<!-- Reviews a task without a cluster: the learner recalls how to solve it, and compares that with the solution. -->
<script lang="ts">
  import type { PublishedCourse } from '../../../lessons/courses/published.ts';
  import type { TaskCard } from '../../../lessons/review/card.ts';
  import type { ReviewItem } from '../../../lessons/review/schedule.ts';
  import { loadBank, newPaper } from '../exams/papers.ts';

  interface Props {
    course: PublishedCourse;
    item: ReviewItem;
    task: TaskCard;
    onassess: (isRecalled: boolean) => void;
    onskip: () => void;
  }
  let { course, item, task, onassess, onskip }: Props = $props();
  let revealed = $state(false);

  /** One of the course's exam tasks on this lesson. They take turns from one review to the next. */
  async function findPractice() {
    const bank = course.exams.length > 0 ? await loadBank().catch(() => []) : [];
    const found = bank.flatMap(({ id, title, revisit, domains }) => {
      const exam = course.exams.find((name) => domains[name]);
      return exam && revisit === item.lesson.id ? { id, title, exam } : [];
    });
    return found[(item.result?.reviews ?? 0) % found.length];
  }
</script>

<div class="task outlined">
  <p class="kind">Task</p>
  <p><strong>{@html task.title}</strong></p>
  <label>
    How would you do it? Write the commands or the main steps from memory.
    <textarea class="field mono" translate="no" rows="3" spellcheck="false" autocapitalize="off"></textarea>
  </label>
  {#if revealed}
    <section tabindex="-1" aria-label="Solution" {@attach (section) => section.focus()}>
      {#if task.hints.length > 0}<p class="kind">Hints</p>{/if}
      {#each task.hints as hint, i (i)}<p>{@html hint}</p>{/each}
      <p class="kind">One solution</p>
      {#each task.actions as { why, files, command, instruction }, i (i)}
        {#if why}<p>{why}</p>{/if}
        {#each files as { name, text } (name)}
          <details>
            <summary translate="no">{name}</summary>
            <pre class="mono" translate="no">{text}</pre>
          </details>
        {/each}
        {#if command}<pre class="mono" translate="no">{command}</pre>{/if}
        {#if instruction}<p>{instruction}</p>{/if}
      {:else}
        <p>The lesson has no commands for this task. Compare your answer with the text from the lesson.</p>
      {/each}
    </section>
  {/if}
</div>
{#if revealed}
  <p class="wrap-row">
    <button type="button" class="btn" onclick={() => onassess(true)}>I knew how</button>
    <button type="button" class="btn" onclick={() => onassess(false)}>Not yet</button>
  </p>
  {#await findPractice() then practice}
    {#if practice}
      <p class="practice">
        To practise this topic in a cluster, try the exam task
        <a href="#{newPaper(practice.exam, practice.id)}">{practice.title}</a>.
      </p>
    {/if}
  {/await}
{:else}
  <p class="wrap-row">
    <button type="button" class="btn primary" onclick={() => (revealed = true)}>Show the solution</button>
    <button type="button" class="btn" onclick={onskip}>Skip</button>
  </p>
{/if}

<style>
  .task,
  section,
  label {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 6px;
    outline: none;
  }

  .task {
    margin: 4px 0 16px;
    padding: 10px 14px 12px;
    border-left: 3px solid var(--accent);
    border-radius: var(--r-s);
    color: var(--ink);
  }

  .kind {
    color: var(--accent);
    font-size: var(--t-s);
    font-weight: 600;
  }

  textarea {
    height: auto;
    padding-block: 6px;
    resize: vertical;
  }

  pre {
    padding: 6px 10px;
    border-radius: var(--r-s);
    background: var(--sunken);
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }

  summary {
    min-height: 24px;
    color: var(--accent);
    cursor: pointer;
  }

  .wrap-row {
    gap: 8px;
  }

  .practice {
    margin-top: 12px;
  }
</style>
