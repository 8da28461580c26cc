<!-- The table of disruptions against Services and workloads. It is one tab stop, and the selection follows the arrow keys. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { columnsOf } from '../../experiments/whatif/compare.ts';
  import { cellFails, type Report } from '../../experiments/whatif/report.ts';
  import { conditionText, deadTrafficText, dropText } from '../../experiments/whatif/text/cell-text.ts';
  import { changeText } from '../../experiments/whatif/text/change-text.ts';
  import { labelsFor, markAccepted } from '../../experiments/whatif/text/names.ts';
  import { counted } from '../common/counted.ts';
  import Icon from '../common/Icon.svelte';
  import DisruptionLabel from './DisruptionLabel.svelte';
  import { stateText } from './details.ts';
  import { cellAfterKey, findCell, type Grid, type GridCell, groupRows } from './grid.ts';
  import VerdictGlyph from './VerdictGlyph.svelte';

  interface Props {
    grid: Grid;
    report: Report;
    selectedId: string | undefined;
    /** A cell was clicked, or Enter was pressed on it. */
    onactivate: (byKeyboard: boolean) => void;
  }
  let { grid, report, selectedId = $bindable(), onactivate }: Props = $props();

  const labels = $derived(labelsFor(report));
  const showsNamespaces = $derived(new Set(columnsOf(report).map(({ namespace }) => namespace)).size > 1);
  const groups = $derived(groupRows(grid.rows));
  const tabStop = $derived(findCell(grid, selectedId) ?? grid.rows[0]?.cells[0]);
  const selected = $derived(tabStop?.id === selectedId ? tabStop : undefined);
  const firstWorkload = $derived(grid.columns.find(({ object }) => object.kind !== 'Service'));

  let scroller: HTMLElement;
  let headerHeight = $state(0);
  let rowHeaderWidth = $state(0);

  let scrollerWidth = $state(0);
  let tableWidth = $state(0);
  /** The columns that are not wholly in view. */
  let hidden = $state({ left: 0, right: 0 });

  /** A column that lacks no more pixels than this counts as visible. */
  const tolerance = 6;

  const columnHeaders = () => [...scroller.querySelectorAll<HTMLElement>('thead th:not(.corner)')];

  function countHidden() {
    const start = scroller.scrollLeft + rowHeaderWidth - tolerance;
    const end = scroller.scrollLeft + scroller.clientWidth + tolerance;
    const headers = columnHeaders();
    hidden = {
      left: headers.filter(({ offsetLeft }) => offsetLeft < start).length,
      right: headers.filter(({ offsetLeft, offsetWidth }) => offsetLeft + offsetWidth > end).length,
    };
  }

  $effect(() => {
    void [grid, scrollerWidth, tableWidth];
    countHidden();
  });

  /** Brings the nearest hidden column to the near edge, so that none is passed over. */
  function scrollColumns(direction: 'left' | 'right') {
    const headers = columnHeaders();
    const header = direction === 'left' ? headers[hidden.left - 1] : headers.at(-hidden.right);
    if (!header) return;
    const { offsetLeft, offsetWidth } = header;
    scroller.scrollLeft =
      direction === 'left' ? offsetLeft + offsetWidth - scroller.clientWidth : offsetLeft - rowHeaderWidth;
  }

  const elementOf = ({ id }: GridCell) => scroller.querySelector<HTMLElement>(`[data-cell="${CSS.escape(id)}"]`);

  // When the dialog opens again, or the rows change, the selection may be out of sight. In a narrow window,
  // scrollIntoView would also scroll the dialog away from its summary.
  $effect(() => {
    void grid;
    const element = untrack(() => selected && elementOf(selected));
    if (!element) return;
    scroller.scrollTop = element.offsetTop - scroller.clientHeight / 2;
    scroller.scrollLeft = element.offsetLeft + element.offsetWidth - scroller.clientWidth;
  });

  function click(cell: GridCell) {
    selectedId = cell.id;
    onactivate(false);
  }

  function keydown(event: KeyboardEvent, cell: GridCell) {
    if (event.altKey || event.metaKey) return;
    const isActivation = event.key === 'Enter' || event.key === ' ';
    const target = isActivation ? cell : cellAfterKey(grid, cell, event);
    if (!target) return;
    event.preventDefault();
    selectedId = target.id;
    const element = elementOf(target);
    element?.focus({ preventScroll: true });
    element?.scrollIntoView({ block: 'nearest', inline: 'nearest' });
    if (event.key === 'Enter') onactivate(true);
  }
</script>

{#if tableWidth > scrollerWidth + tolerance}
  <!-- The arrow keys reach every column, so these are no tab stops. -->
  <p class="more hstack">
    {#if hidden.left > 0}
      <button type="button" class="link-btn earlier hstack" tabindex="-1" onclick={() => scrollColumns('left')}>
        <Icon name="chevron" size={12} />{counted(hidden.left, 'earlier column')}
      </button>
    {/if}
    {#if hidden.right > 0}
      <button type="button" class="link-btn later hstack" tabindex="-1" onclick={() => scrollColumns('right')}>
        {counted(hidden.right, 'more column')}<Icon name="chevron" size={12} />
      </button>
    {/if}
  </p>
{/if}
<!-- Without the tabindex, Firefox would make the scrolling area a second tab stop. -->
<div
  class="scroller scroll"
  tabindex="-1"
  style:scroll-padding="{headerHeight}px 0 0 {rowHeaderWidth}px"
  bind:this={scroller}
  bind:clientWidth={scrollerWidth}
  onscroll={countHidden}
>
  <!-- biome-ignore-start lint/a11y/noNoninteractiveElementToInteractiveRole: ARIA builds a data grid on a table -->
  <table
    role="grid"
    aria-label="Disruptions against Services and workloads"
    aria-readonly="true"
    bind:offsetWidth={tableWidth}
  >
    <thead bind:offsetHeight={headerHeight}>
      <tr>
        <th scope="col" class="row-header corner label" bind:offsetWidth={rowHeaderWidth}>Disruption</th>
        {#each grid.columns as column (column.key)}
          {const { kind, namespace, name } = $derived(column.object)}
          <th
            scope="col"
            translate="no"
            class={{ divides: column === firstWorkload, current: column === selected?.column }}
          >
            <span class="kind">{markAccepted(kind, column.object, report)}</span>
            <span class="name">{showsNamespaces ? `${namespace}/${name}` : name}</span>
          </th>
        {/each}
      </tr>
    </thead>
    {#each groups as group (group.title)}
      <tbody>
        <tr>
          <th scope="rowgroup" class="group label" colspan={grid.columns.length + 1}><span>{group.title}</span></th>
        </tr>
        {#each group.rows as row (row.key)}
          <tr>
            <th scope="row" class={['row-header', { current: row.disruptions === selected?.disruptions }]}>
              <DisruptionLabel text={labels.disruptions(row.disruptions)} disruptions={row.disruptions} />
            </th>
            {#each row.cells as cell (cell.id)}
              {const { outcome, change } = $derived(cell)}
              {const deadTraffic = $derived(outcome && deadTrafficText(outcome))}
              {const drop = $derived(outcome && dropText(outcome))}
              {const condition = $derived(outcome && conditionText(outcome, report.seeds))}
              <td
                role="gridcell"
                class={[cell.state, { divides: cell.column === firstWorkload, fails: outcome && cellFails(outcome) }]}
                data-cell={cell.id}
                tabindex={cell === tabStop ? 0 : -1}
                aria-selected={cell === selected || undefined}
                onclick={() => click(cell)}
                onkeydown={(event) => keydown(event, cell)}
              >
                <span class="verdict hstack">
                  <VerdictGlyph state={cell.state} />{stateText(cell)}
                </span>
                {#if drop}<span class="note">{drop}</span>{/if}
                {#if deadTraffic}<span class="note dead-traffic">{deadTraffic}</span>{/if}
                {#if condition}<span class="note">{condition}</span>{/if}
                {#if change}<span class="change {change.direction}">{changeText(change)}</span>{/if}
              </td>
            {/each}
          </tr>
        {/each}
      </tbody>
    {/each}
  </table>
  <!-- biome-ignore-end lint/a11y/noNoninteractiveElementToInteractiveRole: the grid ends here -->
</div>

<style>
  .more {
    flex: none;
    min-height: 24px;
    margin-block: -6px;
  }

  .more button {
    gap: 3px;
    min-height: 24px;
  }

  .earlier :global(svg) {
    rotate: 180deg;
  }

  .later {
    margin-left: auto;
  }

  .scroller {
    position: relative;
    max-height: calc(75dvh / var(--size));
    border: 1px solid var(--line-2);
    border-radius: var(--r-m);
    outline: none;
  }

  table {
    min-width: 100%;
    border-spacing: 0;
    font-size: var(--t-s);
    font-variant-numeric: tabular-nums;
    line-height: 1.35;
  }

  th,
  td {
    padding: 5px 8px;
    border-bottom: 1px solid var(--line);
    border-left: 1px solid var(--line);
    text-align: left;
    vertical-align: top;
  }

  tbody:last-child tr:last-child > * {
    border-bottom: 0;
  }

  thead {
    position: sticky;
    top: 0;
    z-index: 2;
  }

  thead th {
    border-bottom-color: var(--line-2);
    background: var(--raised);
  }

  .kind {
    display: block;
    color: var(--ink-2);
    font-size: var(--t-xs);
    font-weight: 400;
  }

  .name {
    display: block;
    min-width: 88px;
    max-width: 180px;
    font-weight: 600;
    overflow-wrap: anywhere;
  }

  .row-header {
    position: sticky;
    left: 0;
    z-index: 1;
    width: 210px;
    min-width: 190px;
    border-left: 0;
    box-shadow: 1px 0 var(--line-2);
    overflow-wrap: anywhere;
  }

  tbody .row-header {
    background: var(--surface);
    font-weight: 400;
  }

  .corner {
    vertical-align: bottom;
  }

  table th.current {
    background: var(--accent-soft);
  }

  .divides {
    border-left-color: var(--line-field);
  }

  .group {
    padding-block: 2px;
    border-left: 0;
    background: var(--sunken);
  }

  .group span {
    position: sticky;
    left: 8px;
  }

  td {
    cursor: pointer;
    white-space: nowrap;
  }

  td:hover {
    box-shadow: inset 0 0 0 1px var(--line-field);
  }

  td[aria-selected='true'] {
    box-shadow: inset 0 0 0 2px var(--accent);
  }

  td:focus-visible {
    border-radius: 0;
    outline-width: 3px;
    outline-offset: -3px;
  }

  .verdict {
    gap: 5px;
  }

  .unaffected,
  .notJudged {
    color: var(--ink-3);
  }

  .reduced {
    background: color-mix(in srgb, var(--waiting-soft) 60%, var(--surface));
  }

  .fails {
    background: var(--failed-soft);
  }

  .fails .verdict {
    color: var(--failed);
    font-weight: 600;
  }

  .note,
  .change {
    display: block;
    color: var(--ink-2);
    font-size: var(--t-xs);
  }

  .dead-traffic {
    color: var(--ink);
    font-weight: 500;
  }

  .change {
    width: fit-content;
    margin-top: 2px;
    padding: 0 4px;
    border: 1px solid;
    border-radius: var(--r-s);
    background: var(--surface);
  }

  .better {
    color: var(--ready);
  }

  .worse {
    color: var(--failed);
  }

  @media (min-width: 900px) and (min-height: 560px) {
    .scroller {
      max-height: none;
    }
  }

  @media (forced-colors: active) {
    .row-header {
      border-right: 1px solid;
    }
  }

  @media (max-width: 520px) {
    .row-header {
      width: 108px;
      min-width: 92px;
    }

    th,
    td {
      padding-inline: 5px;
    }

    .change {
      white-space: normal;
    }
  }
</style>
