<!-- How a search ended. Only a complete search of the present program looks like a pass. -->
<script lang="ts">
  import type { Failure } from '../../experiments/explore/report.ts';
  import {
    coverageSentences,
    failureSentences,
    headline,
    otherDifferences,
    stoppedText,
  } from '../../experiments/explore/text/report-text.ts';
  import Icon from '../common/Icon.svelte';
  import Prose from '../common/Prose.svelte';
  import { useFeatures } from '../state/features.ts';
  import CopyableText from './CopyableText.svelte';
  import type { ExploreSession, Result } from './session.svelte.ts';

  interface Props {
    result: Result;
    outOfDate: ExploreSession['outOfDate'];
    onreveal: (line: number) => void;
  }
  let { result, outOfDate, onreveal }: Props = $props();
  const { dialogs } = useFeatures();
  const icons = { 'nothing found': 'check', failure: 'error', inconclusive: 'warning' } as const;
  const tone = $derived.by(() => {
    if (result.type === 'report') return icons[result.exploration.report.result];
    return result.type === 'stopped' ? icons.inconclusive : icons.failure;
  });

  const linesOf = ({ faults, violation }: Failure) => new Set([...faults, violation].flatMap(({ line }) => line ?? []));
</script>

<section class={['vstack', outOfDate ? 'old' : tone]} aria-label="Result">
  {#if result.type === 'error'}
    <h3 class="hstack"><Icon name={tone} />The program could not be explored</h3>
    <p class="message">{result.message}</p>
  {:else if result.type === 'stopped'}
    <h3 class="hstack"><Icon name={tone} />Inconclusive</h3>
    <p>{stoppedText(result.progress)}</p>
  {:else}
    {const { exploration } = $derived(result)}
    {const { report } = $derived(exploration)}
    {const { failure } = $derived(report)}
    {#if outOfDate}
      <p>
        <b>You have edited the {outOfDate === 'program' ? 'program' : 'changes or their rules'} since this result.</b>
      </p>
    {/if}
    <h3 class="hstack"><Icon name={tone} />{headline(report)}</h3>
    {#if failure}
      <p><Prose text={failureSentences(failure, report.changes).join(' ')} /></p>
      {const others = $derived(otherDifferences(failure))}
      {#if others.length > 0}
        <details class="text-secondary">
          <summary>{others.length === 1 ? 'One more difference' : `${others.length} more differences`}</summary>
          <ul>
            {#each others as text, i (i)}<li>{text}</li>{/each}
          </ul>
        </details>
      {/if}
      <div class="actions wrap-row">
        {#if 'replay' in exploration}
          <button type="button" class="btn primary" onclick={() => (dialogs.exploreReplay = exploration)}>
            Watch replay
          </button>
        {/if}
        {#if outOfDate !== 'program'}
          {#each linesOf(failure) as line (line)}
            <button type="button" class="btn" onclick={() => onreveal(line)}>Go to line {line}</button>
          {/each}
        {/if}
        <CopyableText label="Token" text={failure.token} />
      </div>
    {/if}
    <p class={{ 'text-secondary': failure }}>
      {coverageSentences(report).join(' ')}
      {#if report.result === 'inconclusive'}
        The rest may still fail. Raise the budget, or explore fewer changes{report.maxFaults > 1 ? ' or faults' : ''}.
      {/if}
    </p>
  {/if}
</section>

<style>
  section {
    gap: 6px;
    padding: 10px 12px;
    /* shown in forced colours */
    border: 1px solid transparent;
    border-radius: var(--r-m);
    overflow-wrap: anywhere;
  }

  .check {
    --tone: var(--ready);
    background: var(--ready-soft);
  }

  .warning {
    --tone: var(--waiting);
    background: var(--waiting-soft);
  }

  .error {
    --tone: var(--failed);
    background: var(--failed-soft);
  }

  .old {
    --tone: var(--ink-2);
    background: var(--ended-soft);
  }

  h3 {
    gap: 6px;
    color: var(--tone);
    font-size: var(--t-l);
    font-weight: 650;
  }

  .message {
    white-space: pre-wrap;
  }

  ul {
    padding-left: 3ch;
    list-style: disc;
  }

  .actions {
    align-items: center;
    gap: 6px 8px;
  }
</style>
