<!-- What a result is based on: the objects that are not modelled, the model's limits, and its assumptions. -->
<script lang="ts">
  import { groupBy } from '../../lib/group-by.ts';
  import { manualUrl } from '../../lib/manual.ts';
  import type { Report } from '../../whatif/report.ts';
  import type { ObjectName } from '../../whatif/scenario.ts';
  import { assumedText, modelText, reasonText, subjectOf } from '../../whatif/text/model-text.ts';
  import { objectText } from '../../whatif/text/names.ts';
  import { coverageText } from '../../whatif/text/summary-text.ts';
  import NamedText from '../common/NamedText.svelte';

  let { report }: { report: Report } = $props();

  interface Note {
    text: string;
    object: ObjectName | undefined;
  }

  const notModelled = $derived(report.notModelled.map(({ object, reason }) => ({ object, text: reasonText(reason) })));
  const assumptions = $derived(
    report.assumptions.map((each) => ({ object: subjectOf(each), text: assumedText(each) })),
  );
</script>

<!-- Objects with the same note share an item. -->
{#snippet list(heading: string, notes: Note[])}
  {#if notes.length > 0}
    <div class="notes vstack">
      <h3>{heading}</h3>
      <ul class="vstack text-secondary">
        {#each groupBy(notes, (note) => note.text) as [text, group] (text)}
          {@const names = group.flatMap(({ object }) => (object ? objectText(object) : []))}
          <li>
            {#if names.length > 0}<b translate="no">{names.join(', ')}:</b>{/if}
            <NamedText {text} />
          </li>
        {/each}
      </ul>
    </div>
  {/if}
{/snippet}

{@render list('Not modelled', notModelled)}
<div class="notes vstack">
  <h3>The model</h3>
  {#each [...modelText(report), coverageText(report)] as text (text)}
    <p class="text-secondary"><NamedText {text} /></p>
  {/each}
  <a class="text-secondary" href={manualUrl('learning/whatif.md')} target="_blank" rel="noopener">How it works</a>
</div>
{@render list('Assumptions', assumptions)}

<style>
  .notes,
  ul {
    gap: 4px;
  }

  h3 {
    font-size: var(--t-m);
    font-weight: 600;
  }

  b {
    color: var(--ink);
    font-weight: 500;
  }

  a {
    align-self: flex-start;
    color: var(--accent);
  }
</style>
