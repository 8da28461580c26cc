<!-- Takes the place of the page after a guest has left, or a learner has erased their data. -->
<script lang="ts">
  import LearnerChoice from '../learners/LearnerChoice.svelte';
  import { type Choice, idOf } from '../learners/switch-learner.ts';
  import StartScreen from './StartScreen.svelte';

  let { onchosen }: { onchosen: (id: string) => void } = $props();

  async function choose(choice: Choice): Promise<undefined> {
    onchosen(await idOf(choice));
  }
</script>

<StartScreen title="Who are you?">
  <div><LearnerChoice onchoose={choose} /></div>
</StartScreen>

<style>
  div {
    font-size: var(--t-m);
  }
</style>
