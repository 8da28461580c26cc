<!--
  Class progress without a server: students save a file, and the teacher opens them all as a table. Nothing is uploaded.
-->
<script lang="ts">
  import { isPractice } from '../../../lessons/exams/paper-id.ts';
  import { scoreOf } from '../../../lessons/exams/result.ts';
  import { newestOf, readStudent, type Student, toCsv, withDistinctNames, writeProgress } from '../../../lessons/progress/progress-file.ts';
  import { messageOf } from '../../../lib/errors.ts';
  import { download } from '../../common/download.ts';
  import { chosenFiles, droppedFiles, isFile, type LocalFile } from '../../common/local-files.ts';
  import { readStored, writeStored } from '../../state/local-storage.ts';
  import { pageNow } from '../../state/page-time.ts';
  import { listResults } from '../exams/results.ts';
  import type { LessonSummary } from '../session/catalog.ts';
  import { progressOf } from '../session/progress.ts';
  import type { LessonSession } from '../session/session.svelte.ts';
  import { studentId } from '../session/student-id.ts';
  import ClassTable from './ClassTable.svelte';

  let { session, lessons }: { session: LessonSession; lessons: readonly LessonSummary[] } = $props();
  let name = $state(readStored('student-name', ''));
  let files = $state.raw<readonly Student[]>([]);
  const students = $derived(withDistinctNames(newestOf(files)));
  let problems = $state.raw<readonly string[]>([]);

  const allLessons = async () => [...lessons, ...(await session.imports.list()).lessons];
  let known = $state.raw<readonly LessonSummary[]>([]);
  const started = $derived(known.filter(({ id }) => students.some(({ results }) => results[id])));

  async function save(event: SubmitEvent) {
    event.preventDefault();
    writeStored('student-name', name);
    const exams = listResults().filter(({ paper }) => !isPractice(paper)).map(({ result }) => ({ paper: result.paper, score: scoreOf(result.tasks) }));
    const text = writeProgress(name.trim(), new Date(pageNow()), await allLessons(), progressOf, studentId(), exams);
    download(`progress-${name.trim().replace(/[^\p{L}\p{N}]+/gu, '-')}-${studentId()}.json`, text, 'application/json');
  }

  async function load(found: readonly LocalFile[]) {
    if (found.length === 0) return;
    known = await allLessons();
    const read: Student[] = [];
    const errors: string[] = [];
    for (const { name: file, file: content } of found)
      try {
        if (content.size > 200_000) throw new Error('is not a progress file');
        read.push(readStudent(new Uint8Array(await content.arrayBuffer()), known));
      } catch (error) {
        errors.push(`${file} ${messageOf(error)}.`);
      }
    files = [...files, ...read];
    problems = errors;
  }

  async function drop(event: DragEvent) {
    if (!event.dataTransfer?.types.includes('Files')) return;
    event.preventDefault();
    event.stopPropagation();
    await load((await droppedFiles(event.dataTransfer.items)).filter(isFile));
  }
</script>

<section class="class" aria-label="Progress files" data-drops ondragover={(event) => event.preventDefault()} ondrop={drop}>
  <h3>Progress files</h3>
  <div class="roles wrap-row">
    <form onsubmit={save}>
      <p>Students: save your progress as a file to hand in.</p>
      <span class="wrap-row">
        <input required maxlength="80" pattern=".*\S.*" bind:value={name} placeholder="Your name" aria-label="Your name" autocomplete="name" />
        <button type="submit" class="btn">Save my progress</button>
      </span>
    </form>
    <div>
      <p>Teachers: open or drop your students' progress files here.</p>
      <span class="wrap-row">
        <button type="button" class="btn" onclick={async () => load(await chosenFiles(false))}>Open progress files</button>
        {#if students.length > 0}
          <button type="button" class="btn" onclick={() => download('progress.csv', toCsv(students, started), 'text/csv;charset=utf-8')}>Download CSV</button>
          <button type="button" class="btn" onclick={() => (files = [])}>Clear</button>
        {/if}
      </span>
    </div>
  </div>
  {#each problems as problem, i (i)}<p class="problem" role="alert">{problem}</p>{/each}
  {#if students.length > 0}<ClassTable {students} lessons={started} />{/if}
</section>

<style>
  .class {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 10px;
    margin-top: 28px;
    padding-top: 18px;
    border-top: 1px solid var(--line);
  }

  h3 {
    color: var(--ink);
    font-size: var(--t-l);
    font-weight: 650;
  }

  .roles {
    gap: 16px 48px;
  }

  .roles p {
    margin-bottom: 8px;
  }

  span {
    gap: 8px;
  }

  input {
    width: 20ch;
    height: 28px;
    padding: 0 10px;
    border: 1px solid var(--line-2);
    border-radius: var(--r-s);
    background: var(--surface);
  }

  .problem {
    color: var(--failed);
    overflow-wrap: anywhere;
  }

  @media (max-width: 820px) {
    .btn,
    input {
      min-height: 40px;
    }

    input {
      font-size: 16px;
    }
  }
</style>
