<!-- The edit that improved a cell in the simulation, or that none was found. -->
<script lang="ts">
  import type { AdviceWords } from '../../experiments/whatif/text/advice-text.ts';
  import NamedText from '../common/NamedText.svelte';
  import EditYaml from './EditYaml.svelte';

  let { summary, changes }: AdviceWords = $props();
</script>

<div class="edit vstack">
  <p>{summary}</p>
  {#each changes as { instruction, yaml }, i (i)}
    {#if yaml}
      {#key yaml}<EditYaml {instruction} {yaml} />{/key}
    {:else}
      <p><NamedText text={instruction} /></p>
    {/if}
  {/each}
</div>

<style>
  .edit {
    gap: 4px;
  }
</style>
