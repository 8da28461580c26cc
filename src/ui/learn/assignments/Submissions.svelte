<!-- For teachers: reruns a class's submission files and lists the results. Nothing is uploaded. -->
<script lang="ts">
  import { gradesCsv, stagesPassed } from '../../../lessons/assignment-grading/grading.ts';
  import { formatScores, maxSeed } from '../../../lessons/assignment-grading/outcome.ts';
  import { sharedIdWarning } from '../../../lessons/progress/class-list.ts';
  import { submissionSheet } from '../../../lessons/progress/lms/grade-sheet.ts';
  import { counted } from '../../common/counted.ts';
  import { download } from '../../common/download.ts';
  import Icon from '../../common/Icon.svelte';
  import { chosenFiles, droppedFiles, isFile } from '../../common/local-files.ts';
  import { passFocusOn } from '../../common/preserve-focus.ts';
  import Panel from '../content/Panel.svelte';
  import type { LessonSummary } from '../session/catalog.ts';
  import { classRun as run } from './class-run.svelte.ts';
  import UngradedFiles from './UngradedFiles.svelte';

  let { lessons }: { lessons: readonly LessonSummary[] } = $props();
  const assignments = $derived(lessons.flatMap(({ assignment }) => assignment ?? []));
  const total = $derived(run.entries.length);
  const isFinished = $derived(total > 0 && run.waiting === 0);
  let isExporting = $state(false);

  function clear(event: MouseEvent) {
    void passFocusOn(event);
    run.clear();
  }

  function changeSeed(field: HTMLInputElement) {
    const isConfirmed = () =>
      !run.entries.some(({ grades }) => grades) ||
      confirm('Discard the results and test all submissions with this seed?');
    if (field.reportValidity() && isConfirmed()) run.restart(field.valueAsNumber);
    else field.value = String(run.firstSeed);
  }
</script>

<Panel
  title="Grade submissions"
  ondrop={async (items) => run.add((await droppedFiles(items, Infinity)).filter(isFile), assignments)}
>
  <p>
    Open or drop your students' assignment submissions or <code translate="no">.ts</code> files. Every stage is tested again,
    with the same new seeds for all.
  </p>
  <div class="wrap-row">
    <button type="button" class="btn primary" onclick={async () => run.add(await chosenFiles(false), assignments)}>
      Open submissions
    </button>
    <label class="hstack">
      First seed <input
        class="field"
        type="number"
        required
        min="0"
        max={maxSeed}
        value={run.firstSeed}
        onchange={(event) => changeSeed(event.currentTarget)}
      />
    </label>
    {#if run.current}
      <button type="button" class="btn" onclick={() => run.cancel()}>Cancel</button>
    {:else if run.waiting > 0}
      <button type="button" class="btn" onclick={() => run.resume()}>Continue</button>
    {/if}
    {#if total > 0 && !run.current}
      <button
        type="button"
        class="btn"
        onclick={() =>
          download(`grades-${run.firstSeed}.csv`, gradesCsv(run.entries, run.firstSeed), 'text/csv;charset=utf-8')}
      >
        Download grades
      </button>
      {#if isFinished}
        <button type="button" class="btn" onclick={() => (isExporting = true)}>Export for Moodle or Canvas</button>
      {/if}
    {/if}
    {#if total > 0 || run.skipped.length > 0}
      <button type="button" class="btn" onclick={clear}>Clear</button>
    {/if}
  </div>
  <p class="text-muted">
    To repeat a run, enter its first seed. Reference solutions are public in Drydock's source code, so a pass does not
    show who wrote a program. For an autograder, use <code translate="no">drydock grade</code>.
  </p>
  {#if run.problem}<p class="text-error" role="alert">{run.problem}</p>{/if}
  <UngradedFiles />
  {#if total > 0}
    <p class="wrap-row">
      {#if run.current}
        <progress aria-label="Submissions tested" value={total - run.waiting} max={total}></progress>
      {/if}
      {total - run.waiting} of {counted(total, 'submission')} done.
    </p>
    <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
    <section class="scroll" tabindex="0" aria-label="Results">
      <table>
        <thead>
          <tr>
            <th scope="col">Student</th><th scope="col">Assignment</th><th scope="col">Stages</th><th scope="col">
              Details
            </th>
          </tr>
        </thead>
        <tbody>
          {#each run.entries as entry (entry)}
            {const { name, file, assignment, problem, grades } = $derived(entry)}
            {const idWarning = $derived(sharedIdWarning(entry, run.entries))}
            <tr>
              <th scope="row" translate="no">{name}<small>{file}</small></th>
              <td translate="no">{assignment}</td>
              <td class={['count', { done: grades && stagesPassed(grades) === grades.length }]}>
                {grades ? `${stagesPassed(grades)} of ${grades.length}` : ''}
              </td>
              <td class="details">
                {#if idWarning}<p><Icon name="warning" size={12} /> {idWarning}</p>{/if}
                {#each grades ?? [] as { stage, failure, scores } (stage)}
                  {#if failure}<p><b><code translate="no">{stage}</code></b> {failure}</p>{/if}
                  {#if scores.length > 0}<p><b><code translate="no">{stage}</code></b> {formatScores(scores)}</p>{/if}
                {:else}
                  <p class={{ 'text-error': problem }}>
                    {problem || (run.current?.entry === entry ? run.current.progress : 'Not tested yet.')}
                  </p>
                {/each}
              </td>
            </tr>
          {/each}
        </tbody>
      </table>
    </section>
  {/if}
</Panel>
{#if isExporting}
  {#await import('../classroom/LmsExport.svelte') then { default: LmsExport }}
    <LmsExport sheet={submissionSheet(run.entries)} name="grades-{run.firstSeed}" onclose={() => (isExporting = false)}>
      <p>
        An assignment’s grade is the percentage of its stages that passed. A file that could not be tested has none.
      </p>
    </LmsExport>
  {/await}
{/if}

<style>
  label {
    gap: 8px;
  }

  input {
    width: 15ch;
  }

  progress {
    accent-color: var(--accent);
  }

  table {
    width: 100%;
    border-collapse: collapse;
    font-size: var(--t-s);
  }

  th,
  td {
    padding: 6px 10px;
    border-bottom: 1px solid var(--line);
    text-align: left;
    vertical-align: top;
  }

  tbody th {
    width: 24ch;
    min-width: 14ch;
    color: var(--ink);
    overflow-wrap: anywhere;
  }

  small {
    display: block;
    color: var(--ink-3);
    font-weight: 400;
  }

  .count {
    white-space: nowrap;
  }

  .details {
    width: 60%;
    min-width: 36ch;
    overflow-wrap: anywhere;
  }

  .details :global(svg) {
    display: inline;
    vertical-align: -1px;
  }

  .done {
    color: var(--ready);
    font-weight: 600;
  }
</style>
