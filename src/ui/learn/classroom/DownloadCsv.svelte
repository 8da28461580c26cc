<!-- Downloads the class's progress, with the columns that the teacher's gradebook expects. -->
<script lang="ts">
  import { siteCourse } from '../../../cluster/storage/site/course.ts';
  import { type Layout, progressCsv } from '../../../lessons/progress/gradebook/gradebook.ts';
  import type { Student } from '../../../lessons/progress/progress-file.ts';
  import { download } from '../../common/download.ts';
  import type { LessonSummary } from '../session/catalog.ts';

  let { students, lessons }: { students: readonly Student[]; lessons: readonly LessonSummary[] } = $props();
  let layout = $state<Layout>('fixed');

  function save() {
    const csv = progressCsv(students, { lessons, isBundledCourse: !siteCourse }, layout);
    download('progress.csv', csv, 'text/csv;charset=utf-8');
  }
</script>

<button type="button" class="btn" onclick={save}>Download CSV</button>
<select class="field" aria-label="Columns of the CSV file" bind:value={layout}>
  <option value="fixed">Fixed columns</option>
  <option value="0.6">Columns of Drydock 0.6</option>
  <option value="0.5">Columns of Drydock 0.5</option>
</select>

<style>
  select {
    width: auto;
  }
</style>
