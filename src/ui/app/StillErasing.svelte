<!-- Takes the place of the page while the browser delays the deletion of an erased learner's data. -->
<script lang="ts">
  import StartScreen from './StartScreen.svelte';

  let { onskip }: { onskip: () => void } = $props();
</script>

<StartScreen title="Some data is not erased yet" describedBy="still-erasing">
  <p id="still-erasing">
    The browser has not finished deleting it. Drydock no longer shows it, and continues when it is gone.
  </p>
  <p>If this message stays, <strong>quit the browser and open Drydock again.</strong> That erases the rest.</p>
  <div><button type="button" class="btn" onclick={() => onskip()}>Continue without waiting</button></div>
</StartScreen>
