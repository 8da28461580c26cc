<!-- What the words in the table mean, shown until a cell is selected. -->
<script lang="ts">
  import { type Report, verdicts } from '../../experiments/whatif/report.ts';
  import { verdictText } from '../../experiments/whatif/text/cell-text.ts';
  import { meanings, notesIn } from './details.ts';
  import VerdictGlyph from './VerdictGlyph.svelte';

  let { report }: { report: Report } = $props();
</script>

<div class="legend vstack">
  <h3>Select a cell for its cause and replay</h3>
  <dl class="text-secondary">
    {#each verdicts as verdict (verdict)}
      <dt class="hstack"><VerdictGlyph state={verdict} />{verdictText(verdict)}</dt>
      <dd>{meanings[verdict]}</dd>
    {/each}
    <dt>dead traffic</dt>
    <dd>Requests go to a pod that is dead or does not serve.</dd>
    {#each notesIn(report) as { label, value } (label)}
      <dt>{label}</dt>
      <dd>{value}</dd>
    {/each}
  </dl>
</div>

<style>
  .legend {
    gap: 6px;
    padding: 10px 12px;
    border: 1px solid var(--line);
    border-radius: var(--r-m);
    background: var(--raised);
  }

  h3 {
    font-size: var(--t-m);
    font-weight: 600;
  }

  dl {
    display: grid;
    grid-template-columns: max-content 1fr;
    align-items: start;
    gap: 3px 10px;
  }

  dt {
    gap: 5px;
    color: var(--ink);
  }
</style>
