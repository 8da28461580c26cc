<!-- Downloads the class's progress as a table. -->
<script lang="ts">
  import type { ClassStudent } from '../../../lessons/progress/class-list.ts';
  import { progressCsv } from '../../../lessons/progress/gradebook.ts';
  import { download } from '../../common/download.ts';
  import type { LessonSummary } from '../session/catalog.ts';

  let { students, lessons }: { students: readonly ClassStudent[]; lessons: readonly LessonSummary[] } = $props();

  const save = () => download('progress.csv', progressCsv(students, lessons), 'text/csv;charset=utf-8');
</script>

<button type="button" class="btn" onclick={save}>Download CSV</button>
