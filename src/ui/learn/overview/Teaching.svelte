<!-- The teacher's tools, and the manual's pages for teachers. -->
<script lang="ts">
  import { manualUrl } from '../../../base/lib/manual.ts';
  import Submissions from '../assignments/Submissions.svelte';
  import ClassFiles from '../classroom/ClassFiles.svelte';
  import Panel from '../content/Panel.svelte';
  import type { LessonSummary } from '../session/catalog.ts';

  let { lessons, imported }: { lessons: readonly LessonSummary[]; imported: readonly LessonSummary[] } = $props();
  const guides = {
    'Plan a course': manualUrl('teaching/teaching.md'),
    'Follow a class live': manualUrl('teaching/classes.md'),
    'Write lessons': manualUrl('teaching/lessons.md'),
    'Publish a course site': manualUrl('teaching/courses.md'),
  };
</script>

<div>
  <h2>Teaching</h2>
  <p>Your students' files are read on this computer. Nothing is uploaded.</p>
</div>
{#if lessons.some(({ assignment }) => assignment)}<Submissions {lessons} />{/if}
<ClassFiles lessons={[...lessons, ...imported]} />
<Panel title="In the manual">
  <ul class="wrap-row">
    {#each Object.entries(guides) as [title, href] (href)}
      <li>
        <a {href} target="_blank" rel="noopener">{title}</a>
      </li>
    {/each}
  </ul>
</Panel>

<style>
  li {
    margin-right: 16px;
  }
</style>
