<!-- Chooses the columns of an export. Each one becomes a grade item or an assignment in the LMS. -->
<script lang="ts">
  import type { GradeSheet } from '../../../lessons/progress/lms/grade-sheet.ts';
  import { counted } from '../../common/counted.ts';

  let { sheet, omitted = $bindable() }: { sheet: GradeSheet; omitted: readonly string[] } = $props();
  const chosenCount = $derived(sheet.columns.filter(({ id }) => !omitted.includes(id)).length);

  function choose(id: string, isChosen: boolean) {
    omitted = isChosen ? omitted.filter((each) => each !== id) : [...omitted, id];
  }
</script>

<details>
  <summary>Columns: {chosenCount} of {sheet.columns.length}</summary>
  <div class="wrap-row">
    <button type="button" class="btn" onclick={() => (omitted = [])}>Select all</button>
    <button type="button" class="btn" onclick={() => (omitted = sheet.columns.map(({ id }) => id))}>Select none</button>
  </div>
  <ul class="scroll">
    {#each sheet.columns as { id, title } (id)}
      {const gradeCount = $derived(sheet.rows.filter(({ grades }) => grades.has(id)).length)}
      <li>
        <label>
          <input type="checkbox" bind:checked={() => !omitted.includes(id), (isChosen) => choose(id, isChosen)} />
          <span><bdi>{title}</bdi> <span class="text-muted">({counted(gradeCount, 'grade')})</span></span>
        </label>
      </li>
    {/each}
  </ul>
</details>

<style>
  ul {
    max-height: 200px;
    margin-top: 6px;
    overflow-wrap: anywhere;
  }
</style>
