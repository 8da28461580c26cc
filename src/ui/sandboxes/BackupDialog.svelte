<!-- Writes and downloads a backup as soon as it opens. Needs no running cluster. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { formatSize } from '../../base/lib/encoding/bytes.ts';
  import { createBackup, otherSiteKeys } from '../../cluster/storage/operations.ts';
  import Dialog from '../common/Dialog.svelte';
  import { download } from '../common/download.ts';
  import { useFeatures } from '../state/features.ts';
  import { pageNow } from '../state/page-time.ts';
  import { countSandboxes } from './format.ts';
  import OperationStatus from './OperationStatus.svelte';
  import { Operation } from './operation.svelte.ts';

  const { dialogs, files } = useFeatures();
  const operation = new Operation();
  let dialog: Dialog;
  let isComplete = $state(false);
  let hasOtherSites = $state(false);
  void otherSiteKeys().then(({ length }) => (hasOtherSites = length > 0));

  const save = () =>
    operation.run('Backing up…', async () => {
      const { file, sandboxes } = await operation.transfer(createBackup, files.flush());
      if (files.storageFailed)
        operation.warnings.push(
          'Some editor files could not be stored, so the backup may lack their latest text. Download them from the editor.',
        );
      const name = `drydock-${new Date(pageNow()).toISOString().slice(0, 10)}.backup`;
      download(name, file);
      isComplete = operation.warnings.length === 0;
      return `Saved ${name} with ${countSandboxes(sandboxes)} (${formatSize(file.size)})${isComplete ? '.' : ', but it is incomplete:'}`;
    });

  onMount(() => {
    void save();
    return () => operation.cancel?.();
  });
</script>

<Dialog
  title="Back up everything"
  bind:this={dialog}
  oncancel={operation.onEscape}
  onclose={() => (dialogs.backupOpen = false)}
>
  <p>
    One file holds all your sandboxes, lesson progress, exam results, assignment programs, imported lessons, preferences
    and class details.
  </p>
  <p><strong>Keep it private:</strong> it is not encrypted, and includes Secrets and each cluster's private keys.</p>
  <p>
    <strong>Not included:</strong>
    {hasOtherSites ? `your work on other sites at ${location.host}, ` : ''}container file systems, emptyDir volumes,
    logs, <code translate="no">/tmp</code> on nodes, Docker hosts, and the data of volumes on Docker nodes.
  </p>
  <OperationStatus {operation} />
  {#if !operation.busy}
    <footer class="wrap-row">
      <button type="button" class="btn primary" onclick={() => dialog.close()} {@attach (button) => button.focus()}>
        Done
      </button>
      {#if !isComplete}<button type="button" class="btn" onclick={save}>Try again</button>{/if}
    </footer>
  {/if}
</Dialog>

<style>
  p {
    margin-bottom: 8px;
    color: var(--ink-2);
  }

  footer {
    gap: 8px;
    margin-top: 16px;
  }
</style>
