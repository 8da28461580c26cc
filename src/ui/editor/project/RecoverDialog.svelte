<!-- Lists deleted and overwritten files, with a preview, and restores them. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { home, nameOf } from '../../../base/files/path.ts';
  import { trashLimits } from '../../../base/files/trash.ts';
  import { formatSize } from '../../../base/lib/encoding/bytes.ts';
  import { messageOf } from '../../../base/lib/errors.ts';
  import { counted } from '../../common/counted.ts';
  import Dialog from '../../common/Dialog.svelte';
  import NamedText from '../../common/NamedText.svelte';
  import { EditorFile } from '../../state/files/editor-file.ts';
  import type { EditorFiles } from '../../state/files/files.svelte.ts';
  import FilterList from './FilterList.svelte';
  import { deletedFolderOf, restore, type Version } from './recover.ts';

  let { files, onclose }: { files: EditorFiles; onclose: () => void } = $props();
  const previewLength = 20_000;
  const msPerDay = 86_400_000;
  const dates = new Intl.DateTimeFormat(undefined, {
    month: 'short',
    day: 'numeric',
    hour: 'numeric',
    minute: '2-digit',
    second: '2-digit',
  });
  const list = () => files.tree.trash.list().toSorted((a, b) => b.time - a.time);
  let versions = $state.raw(list());
  let selectedId = $state<Version['id']>();
  let status = $state('');
  let busy = $state(false);
  const selected = $derived(versions.find(({ id }) => id === selectedId) ?? versions[0]);
  const folder = $derived(selected?.reason === 'deleted' ? deletedFolderOf(files.tree, selected, versions) : undefined);

  onMount(() => void run(() => files.flush().then(() => '')));

  async function run(action: () => Promise<string>) {
    busy = true;
    status = await action().catch((error: unknown) => `Failed: ${messageOf(error)}.`);
    versions = list();
    busy = false;
  }

  const recover = (wanted: Version[]) =>
    run(async () => {
      const names = await restore(files, wanted);
      return names.length === 1 ? `Restored as ${names[0]}.` : `Restored ${names.length} files.`;
    });

  function empty() {
    if (confirm(`Permanently delete ${counted(versions.length, 'recoverable file')}?`))
      void run(() => files.tree.trash.empty().then(() => ''));
  }

  async function preview({ id, path }: Version): Promise<string> {
    const file = new EditorFile(path, await files.tree.trash.read(id));
    if (file.kind !== 'text') return `No preview for a ${file.kind} file.`;
    return file.text.length > previewLength ? `${file.text.slice(0, previewLength)}…` : file.text;
  }
</script>

<Dialog title="Recover files" width={680} {onclose}>
  {#if selected}
    <p>
      Deleted and overwritten files are kept for {trashLimits.age / msPerDay} days, up to
      {formatSize(trashLimits.bytes)} in total. Links and empty folders are not kept. Restoring never replaces a file.
    </p>
    <FilterList
      items={versions}
      nameOf={({ path }) => nameOf(path)}
      {selected}
      onselect={({ id }) => (selectedId = id)}
    >
      {#snippet details({ reason, time, size })}{formatSize(size)} · {reason} {dates.format(time)}{/snippet}
    </FilterList>
    {#await preview(selected).catch(messageOf)}
      <div class="preview"></div>
    {:then text}
      <textarea class="preview mono" translate="no" readonly aria-label="Preview" value={text}></textarea>
    {/await}
    <footer class="wrap-row">
      <button type="button" class="btn primary" disabled={busy} onclick={() => recover([selected])}>
        Restore file
      </button>
      {#if folder && folder.versions.length > 1}
        <button type="button" class="btn" disabled={busy} onclick={() => recover(folder.versions)}>
          <span>
            Restore {folder.versions.length} files in
            <span translate="no">{folder.path === home ? '~' : nameOf(folder.path)}/</span>
          </span>
        </button>
      {/if}
      <button type="button" class="btn quiet" disabled={busy} onclick={empty}>Delete all…</button>
    </footer>
  {:else}
    <p>There is nothing to recover. Files that you delete or overwrite, in the editor or the terminal, appear here.</p>
  {/if}
  <p role="status"><NamedText text={status} /></p>
</Dialog>

<style>
  p {
    margin-bottom: 12px;
    color: var(--ink-2);
    overflow-wrap: anywhere;
  }

  p[role='status'] {
    min-height: 1lh;
    margin: 8px 0 -8px;
    color: var(--ink);
  }

  .preview {
    display: block;
    width: 100%;
    height: min(200px, 24dvh);
    margin: 8px 0 12px;
    padding: 8px 10px;
    border: 1px solid var(--line);
    border-radius: var(--r-m);
    background: var(--raised);
    font-size: var(--t-s);
    white-space: pre;
    resize: none;
  }

  footer {
    gap: 8px;
  }

  footer span {
    max-width: 36ch;
    overflow: hidden;
    text-overflow: ellipsis;
  }

  .quiet {
    margin-left: auto;
  }
</style>
