<!-- Exports a grade sheet for Moodle or Canvas. Leaving out, combining or overruling the roster needs the teacher's agreement. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { GradeRow, GradeSheet } from '../../../lessons/progress/lms/grade-sheet.ts';
  import { groupById, lmsCsv } from '../../../lessons/progress/lms/lms-csv.ts';
  import { canvasFields, idKindOf, moodleFields } from '../../../lessons/progress/lms/target.ts';
  import { announce } from '../../common/announce.ts';
  import { counted } from '../../common/counted.ts';
  import Dialog from '../../common/Dialog.svelte';
  import { download } from '../../common/download.ts';
  import GradeColumns from './GradeColumns.svelte';
  import { gradebookIds as store } from './gradebook-ids.svelte.ts';
  import { OpenRoster } from './open-roster.svelte.ts';
  import StudentIds from './StudentIds.svelte';

  interface Props {
    sheet: GradeSheet;
    /** The start of the file's name. */
    name: string;
    onclose: () => void;
    /** Explains the grades. */
    children: Snippet;
  }
  let { sheet, name, onclose, children }: Props = $props();
  let studentIds: StudentIds | undefined;
  const roster = new OpenRoster(() => sheet.rows);
  let omittedColumns = $state.raw<readonly string[]>([]);
  const columns = $derived(sheet.columns.filter(({ id }) => !omittedColumns.includes(id)));
  const { recipients, unidentified } = $derived(groupById(sheet.rows, store.ids, store.target));
  const shared = $derived(recipients.filter(({ rows }) => rows.length > 1));

  const contradicted = $derived(recipients.flatMap(({ rows }) => rows).filter((row) => roster.contradicts(row)));

  // An agreement describes its rows, so it lapses when one changes, or when another student joins the live board.
  const describe = ({ key }: GradeRow) => JSON.stringify([key, idKindOf(store.target), store.ids.get(key)]);
  let agreedToOmit = $state.raw<readonly string[]>([]);
  let agreedToCombine = $state.raw<readonly string[]>([]);
  /** Also lapses with another roster or other columns. */
  let agreedToOverrule = $derived.by((): readonly string[] => {
    void roster.entries;
    return [];
  });
  const toOmit = $derived(unidentified.map(describe));
  const toCombine = $derived(shared.map(({ rows }) => rows.map(describe).join()));
  const toOverrule = $derived(contradicted.map(describe));
  const mayOmit = $derived(toOmit.every((row) => agreedToOmit.includes(row)));
  const mayCombine = $derived(toCombine.every((rows) => agreedToCombine.includes(rows)));
  const mayOverrule = $derived(toOverrule.every((row) => agreedToOverrule.includes(row)));

  const obstacle = $derived.by(() => {
    if (sheet.columns.length === 0) return 'There are no grades yet.';
    if (columns.length === 0) return 'Choose at least one column.';
    if (recipients.length === 0) return 'Give at least one student an ID.';
    if (roster.table && !roster.entries) return 'Choose the roster’s name and ID columns, or close it.';
    if (!mayOverrule) return 'Correct the IDs that the roster contradicts, or agree to export them.';
    if (!mayOmit) return 'Give every row an ID, or agree to leave the others out.';
    return mayCombine ? '' : 'Correct the shared IDs, or agree to combine their rows.';
  });
  const summary = $derived(`${counted(recipients.length, 'student')}, ${counted(columns.length, 'grade column')}.`);

  /** The panel behind the dialog would take a dropped roster for a student's file. */
  function drop(event: DragEvent) {
    if (!event.dataTransfer?.types.includes('Files')) return;
    event.preventDefault();
    event.stopPropagation();
    void studentIds?.open(event.dataTransfer.files[0]);
  }

  function save() {
    if (obstacle) return announce(obstacle);
    download(`${name}-${store.target.lms}.csv`, lmsCsv(recipients, columns, store.target), 'text/csv;charset=utf-8');
    announce(`Downloaded: ${summary}`);
  }
</script>

<Dialog title="Export for Moodle or Canvas" width={1020} {onclose}>
  <section
    aria-label="Export"
    class="export vstack"
    data-drops
    ondragover={(event) => event.preventDefault()}
    ondrop={drop}
  >
    <div class="wrap-row">
      <label>
        Import into
        <select class="field" bind:value={() => store.target.lms, (lms) => store.setTarget({ lms })}>
          <option value="moodle" translate="no">Moodle</option>
          <option value="canvas" translate="no">Canvas</option>
        </select>
      </label>
      {#if store.target.lms === 'canvas'}
        <label>
          Kind of ID
          <select
            class="field"
            bind:value={() => store.target.canvasField, (canvasField) => store.setTarget({ canvasField })}
          >
            {#each canvasFields as field (field)}<option value={field} translate="no">{field}</option>{/each}
          </select>
        </label>
      {:else}
        <label>
          Kind of ID
          <select
            class="field"
            bind:value={() => store.target.moodleField, (moodleField) => store.setTarget({ moodleField })}
          >
            {#each moodleFields as field (field)}<option value={field} translate="no">{field}</option>{/each}
          </select>
        </label>
      {/if}
      <p class="text-secondary">Each kind has its own list of IDs.</p>
    </div>

    <h3>Student IDs</h3>
    <StudentIds rows={sheet.rows} {shared} {roster} bind:this={studentIds} />

    <h3>Grades</h3>
    {@render children()}
    <GradeColumns {sheet} bind:omitted={omittedColumns} />

    <footer class="vstack">
      {#if toOverrule.length > 0}
        <label>
          <input
            type="checkbox"
            bind:checked={() => mayOverrule, (agrees) => (agreedToOverrule = agrees ? toOverrule : [])}
          />
          Export the {counted(toOverrule.length, 'ID')} that the roster contradicts
        </label>
      {/if}
      {#if unidentified.length > 0 && recipients.length > 0}
        <label>
          <input type="checkbox" bind:checked={() => mayOmit, (agrees) => (agreedToOmit = agrees ? toOmit : [])} />
          Leave out the {counted(unidentified.length, 'row')} without a usable ID
        </label>
      {/if}
      {#if shared.length > 0}
        <label>
          <input
            type="checkbox"
            bind:checked={() => mayCombine, (agrees) => (agreedToCombine = agrees ? toCombine : [])}
          />
          Combine the rows that share an ID ({counted(shared.length, 'student')}), with the best grade in each column
        </label>
      {/if}
      <div class="wrap-row">
        <button
          type="button"
          class={['btn', { primary: !obstacle }]}
          aria-disabled={obstacle !== ''}
          aria-describedby="lms-export-state"
          onclick={save}
        >
          Download for {store.target.lms === 'moodle' ? 'Moodle' : 'Canvas'}
        </button>
        <p id="lms-export-state" class="text-secondary">{obstacle || summary}</p>
      </div>
    </footer>
  </section>
</Dialog>

<style>
  .export,
  footer {
    gap: 8px;
  }

  .export :global(.wrap-row) {
    align-items: center;
    gap: 6px 12px;
  }

  .export :global(label) {
    display: flex;
    align-items: center;
    gap: 6px;
    max-width: 100%;
    min-height: 24px;
  }

  .export :global(select) {
    min-width: 0;
    max-width: 24ch;
  }

  .export :global([type='checkbox']) {
    flex: none;
    accent-color: var(--accent);
  }

  .export :global(summary) {
    padding: 2px 0;
    cursor: pointer;
  }

  h3,
  footer {
    padding-top: 8px;
    border-top: 1px solid var(--line);
  }

  h3 {
    font-size: var(--t-m);
    font-weight: 650;
  }

  .export :global([aria-disabled='true']) {
    color: var(--ink-3);
    cursor: default;
  }
</style>
