<!-- The changes with which an assignment's program is explored. -->
<script lang="ts">
  import { describeChange, type Scenario } from '../../experiments/explore/scenario.ts';
  import { isDefinition } from './manifest-files.ts';

  let { scenario }: { scenario: Scenario } = $props();
  const changes = $derived(
    scenario.changes.filter((change) => !('apply' in change && change.apply.every(isDefinition))),
  );
</script>

<section aria-label="Changes">
  <h3 class="label">The assignment's changes, in order</h3>
  <ol>
    {#each changes as change, i (i)}<li><code translate="no">{describeChange(change)}</code></li>{/each}
  </ol>
</section>

<style>
  ol {
    padding-left: 3ch;
    list-style: decimal;
    overflow-wrap: anywhere;
  }
</style>
