<!-- Nodes by filter plugins, with each node's score or the reason for its rejection. -->
<script lang="ts">
  import { useFeatures } from '../../state/features.ts';
  import ScoreBar from './ScoreBar.svelte';
  import { nodeNames, nodesLabel, pluginLabel, type Row, type Table, type Verdict } from './table.ts';

  let { table, feasible }: { table: Table; feasible: string } = $props();
  const { selection } = useFeatures();
  const symbols: Record<Verdict, string> = { passed: '✓', rejected: '✕', 'not run': '○', skipped: '–' };
  /** Where a plugin's name may wrap: before a dot or a capital, except after "Resources" or a leading "Inter" or "Pod". */
  const wordBreak = /(?<!^Inter|Resources|^Pod)(?=[A-Z.])/;
  /** In pixels. The side columns hold the node's name and its result. */
  const sideColumnsWidth = 310;
  const pluginColumnWidth = 62;

  let width = $state(900);
  let showAll = $state(false);
  const buttons: HTMLElement[] = $state([]);
  /** The index of the row that is selected or has the focus. */
  let active = $derived(
    Math.max(
      0,
      table.rows.findIndex(({ nodes }) => nodes.some((name) => selection.isSelected('Node', undefined, name))),
    ),
  );
  const activeRow = $derived(table.rows[active]);
  /** The row whose sum of scores is shown. */
  const summed = $derived(activeRow?.score ? activeRow : table.rows[0]);

  const filters = $derived(
    table.filters.map((filter, index) => ({
      ...filter,
      index,
      neverRan: table.rows.every(({ verdicts }) => verdicts[index] === 'not run'),
    })),
  );
  // After a rejection at PreFilter, no plugin was skipped and none ran.
  const allRejectedAtPreFilter = $derived(table.rows.every(({ preFilter }) => preFilter));
  const hidden = $derived(filters.filter(({ skipped, neverRan }) => skipped || (allRejectedAtPreFilter && neverRan)));
  const columns = $derived(showAll ? filters : filters.filter((filter) => !hidden.includes(filter)));
  /** In a narrow pane, the verdicts get a line of their own. */
  const stacked = $derived(width < sideColumnsWidth + pluginColumnWidth * columns.length);
  const scale = $derived(Math.max(...table.rows.map(({ score }) => score?.total ?? 0)));

  function onkeydown(event: KeyboardEvent) {
    const next = { ArrowDown: active + 1, ArrowUp: active - 1, Home: 0, End: table.rows.length - 1 }[event.key];
    if (next === undefined) return;
    event.preventDefault();
    buttons[next]?.focus();
  }

  function select({ nodes, count }: Row, index: number) {
    active = index;
    if (count === 1 && nodes[0]) selection.selectObject('Node', undefined, nodes[0]);
  }
</script>

{#snippet name(row: Row, i: number)}
  <button
    type="button"
    class="node"
    translate="no"
    title={nodeNames(row, 20)}
    tabindex={i === active ? 0 : -1}
    bind:this={buttons[i]}
    onfocus={() => (active = i)}
    onclick={() => select(row, i)}
    {onkeydown}
  >
    {nodesLabel(row)}
  </button>
  {#if row.result === 'chosen' || row.result === 'tied'}<span class="badge">{row.result}</span>{/if}
{/snippet}

{#snippet result({ score, reason, observed }: Row)}
  {#if score}
    <ScoreBar {...score} {scale} />
  {:else}
    <span class="reason" translate="no">{reason}</span>
    {#if observed}<span class="observed">{observed}</span>{/if}
  {/if}
{/snippet}

<div class="system-colors" bind:clientWidth={width}>
  <div class="card scroll">
    <table aria-label="Nodes by plugins" class={{ stacked }}>
      <thead>
        <tr>
          {#if !stacked}<th scope="col" class="side"><b>Filters</b>, in order →</th>{/if}
          {#each columns as column (column.name)}
            <th scope="col" class="plugin" translate="no">
              {#each pluginLabel(column.name).split(wordBreak) as word}{word}<wbr />{/each}
            </th>
          {/each}
          {#if !stacked}
            <th scope="col" class="side result">
              <b>{summed?.score ? 'Weighted scores' : 'Result'}</b> · {feasible}
            </th>
          {/if}
        </tr>
      </thead>
      {#each table.rows as row, i}
        <tbody
          data-result={row.result}
          class={{ active: i === active && row.score }}
          onpointerdown={() => (active = i)}
        >
          {#if stacked}<tr><th scope="rowgroup" colspan={columns.length}>{@render name(row, i)}</th></tr>{/if}
          <tr>
            {#if !stacked}<th scope="row">{@render name(row, i)}</th>{/if}
            {#each columns as column (column.name)}
              {const verdict = $derived(row.verdicts[column.index]!)}
              <td class="verdict">
                <span role="img" aria-label={verdict} title="{column.name}: {verdict}" data-verdict={verdict}>
                  {symbols[verdict]}
                </span>
              </td>
            {/each}
            {#if !stacked}<td class="result">{@render result(row)}</td>{/if}
          </tr>
          {#if stacked}<tr><td colspan={columns.length}>{@render result(row)}</td></tr>{/if}
        </tbody>
      {/each}
    </table>
  </div>
  {#if summed?.score}<p class="sum">
      <b translate="no">{nodesLabel(summed)}</b>, score × weight: <ScoreBar {...summed.score} />
    </p>{/if}
  {#if activeRow && activeRow.nodes.length > 1}<p translate="no">
      {nodesLabel(activeRow)}: {nodeNames(activeRow, 50)}
    </p>{/if}
  <p class="legend wrap-row">
    {#each Object.entries(symbols) as [verdict, symbol]}
      {#if showAll || verdict !== 'skipped'}
        <span>
          <span data-verdict={verdict} aria-hidden="true">{symbol}</span>
          {verdict}{verdict === 'skipped' ? ' for this pod' : ''}
        </span>
      {/if}
    {/each}
    {#if hidden.length > 0}
      <button type="button" onclick={() => (showAll = !showAll)}>
        {showAll ? 'Hide' : 'Show'} filters {allRejectedAtPreFilter ? 'that did not run' : 'skipped for this pod'} ({hidden.length})
      </button>
    {/if}
  </p>
</div>

<style>
  .card {
    border: 1px solid var(--line-2);
    border-radius: var(--r-m);
    background: var(--surface);
  }

  table {
    width: 100%;
    border-collapse: collapse;
    line-height: 1.25;
  }

  th,
  td {
    padding: var(--row-padding, 0.2em) 8px;
    text-align: left;
  }

  thead,
  p {
    color: var(--ink-2);
    font-size: max(var(--t-xs), 0.9em);
  }

  thead th {
    font-weight: 400;
  }

  .plugin,
  .verdict {
    padding-inline: 0.35em;
    text-align: center;
  }

  .result {
    width: 100%;
    min-width: 14em;
    border-left: 1px solid var(--line);
  }

  tbody {
    border-top: 1px solid var(--line);
  }

  tbody th,
  .side:first-child {
    white-space: nowrap;
  }

  .active th {
    box-shadow: inset 3px 0 var(--accent);
  }

  .node {
    max-width: 11em;
    min-height: 24px;
    scroll-margin-bottom: 5em;
    overflow: hidden;
    text-overflow: ellipsis;
    vertical-align: middle;
  }

  .stacked .node {
    max-width: 20em;
  }

  .badge {
    padding: 1px 5px;
    border: 1px solid var(--ready);
    border-radius: var(--r-l);
    color: var(--ready);
    font-size: var(--t-xs);
    vertical-align: middle;
  }

  [data-result='chosen'] .badge {
    background: var(--ready);
    color: var(--surface);
  }

  td [data-verdict] {
    display: block;
    min-width: 3em;
    border-radius: var(--r-s);
    font-weight: 700;
    line-height: 1.8;
  }

  td [data-verdict='passed'] {
    background: var(--ready-soft);
    color: var(--ready);
  }

  td [data-verdict='rejected'] {
    background: var(--failed);
    color: var(--surface);
  }

  .reason,
  .observed {
    display: inline-block;
    margin-right: 4px;
    color: var(--ink-2);
    overflow-wrap: anywhere;
  }

  [data-result='rejected'] .reason {
    color: var(--failed);
    font-weight: 600;
  }

  p {
    padding-top: var(--row-padding, 3px);
    overflow-wrap: anywhere;
  }

  /* The sum is also the legend of the bars, so it stays in view. */
  .sum {
    position: sticky;
    bottom: -8px;
    padding-block: var(--row-padding, 4px) 2px;
    background: var(--bg);
    color: var(--ink);
  }

  .legend {
    align-items: center;
    gap: 0 14px;
  }

  .legend button {
    min-height: 24px;
    color: var(--accent);
    text-decoration: underline;
  }

  @media (max-height: 480px) {
    .sum {
      position: static;
    }
  }
</style>
