<!-- Offers a backup, then erases everything of the learner's in this browser. -->
<script lang="ts">
  import { isGuest, learnerSettings, listSandboxes, loadPage, sandboxUrl } from '../../cluster/storage/index.ts';
  import { eraseLearner } from '../../cluster/storage/operations.ts';
  import Dialog from '../common/Dialog.svelte';
  import { countSandboxes } from '../sandboxes/format.ts';
  import OperationStatus from '../sandboxes/OperationStatus.svelte';
  import { Operation } from '../sandboxes/operation.svelte.ts';
  import { useFeatures } from '../state/features.ts';
  import { learner } from '../state/learner.svelte.ts';

  const { dialogs } = useFeatures();
  const operation = new Operation();
  // Erasing removes these while the dialog is still shown.
  const { name, isKnown } = learner;
  const sandboxes = countSandboxes(listSandboxes().length);
  const isInClass = learnerSettings.get('class') !== undefined;
  let dialog: Dialog;

  const erase = () =>
    operation.run('Erasing…', async () => {
      await eraseLearner();
      await loadPage(sandboxUrl(undefined), true);
      return undefined;
    });
</script>

<Dialog
  title={isGuest() ? 'End the guest session?' : 'Erase your data?'}
  variant="prompt"
  width={500}
  bind:this={dialog}
  oncancel={operation.onEscape}
  onclose={() => (dialogs.learner = undefined)}
>
  <p>
    This deletes everything that this site stores in this browser for
    {#if name}<strong translate="no"><bdi>{name}</bdi></strong>:{:else if isGuest()}the guest:{:else}you:{/if}
    {sandboxes}, lesson progress, programs, exam results, imported lessons, command history and settings. Only a backup
    can bring them back.
  </p>
  <p>
    {isKnown ? 'Other learners keep theirs.' : ''} Files that you downloaded stay on this computer{isInClass
      ? ', and your row stays on your teacher’s board'
      : ''}.
  </p>
  <OperationStatus {operation} />
  <footer class="wrap-row">
    <button type="button" class="btn primary" disabled={operation.busy} onclick={() => (dialogs.backupOpen = true)}>
      Back up first
    </button>
    <button type="button" class="btn danger" disabled={operation.busy} onclick={erase}>Erase everything</button>
    <button type="button" class="btn" disabled={operation.busy} onclick={() => dialog.close()}>Cancel</button>
  </footer>
</Dialog>

<style>
  p {
    margin-top: 8px;
    color: var(--ink-2);
    overflow-wrap: anywhere;
  }

  footer {
    gap: 8px;
    margin-top: 16px;
  }
</style>
