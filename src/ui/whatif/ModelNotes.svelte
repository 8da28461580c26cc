<!-- What a result is based on: the objects that are not modelled, the model's limits, and its assumptions. -->
<script lang="ts">
  import { manualUrl } from '../../base/lib/manual.ts';
  import type { Report } from '../../experiments/whatif/report.ts';
  import { modelText } from '../../experiments/whatif/text/model-text.ts';
  import { assumptionList, type NoteList, notModelledLists } from '../../experiments/whatif/text/notes.ts';
  import { coverageText } from '../../experiments/whatif/text/summary-text.ts';
  import NamedText from '../common/NamedText.svelte';

  let { report }: { report: Report } = $props();
</script>

{#snippet list({ heading, notes }: NoteList)}
  {#if notes.length > 0}
    <div class="notes vstack">
      <h3>{heading}</h3>
      <ul class="vstack text-secondary">
        {#each notes as { names, text } (text)}
          <li>
            {#if names}<b translate="no">{names}:</b>{/if}
            <NamedText {text} />
          </li>
        {/each}
      </ul>
    </div>
  {/if}
{/snippet}

{#each notModelledLists(report) as each (each.heading)}{@render list(each)}{/each}
<div class="notes vstack">
  <h3>The model</h3>
  {#each [...modelText(report), coverageText(report)] as text (text)}
    <p class="text-secondary"><NamedText {text} /></p>
  {/each}
  <a class="text-secondary" href={manualUrl('learning/whatif.md')} target="_blank" rel="noopener">How it works</a>
</div>
{@render list(assumptionList(report))}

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
