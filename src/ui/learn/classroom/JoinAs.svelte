<!--
  Asks who is about to join a class. A learner without a name gives one, unless the work that is here is
  someone else's.
-->
<script lang="ts">
  import { examResults, isGuest, learnerSettings, lessonProgress } from '../../../cluster/storage/index.ts';
  import LearnerChoice from '../../learners/LearnerChoice.svelte';
  import NameInput from '../../learners/NameInput.svelte';
  import type { Choice } from '../../learners/switch-learner.ts';
  import OperationStatus from '../../sandboxes/OperationStatus.svelte';
  import { Operation } from '../../sandboxes/operation.svelte.ts';
  import { learner } from '../../state/learner.svelte.ts';

  interface Props {
    /** Called if it is this tab's learner, who then has a name. */
    onstay: () => void;
    onchoose: (choice: Choice) => Promise<undefined>;
  }

  let { onstay, onchoose }: Props = $props();
  const operation = new Operation();
  const { mayJustBeNamed } = learner;
  const hasWork = !isGuest() && (lessonProgress.all().length > 0 || examResults.all().length > 0);
  let name = $state('');
  let isOwnWork = $state(true);
  let form = $state<HTMLFormElement>();

  const choose = (kind: 'new' | 'guest') => operation.run('Switching…', () => onchoose({ kind, name: name.trim() }));

  function submit(event: SubmitEvent) {
    event.preventDefault();
    if (!isOwnWork) return choose('new');
    learnerSettings.set('name', name.trim());
    return onstay();
  }
</script>

{#if !mayJustBeNamed}
  <LearnerChoice verb="Join" needsName {onstay} {onchoose} />
{:else}
  <form class="wrap-row" bind:this={form} onsubmit={submit}>
    <NameInput bind:value={name} />
    <button type="submit" class="btn primary" disabled={operation.busy}>Join</button>
    {#if !isGuest()}
      <button
        type="button"
        class="btn"
        title="On a shared computer: your work is not kept"
        disabled={operation.busy}
        onclick={() => form?.reportValidity() && choose('guest')}
      >
        Join as a guest
      </button>
    {/if}
  </form>
  {#if hasWork}
    <label class="hstack">
      <input type="checkbox" bind:checked={isOwnWork} />The progress that is already in this browser is mine.
    </label>
  {/if}
  <OperationStatus {operation} />
{/if}

<style>
  form,
  label {
    gap: 8px;
    margin-top: 12px;
  }
</style>
