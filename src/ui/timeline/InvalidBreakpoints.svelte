<!-- Reports each stored breakpoint whose condition does not compile, because it would otherwise just never match. -->
<script lang="ts">
  import Banner from '../common/Banner.svelte';
  import { useFeatures } from '../state/features.ts';
  import { describeBreakpoint } from '../state/trace/breakpoints.svelte.ts';

  const { breakpoints } = useFeatures();
</script>

{#each breakpoints.invalid as { stop, error } (stop)}
  <Banner icon="warning" warns wraps>
    <strong>A breakpoint cannot pause the cluster:</strong>
    <code translate="no">{describeBreakpoint(stop)}</code>: <span translate="no">{error}</span>. To add a corrected one,
    pause the cluster and open <em>Run until, breakpoints</em>.
    {#snippet actions()}
      <button type="button" class="btn" onclick={() => breakpoints.remove(stop)}>Remove breakpoint</button>
    {/snippet}
  </Banner>
{/each}
