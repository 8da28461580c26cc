<!-- The banner of a sandbox that is a replay of `whatif`, unless it has been dismissed. -->
<script lang="ts">
  import { currentSandbox, keepSandbox } from '../../../cluster/storage/index.ts';
  import Banner from '../../common/Banner.svelte';
  import ReplayControls from './ReplayControls.svelte';
  import { readReplay, removeReplay } from './stored-replay.ts';

  const replay = readReplay();
  let isEnded = $state(false);
  // Without its controls, nothing would notice the learner's edits.
  if (!replay) keepSandbox(currentSandbox.id);

  function end() {
    keepSandbox(currentSandbox.id);
    removeReplay();
    isEnded = true;
  }
</script>

{#if replay && !isEnded}
  <ReplayControls {...replay} onend={end} />
{:else if !isEnded}
  <Banner icon="warning" warns>
    This replay is damaged, or a newer version of Drydock made it. Its cluster still works.
    {#snippet actions()}<button type="button" class="btn" onclick={end}>Dismiss</button>{/snippet}
  </Banner>
{/if}
