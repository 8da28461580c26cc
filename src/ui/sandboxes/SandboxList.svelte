<!-- Sandboxes with their sizes and actions. Needs no running cluster. -->
<script lang="ts">
  import { estimateStorage } from '../../base/env/storage-estimate.ts';
  import { formatSize } from '../../base/lib/encoding/bytes.ts';
  import type { Sandbox } from '../../cluster/sandbox/kinds.ts';
  import { adoptAsOwn, currentSandbox, renameSandbox, switchSandbox } from '../../cluster/storage/index.ts';
  import { deleteSandbox, duplicateSandbox, exportSandbox } from '../../cluster/storage/operations.ts';
  import { download } from '../common/download.ts';
  import { useFeatures } from '../state/features.ts';
  import { pageNow } from '../state/page-time.ts';
  import { fileNameOf } from './format.ts';
  import OperationStatus from './OperationStatus.svelte';
  import type { Operation } from './operation.svelte.ts';
  import SandboxRow, { type RowActions, type RowNote } from './SandboxRow.svelte';
  import { leaveFor } from './sandboxes.svelte.ts';
  import { SandboxSizes } from './sizes.svelte.ts';

  interface Props {
    operation: Operation;
    rows: readonly Sandbox[];
    label?: string;
    sizes?: SandboxSizes;
    noteOf?: (sandbox: Sandbox) => RowNote;
    /** Offers only saving and deleting. */
    cleanup?: boolean;
  }
  let { operation, rows, label = 'Sandboxes', sizes = new SandboxSizes(), noteOf, cleanup = false }: Props = $props();
  const { files } = useFeatures();
  let estimate = $state.raw<StorageEstimate>();

  const isCurrent = ({ id }: Sandbox) => id === currentSandbox.id;
  /** A string, so that the sandboxes are measured again only when the IDs change. */
  const ids = $derived(rows.map(({ id }) => id).join());

  $effect(() => {
    void measure(ids.split(',').filter(Boolean));
  });

  async function measure(all: string[]) {
    estimate = await estimateStorage().catch(() => undefined);
    await sizes.measure(all);
  }

  const actionsOf = (sandbox: Sandbox, { id, title } = sandbox): RowActions => ({
    open: () => operation.run(`Opening “${title}”…`, () => leaveFor({ files }, id)),
    rename: (to) =>
      operation.run('Renaming…', async () => {
        if (rows.some((other) => other.title === to)) throw new Error(`another sandbox is named “${to}”`);
        renameSandbox(id, to);
        return `Renamed to “${to}”.`;
      }),
    duplicate: () =>
      operation.run(`Duplicating “${title}”…`, async () => {
        const copy = await operation.transfer((options) => duplicateSandbox(id, options), files.flush());
        return `Created “${copy.title}”.`;
      }),
    save: () =>
      operation.run(`Backing up “${title}”…`, async () => {
        const file = await operation.transfer((options) => exportSandbox(id, options), files.flush());
        if (isCurrent(sandbox) && files.storageFailed)
          operation.warnings.push(
            'Some editor files could not be stored, so the file may lack their latest text. Download them from the editor.',
          );
        const name = fileNameOf(title, pageNow());
        download(name, file);
        return `Saved ${formatSize(file.size)} as ${name}. It is for you: it includes deleted Secrets and the trash. For others, choose “Share this cluster”.`;
      }),
    adopt: () =>
      operation.run('Saving…', async () => {
        adoptAsOwn(id);
        // The page reads the mark when it loads.
        return isCurrent(sandbox) ? leaveFor({ files }, id) : `“${title}” is now your own.`;
      }),
    remove: () =>
      operation.run(`Deleting “${title}”…`, async () => {
        await deleteSandbox(id);
        if (isCurrent(sandbox)) {
          await switchSandbox(undefined);
          return undefined;
        }
        return `Deleted “${title}”.`;
      }),
  });
</script>

<ul class="scroll" aria-label={label} hidden={rows.length === 0}>
  {#each rows as sandbox (sandbox.id)}
    <SandboxRow
      {sandbox}
      {cleanup}
      isCurrent={isCurrent(sandbox)}
      note={noteOf?.(sandbox)}
      size={sizes.text(sandbox.id)}
      busy={operation.busy}
      actions={actionsOf(sandbox)}
    />
  {/each}
</ul>
{#if estimate?.quota}
  {const usage = $derived(`${formatSize(estimate.usage ?? 0)} of ${formatSize(estimate.quota)}`)}
  <p class="text-secondary">
    Sizes include each sandbox's trash. Browser storage: {usage} used after compression, including cached downloads.
  </p>
{/if}
<OperationStatus {operation} />

<style>
  ul {
    container-type: inline-size;
    max-height: max(180px, 46dvh / var(--size));
    margin-top: 12px;
    border: 1px solid var(--line);
    border-radius: var(--r-m);
  }

  p {
    margin-top: 12px;
  }
</style>
