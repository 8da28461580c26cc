<!-- A run's summary and table, with the selected cell's details and the model's limits beside them. -->
<script lang="ts">
  import { tick } from 'svelte';
  import { compareReports } from '../../experiments/whatif/compare.ts';
  import type { Run } from '../../experiments/whatif/host.ts';
  import { comparisonText } from '../../experiments/whatif/text/change-text.ts';
  import { summaryText, summaryTone } from '../../experiments/whatif/text/summary-text.ts';
  import { counted } from '../common/counted.ts';
  import Icon from '../common/Icon.svelte';
  import NamedText from '../common/NamedText.svelte';
  import CellDetails from './CellDetails.svelte';
  import { findCell, gridOf, problemsOf } from './grid.ts';
  import Legend from './Legend.svelte';
  import ModelNotes from './ModelNotes.svelte';
  import ResultTable from './ResultTable.svelte';
  import type { WhatIfSession } from './session.svelte.ts';

  interface Props {
    run: Run;
    session: WhatIfSession;
    /** Closes the dialog, to show something in the page. */
    onleave: () => void;
  }
  let { run, session, onleave }: Props = $props();
  const { report, previous } = $derived(run);
  const comparison = $derived(previous && compareReports(previous, report));
  const whole = $derived(gridOf(report, comparison));
  const grid = $derived(session.problemsOnly ? problemsOf(whole) : whole);
  const selected = $derived(findCell(grid, session.selectedId));
  /** Unlike `selected`, these stay the same when the tested edits arrive. */
  const selectedId = $derived(selected?.id);
  const scenario = $derived(run.scenario);
  const icons = { survives: 'check', fails: 'error', inconclusive: 'warning' } as const;

  let side: HTMLElement;
  let model: HTMLElement;

  /** In a narrow window the details are below the table. */
  async function revealDetails(takesFocus: boolean) {
    await tick();
    const details = side.querySelector<HTMLElement>('.details');
    if (takesFocus) details?.focus({ preventScroll: true });
    details?.scrollIntoView({ block: 'nearest' });
  }

  function revealModel() {
    model.focus({ preventScroll: true });
    model.scrollIntoView({ block: 'nearest' });
  }

  $effect(() => {
    if (selectedId) side.scrollTop = 0;
  });
</script>

<div class="result">
  <div class="main vstack">
    <div class="summary {summaryTone(report)}">
      <Icon name={icons[summaryTone(report)]} size={18} />
      <div>
        <h3><NamedText text={summaryText(report)} /></h3>
        {#if report.accepted}
          <p class="text-secondary">This run used <code>--accept</code>. A run in this dialog accepts nothing.</p>
        {/if}
        {#if comparison}<p class="text-secondary"><NamedText text={comparisonText(comparison).join(' ')} /></p>{/if}
      </div>
    </div>
    {#if whole.columns.length > 0}
      <div class="filter wrap-row text-secondary">
        <label class="hstack"><input type="checkbox" bind:checked={session.problemsOnly} />Problems only</label>
        {#if session.problemsOnly}
          <span>
            {grid.rows.length} of {whole.rows.length} rows, {grid.columns.length} of {whole.columns.length} columns
          </span>
        {/if}
        <p class="basis">
          Simulated containers, {counted(report.seeds, 'seed')}.
          <button type="button" class="link-btn" onclick={revealModel}>Limits of the model</button>
        </p>
      </div>
      {#if grid.rows.length > 0}
        <ResultTable {grid} {report} bind:selectedId={session.selectedId} onactivate={revealDetails} />
      {:else}
        <p class="no-problems text-secondary">No cell fails, and none has dead traffic.</p>
      {/if}
    {/if}
  </div>
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <section class="side scroll vstack" aria-label="Details and model" tabindex="0" bind:this={side}>
    {#if selected}
      {#key scenario}
        {#key selectedId}<CellDetails cell={selected} {run} host={session.host} {onleave} />{/key}
      {/key}
    {:else if whole.columns.length > 0}
      <Legend {report} />
    {/if}
    <section class="model vstack" aria-label="Limits of the model" tabindex="-1" bind:this={model}>
      <ModelNotes {report} />
    </section>
    {#if !session.host.isStored}
      <p class="text-secondary">This result is not stored, so a reload discards it.</p>
    {/if}
  </section>
</div>

<style>
  .result {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 16px;
    padding-top: 12px;
    border-top: 1px solid var(--line);
  }

  .main {
    gap: 8px;
    min-height: 0;
  }

  .summary {
    display: flex;
    gap: 8px;
    overflow-wrap: anywhere;
  }

  .summary :global(svg) {
    margin-top: 1px;
    color: var(--tone);
  }

  .survives {
    --tone: var(--ready);
  }

  .fails {
    --tone: var(--failed);
  }

  .inconclusive {
    --tone: var(--waiting);
  }

  h3 {
    font-size: var(--t-l);
    font-weight: 600;
    line-height: 1.35;
  }

  .filter {
    align-items: center;
    gap: 0 16px;
  }

  .basis {
    margin-left: auto;
  }

  .basis button {
    text-decoration: underline;
  }

  .model {
    gap: 14px;
    padding: 0 4px 4px;
    outline-offset: -2px;
  }

  label {
    gap: 8px;
    min-height: 24px;
    color: var(--ink);
  }

  input {
    width: 14px;
    height: 14px;
    margin: 0 2px;
    accent-color: var(--accent);
  }

  .no-problems {
    padding: 32px 16px;
    border: 1px dashed var(--line-2);
    border-radius: var(--r-m);
    text-align: center;
  }

  .side {
    position: relative;
    gap: 14px;
    overflow: visible;
    overflow-wrap: anywhere;
  }

  @media (max-width: 520px) {
    h3 {
      font-size: var(--t-m);
    }

    .basis {
      margin-left: 0;
    }
  }

  @media (max-height: 480px) {
    .result {
      padding-top: 0;
      border-top: 0;
    }

    .main {
      gap: 4px;
    }

    h3 {
      font-size: var(--t-m);
    }
  }

  @media (min-width: 900px) and (min-height: 560px) {
    .result {
      flex: 1;
      grid-template-columns: minmax(0, 1fr) 330px;
      grid-template-rows: minmax(0, 1fr);
      min-height: 0;
    }

    .side {
      margin-right: -12px;
      padding-right: 12px;
      overflow: auto;
    }
  }
</style>
