<!-- Opens the export of a class's progress to an LMS. Without students, it offers to erase the stored IDs. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import type { ClassStudent } from '../../../lessons/progress/class-list.ts';
  import { progressSheet } from '../../../lessons/progress/lms/grade-sheet.ts';
  import { passFocusOn } from '../../common/preserve-focus.ts';
  import type { LessonSummary } from '../session/catalog.ts';
  import { gradebookIds } from './gradebook-ids.svelte.ts';

  let { students, lessons }: { students: readonly ClassStudent[]; lessons: readonly LessonSummary[] } = $props();
  let isOpen = $state(false);
  let countShown = $state(true);
  onMount(() => gradebookIds.follow());

  function erase(event: MouseEvent) {
    if (gradebookIds.erase()) void passFocusOn(event);
  }
</script>

{#if students.length > 0}
  <button type="button" class="btn" onclick={() => (isOpen = true)}>Export for Moodle or Canvas</button>
{:else if gradebookIds.hasIds}
  <button type="button" class="btn" onclick={erase}>Erase stored student IDs</button>
{/if}
{#if isOpen}
  {#await import('./LmsExport.svelte') then { default: LmsExport }}
    <LmsExport sheet={progressSheet(students, lessons, countShown)} name="progress" onclose={() => (isOpen = false)}>
      <p>A lesson’s grade is the percentage of its tasks that were passed. An exam paper’s is the best score.</p>
      <label><input type="checkbox" bind:checked={countShown} /> Count tasks that were solved with Show me</label>
    </LmsExport>
  {/await}
{/if}
