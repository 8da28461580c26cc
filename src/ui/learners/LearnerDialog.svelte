<!-- Changes the learner, corrects their name, or erases their data. -->
<script lang="ts">
  import { isGuest, learnerSettings } from '../../cluster/storage/index.ts';
  import Dialog from '../common/Dialog.svelte';
  import { useFeatures } from '../state/features.ts';
  import { learner } from '../state/learner.svelte.ts';
  import EraseDialog from './EraseDialog.svelte';
  import LearnerChoice from './LearnerChoice.svelte';
  import NameInput from './NameInput.svelte';
  import { switchLearner } from './switch-learner.ts';

  const { dialogs, files } = useFeatures();
  let dialog = $state<Dialog>();
  let corrected = $state<string>();

  function rename(event: SubmitEvent) {
    event.preventDefault();
    learnerSettings.set('name', corrected?.trim());
    dialog?.close();
  }
</script>

{#if dialogs.learner === 'erase'}
  <EraseDialog />
{:else}
  <Dialog
    title={corrected === undefined ? 'Who are you?' : 'Correct your name'}
    width={500}
    bind:this={dialog}
    onclose={() => (dialogs.learner = undefined)}
  >
    {#if corrected === undefined}
      <LearnerChoice onstay={() => dialog?.close()} onchoose={(choice) => switchLearner(files, choice)} />
      <footer class="wrap-row">
        {#if learner.name}
          <button type="button" class="text-link" onclick={() => (corrected = learner.name)}>Correct my name</button>
        {/if}
        <button type="button" class="text-link" onclick={() => (dialogs.learner = 'erase')}>
          {isGuest() ? 'End the guest session…' : 'Erase my data…'}
        </button>
      </footer>
    {:else}
      <p>This keeps your work and your ID. If you are someone else, go back and add yourself instead.</p>
      <form class="wrap-row" onsubmit={rename}>
        <NameInput bind:value={corrected} {@attach (input) => input.focus()} />
        <button type="submit" class="btn primary">Save</button>
        <button type="button" class="btn" onclick={() => (corrected = undefined)}>Back</button>
      </form>
    {/if}
  </Dialog>
{/if}

<style>
  p {
    color: var(--ink-2);
  }

  form {
    gap: 8px;
    margin-top: 14px;
  }

  footer {
    gap: 8px 20px;
    margin-top: 14px;
    padding-top: 12px;
    border-top: 1px solid var(--line);
  }
</style>
