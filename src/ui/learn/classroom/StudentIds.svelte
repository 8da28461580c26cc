<!-- Gives each row of a grade sheet an ID: typed, pasted, or matched by name from a roster, which is not stored. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { plainLines } from '../../../base/lib/encoding/text.ts';
  import { messageOf } from '../../../base/lib/errors.ts';
  import type { GradeRow } from '../../../lessons/progress/lms/grade-sheet.ts';
  import { comparableId, idProblem, type Recipient } from '../../../lessons/progress/lms/lms-csv.ts';
  import { parseRoster, type Roster, readRoster } from '../../../lessons/progress/lms/roster.ts';
  import { announce } from '../../common/announce.ts';
  import { counted } from '../../common/counted.ts';
  import { chosenFiles } from '../../common/local-files.ts';
  import { passFocusOn } from '../../common/preserve-focus.ts';
  import { gradebookIds as store } from './gradebook-ids.svelte.ts';
  import type { OpenRoster } from './open-roster.svelte.ts';
  import RosterColumns from './RosterColumns.svelte';
  import StudentIdRow from './StudentIdRow.svelte';

  interface Props {
    rows: readonly GradeRow[];
    shared: readonly Recipient[];
    roster: OpenRoster;
  }
  let { rows, shared, roster }: Props = $props();
  let problem = $state('');
  let isFiltered = $state(false);
  /** The filter keeps these rows, so that a row does not vanish while it is edited. */
  let editedKeys = $state.raw<ReadonlySet<string>>(new Set());
  onMount(() => store.follow());

  const { entries, matches } = $derived(roster);
  const contradicted = $derived(rows.filter((row) => roster.contradicts(row)));
  const certain = $derived(
    [...matches].flatMap(([key, match]) => (match.kind === 'certain' ? [[key, match.id] as const] : [])),
  );
  const namesById = $derived(entries && new Map(entries.map(({ id, name }) => [comparableId(id), name])));
  const idOf = ({ key }: GradeRow) => store.ids.get(key) ?? '';
  const withoutRow = $derived.by(() => {
    const used = new Set([...rows.map(idOf), ...certain.map(([, id]) => id)].filter(Boolean).map(comparableId));
    return entries?.filter(({ id }) => !used.has(comparableId(id))) ?? [];
  });

  /** What the teacher should look at in this row, or ''. */
  function issueOf(row: GradeRow): string {
    const match = matches.get(row.key);
    if (match) return match.kind === 'certain' ? 'No ID yet. The roster has a match.' : match.reason;
    const unusable = idProblem(idOf(row), store.target);
    if (unusable) return unusable;
    return shared.some((recipient) => recipient.rows.includes(row)) ? 'Another row has the same ID.' : '';
  }
  const needsCheck = (row: GradeRow) => issueOf(row) !== '' || Boolean(row.warnings?.length);
  const issueCount = $derived(rows.filter(needsCheck).length);
  const shownRows = $derived(isFiltered ? rows.filter((row) => needsCheck(row) || editedKeys.has(row.key)) : rows);

  function filter(isOn: boolean) {
    isFiltered = isOn;
    editedKeys = new Set();
  }

  async function load(source: string, read: () => Roster | Promise<Roster>) {
    try {
      const table = await read();
      roster.open(table);
      problem = '';
      announce(`${source} has ${counted(table.rows.length, 'row')}. Check its columns, then fill in the IDs.`);
    } catch (error) {
      problem = `${source} was not read. ${messageOf(error)}`;
      announce(problem);
    }
  }

  export async function open(file: File | undefined): Promise<void> {
    if (file) await load(file.name, () => readRoster(file));
  }

  async function choose() {
    const [chosen] = await chosenFiles(false);
    await open(chosen?.file);
  }

  /** Several lines are a roster. Filling them in downwards would shift every ID after a missing student. */
  function paste(event: ClipboardEvent) {
    const text = plainLines(event.clipboardData?.getData('text/plain') ?? '');
    if (!text.trim().includes('\n')) return;
    event.preventDefault();
    void load('The pasted text', () => parseRoster(text));
  }

  function fillIn() {
    const count = certain.length;
    if (count === 0) return;
    store.assign(certain);
    filter(issueCount > 0);
    announce(`Filled in ${counted(count, 'ID')}. Rows to check: ${issueCount}.`);
  }

  function discard(event: MouseEvent) {
    const count = contradicted.length;
    void passFocusOn(event);
    store.assign(contradicted.map(({ key }) => [key, '']));
    announce(`Discarded ${counted(count, 'ID')}.`);
  }

  function edit({ key }: GradeRow, id: string) {
    editedKeys = new Set(editedKeys).add(key);
    store.assign([[key, id]]);
  }

  function erase() {
    if (!store.erase()) return;
    filter(false);
    announce('The IDs were erased.');
  }
</script>

<p class="text-secondary">
  Type the IDs, open a roster or gradebook CSV file, or paste columns of names and IDs into any ID field. The IDs are
  stored in this browser. Nothing is uploaded.
</p>
<div class="wrap-row">
  <button type="button" class="btn" onclick={choose}>Open a roster</button>
  {#if roster.table}<button type="button" class="btn" onclick={() => roster.close()}>Close the roster</button>{/if}
  <button type="button" class="btn" onclick={erase}>Erase all IDs</button>
  <label>
    <input type="checkbox" bind:checked={() => isFiltered, filter} />
    Show only the rows to check ({issueCount} of {rows.length})
  </label>
</div>
{#if problem}<p class="text-error">{problem}</p>{/if}
{#if roster.table}
  <div class="wrap-row">
    <RosterColumns roster={roster.table} bind:columns={() => roster.columns, (columns) => roster.choose(columns)} />
    {#if entries}
      <button
        type="button"
        class={['btn', { primary: certain.length > 0 }]}
        aria-disabled={certain.length === 0}
        onclick={fillIn}
      >
        {certain.length > 0 ? `Fill in ${counted(certain.length, 'matching ID')}` : 'No IDs to fill in'}
      </button>
    {/if}
    {#if contradicted.length > 0}
      <button type="button" class="btn" onclick={discard}>
        Discard {counted(contradicted.length, 'contradicted ID')}
      </button>
    {/if}
  </div>
{/if}
<div class="rows scroll outlined" onpaste={paste}>
  <table aria-label="Student IDs">
    <thead>
      <tr><th scope="col">Student</th><th scope="col">ID</th><th scope="col">Status</th></tr>
    </thead>
    <tbody>
      {#each shownRows as row (row.key)}
        {const match = $derived(matches.get(row.key))}
        <StudentIdRow
          label={row.label}
          files={(row.files ?? []).filter((file) => file !== row.name)}
          warnings={row.warnings ?? []}
          id={idOf(row)}
          issue={issueOf(row)}
          rosterName={idOf(row) && namesById?.get(comparableId(idOf(row)))}
          candidates={match && match.kind !== 'certain' ? match.candidates : []}
          onassign={(id) => edit(row, id)}
        />
      {/each}
    </tbody>
  </table>
</div>
{#if withoutRow.length > 0}
  <details>
    <summary>In the roster, but not in the export: {counted(withoutRow.length, 'student')}</summary>
    <p class="text-secondary" translate="no">
      {withoutRow.map(({ name, id }) => (id ? `${name} (${id})` : name)).join('; ')}
    </p>
  </details>
{/if}

<style>
  .rows {
    position: relative;
    max-height: max(160px, 34dvh);
  }

  table {
    width: 100%;
    border-collapse: collapse;
    font-size: var(--t-s);
  }

  th {
    padding: 4px 8px;
    text-align: left;
  }

  p {
    overflow-wrap: anywhere;
  }

  /* Each row stacks its cells: see StudentIdRow.svelte. */
  @media (max-width: 600px) {
    thead {
      display: none;
    }
  }
</style>
