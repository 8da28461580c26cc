<!-- Lists the opened files that got no row in the results. -->
<script lang="ts">
  import { counted } from '../../common/counted.ts';
  import { passFocusOn } from '../../common/preserve-focus.ts';
  import { classRun as run } from './class-run.svelte.ts';

  /** A folder that is opened again repeats all its files. */
  const maxExpanded = 5;

  function addRepeated(event: MouseEvent) {
    void passFocusOn(event);
    void run.addRepeated();
  }
</script>

{#snippet paths(names: readonly string[])}
  <ul class="text-secondary" translate="no">
    {#each names as name, at (at)}<li>{name}</li>{/each}
  </ul>
{/snippet}

{#if run.repeated.length > 0}
  <details open={run.repeated.length <= maxExpanded}>
    <summary>
      Not added: {counted(run.repeated.length, 'file')} with the name, text and date of a listed one
    </summary>
    {@render paths(run.repeated.map(({ file }) => file))}
    <button type="button" class="btn" onclick={addRepeated}>Add as other students’ work</button>
  </details>
{/if}
{#if run.skipped.length > 0}
  <details>
    <summary>Skipped: {counted(run.skipped.length, 'project or system file')}</summary>
    {@render paths(run.skipped)}
  </details>
{/if}

<style>
  summary {
    padding: 2px 0;
    cursor: pointer;
  }

  ul {
    margin: 4px 0 8px;
    font-size: var(--t-s);
    overflow-wrap: anywhere;
  }
</style>
