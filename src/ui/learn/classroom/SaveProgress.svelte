<!-- Saves a student's progress as a file to hand in. -->
<script lang="ts">
  import { writeProgress } from '../../../lessons/progress/progress-file.ts';
  import { download } from '../../common/download.ts';
  import { readStored, writeStored } from '../../state/local-storage.ts';
  import { pageNow } from '../../state/page-time.ts';
  import Panel from '../content/Panel.svelte';
  import { paperScores } from '../exams/results.ts';
  import type { LessonSummary } from '../session/catalog.ts';
  import { workOf } from '../session/progress.ts';
  import { studentId } from '../session/student-id.ts';

  let { lessons }: { lessons: readonly LessonSummary[] } = $props();
  let name = $state(readStored('student-name', ''));

  function save(event: SubmitEvent) {
    event.preventDefault();
    writeStored('student-name', name);
    const exams = paperScores();
    const text = writeProgress(name.trim(), new Date(pageNow()), lessons, workOf, studentId(), exams);
    const nameSlug = name.trim().replace(/[^\p{L}\p{N}]+/gu, '-');
    download(`progress-${nameSlug}-${studentId()}.json`, text, 'application/json');
  }
</script>

<Panel title="Hand in your progress">
  <p>
    Save your passed tasks, answers and exam scores as a file, and send it to your teacher.
    {#if lessons.some(({ assignment }) => assignment)}
      Hand in programs under <a href="#assignments"> Assignments </a>.
    {/if}
  </p>
  <form class="wrap-row" onsubmit={save}>
    <input
      class="field"
      required
      maxlength="80"
      pattern=".*\S.*"
      bind:value={name}
      placeholder="Your name"
      aria-label="Your name"
      autocomplete="name"
    />
    <button type="submit" class="btn primary">Save my progress</button>
  </form>
</Panel>
