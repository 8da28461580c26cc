<!-- For teachers: shows students' progress files as a table. Nothing is uploaded. -->
<script lang="ts">
  import { messageOf } from '../../../base/lib/errors.ts';
  import { classOf } from '../../../lessons/progress/class-list.ts';
  import { type ProgressFile, readProgressFile } from '../../../lessons/progress/progress-file.ts';
  import { chosenFiles, droppedFiles, isFile, type LocalFile } from '../../common/local-files.ts';
  import { passFocusOn } from '../../common/preserve-focus.ts';
  import Panel from '../content/Panel.svelte';
  import type { LessonSummary } from '../session/catalog.ts';
  import ClassTable from './ClassTable.svelte';
  import DownloadCsv from './DownloadCsv.svelte';
  import ExportProgress from './ExportProgress.svelte';

  let { lessons }: { lessons: readonly LessonSummary[] } = $props();
  let files = $state.raw<readonly ProgressFile[]>([]);
  const students = $derived(classOf(files, lessons));
  let problems = $state.raw<readonly string[]>([]);
  const started = $derived(lessons.filter(({ id }) => students.some(({ results }) => results[id])));

  function clear(event: MouseEvent) {
    void passFocusOn(event);
    files = [];
    problems = [];
  }

  async function load(found: readonly LocalFile[]) {
    if (found.length === 0) return;
    const read: ProgressFile[] = [];
    const errors: string[] = [];
    for (const { name: file, file: content } of found)
      try {
        read.push(await readProgressFile(file, content));
      } catch (error) {
        errors.push(`${file} ${messageOf(error)}.`);
      }
    files = [...files, ...read];
    problems = [...new Set([...problems, ...errors])];
  }
</script>

<Panel
  title="Review class progress"
  ondrop={async (items) => load((await droppedFiles(items, Infinity)).filter(isFile))}
>
  <p>
    Open or drop the files that students saved with <em>Hand in my progress</em>, to see their tasks, answers and exam
    scores.
  </p>
  <div class="wrap-row">
    <button type="button" class="btn primary" onclick={async () => load(await chosenFiles(false))}>
      Open progress files
    </button>
    {#if students.length > 0}<DownloadCsv {students} {lessons} />{/if}
    <ExportProgress {students} {lessons} />
    {#if students.length > 0 || problems.length > 0}
      <button type="button" class="btn" onclick={clear}>Clear</button>
    {/if}
  </div>
  {#each problems as problem, i (i)}<p class="text-error" role="alert">{problem}</p>{/each}
  {#if students.length > 0}<ClassTable {students} lessons={started} />{/if}
</Panel>
