<!-- Asks who is handing in, and then saves their work. Someone else gets their own work, to hand in instead. -->
<script lang="ts">
  import type { Attachment } from 'svelte/attachments';
  import { learnerSettings } from '../../cluster/storage/index.ts';
  import Dialog from '../common/Dialog.svelte';
  import { useFeatures } from '../state/features.ts';
  import { learner } from '../state/learner.svelte.ts';
  import LearnerChoice from './LearnerChoice.svelte';
  import NameInput from './NameInput.svelte';
  import { switchLearner } from './switch-learner.ts';

  interface Props {
    label: string;
    isPrimary?: boolean;
    /** Attached to the control that should get the focus. */
    focus?: Attachment<HTMLElement>;
    onsave: (name: string) => void;
  }

  let { label, isPrimary = false, focus, onsave }: Props = $props();
  const { files } = useFeatures();
  let name = $state('');
  let isAsking = $state(false);
  let dialog = $state<Dialog>();

  function submit(event: SubmitEvent) {
    event.preventDefault();
    isAsking = !learner.mayJustBeNamed;
    if (isAsking) return;
    learnerSettings.set('name', name.trim());
    onsave(learner.name);
  }

  function confirm() {
    dialog?.close();
    onsave(learner.name);
  }
</script>

<form class="wrap-row" onsubmit={submit}>
  {#if learner.mayJustBeNamed}<NameInput bind:value={name} {@attach focus} />{/if}
  <button type="submit" class={['btn', { primary: isPrimary }]} {@attach learner.mayJustBeNamed ? undefined : focus}>
    {label}
  </button>
</form>
{#if isAsking}
  <Dialog title="Who is handing in?" width={500} bind:this={dialog} onclose={() => (isAsking = false)}>
    <LearnerChoice needsName onstay={confirm} onchoose={(choice) => switchLearner(files, choice, location.hash)} />
  </Dialog>
{/if}

<style>
  form {
    gap: 8px;
  }
</style>
