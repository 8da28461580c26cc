<!-- Saves a student's progress as a file to hand in. -->
<script lang="ts">
  import { writeProgress } from '../../../lessons/progress/progress-file.ts';
  import { download } from '../../common/download.ts';
  import HandInForm from '../../learners/HandInForm.svelte';
  import { pageNow } from '../../state/page-time.ts';
  import Panel from '../content/Panel.svelte';
  import { paperScores } from '../exams/results.ts';
  import type { LessonSummary } from '../session/catalog.ts';
  import { workOf } from '../session/progress.ts';
  import { studentId } from '../session/student-id.ts';

  let { lessons }: { lessons: readonly LessonSummary[] } = $props();

  function save(name: string) {
    const exams = paperScores();
    const text = writeProgress(name, new Date(pageNow()), lessons, workOf, studentId(), exams);
    const nameSlug = name.replace(/[^\p{L}\p{N}]+/gu, '-');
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
  <HandInForm label="Save my progress" isPrimary onsave={save} />
</Panel>
