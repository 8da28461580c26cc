<!-- What happened in the selected cell, which field decided it, and its replay. -->
<script lang="ts">
  import type { Cause } from '../../experiments/whatif/causes/cause.ts';
  import type { Run, WhatIfHost } from '../../experiments/whatif/host.ts';
  import { adviceFor, adviceWords } from '../../experiments/whatif/text/advice-text.ts';
  import { transitionText } from '../../experiments/whatif/text/change-text.ts';
  import { disruptionsText, markAccepted, objectText } from '../../experiments/whatif/text/names.ts';
  import { shownCauses } from '../../experiments/whatif/text/shown-causes.ts';
  import { useFeatures } from '../state/features.ts';
  import CauseCard from './CauseCard.svelte';
  import DisruptionLabel from './DisruptionLabel.svelte';
  import { explanationOf, figuresOf, stateText } from './details.ts';
  import type { GridCell } from './grid.ts';
  import ReplayButton from './ReplayButton.svelte';
  import TestedEdit from './TestedEdit.svelte';
  import VerdictGlyph from './VerdictGlyph.svelte';

  interface Props {
    cell: GridCell;
    run: Run;
    host: WhatIfHost;
    onleave: () => void;
  }
  let { cell, run, host, onleave }: Props = $props();
  const { selection } = useFeatures();
  const { outcome, change, column, disruptions } = $derived(cell);
  const advice = $derived(outcome && adviceFor(run.report, { disruptions, object: column.object }, outcome));
  const explanation = $derived(explanationOf(cell));
  let adviceElement: HTMLElement | undefined = $state();

  function revealAdvice() {
    adviceElement?.focus({ preventScroll: true });
    adviceElement?.scrollIntoView({ block: 'start' });
  }

  function inspect({ object: { kind, namespace, name }, field }: Cause) {
    onleave();
    selection.select({ type: 'object', kind, namespace, name, fieldPath: field });
  }
</script>

<section class="details vstack" aria-label="Selected cell" tabindex="-1">
  <div>
    <p class="text-secondary"><DisruptionLabel text={disruptionsText(disruptions)} {disruptions} /></p>
    <h3>
      <span translate="no">{markAccepted(objectText(column.object), column.object, run.report)}</span>:
      <span class="verdict">
        <VerdictGlyph state={cell.state} />
        {stateText(cell)}
      </span>
    </h3>
  </div>
  {#if explanation}<p class="text-secondary">{explanation}</p>{/if}
  {#if outcome || change}
    <dl>
      {#each outcome ? figuresOf(outcome, run.report) : [] as { label, value } (label)}
        <dt>{label}</dt>
        <dd>{value}</dd>
      {/each}
      {#if change}
        <dt>Change</dt>
        <dd>{transitionText(change)}</dd>
      {/if}
      {#if advice?.type === 'edit'}
        <dt>Tested edit</dt>
        <dd><button type="button" class="link-btn" onclick={revealAdvice}>Show what would help</button></dd>
      {/if}
    </dl>
  {/if}
  {#if outcome}
    <ReplayButton {host} request={{ disruptions, column: column.key }} />
    {#each shownCauses(outcome) as cause, i (i)}
      <CauseCard
        {cause}
        heading={i === 0 ? 'What decided it' : 'Also'}
        oninspect={run.report.source === 'cluster' ? () => inspect(cause) : undefined}
      />
    {/each}
    {#if advice}
      <section class="advice vstack" aria-label="What would help" tabindex="-1" bind:this={adviceElement}>
        <h4 class="label">What would help</h4>
        <TestedEdit {...adviceWords(advice, outcome)} />
      </section>
    {/if}
  {/if}
</section>

<style>
  .details {
    gap: 8px;
    padding: 10px 12px;
    border: 1px solid var(--line-2);
    border-radius: var(--r-m);
    background: var(--raised);
    outline-offset: -2px;
  }

  .advice {
    gap: 4px;
    padding-top: 6px;
    border-top: 1px solid var(--line);
    font-size: var(--t-s);
  }

  .link-btn {
    min-height: 24px;
    text-align: left;
  }

  h3 {
    font-size: var(--t-l);
    font-weight: 600;
    line-height: 1.35;
  }

  .verdict {
    white-space: nowrap;
  }

  dl {
    display: grid;
    grid-template-columns: max-content 1fr;
    align-items: baseline;
    gap: 0 12px;
    font-size: var(--t-s);
    font-variant-numeric: tabular-nums;
  }

  dt {
    color: var(--ink-2);
  }
</style>
