<!-- Shares the cluster's present state as a link, or as a file with its volumes and images. -->
<script module lang="ts">
  /** The items that the user has unticked. They stay so until the page is reloaded. */
  let unticked: [id: string, isIncluded: boolean][] = [];
</script>

<script lang="ts">
  import { onDestroy, untrack } from 'svelte';
  import { SvelteMap } from 'svelte/reactivity';
  import { Serial } from '../../base/lib/async/serial.ts';
  import { formatSize } from '../../base/lib/encoding/bytes.ts';
  import { packSandbox } from '../../cluster/sandbox/sandbox-file.ts';
  import type { SandboxRecipe } from '../../cluster/sandbox/sandbox-recipe.ts';
  import { currentSandbox, sandboxUrl } from '../../cluster/storage/index.ts';
  import { packSharedCopy } from '../../cluster/storage/operations.ts';
  import Dialog from '../common/Dialog.svelte';
  import { download } from '../common/download.ts';
  import { fileNameOf, sentenceOf } from '../sandboxes/format.ts';
  import OperationStatus from '../sandboxes/OperationStatus.svelte';
  import { Operation } from '../sandboxes/operation.svelte.ts';
  import { useFeatures } from '../state/features.ts';
  import { pageNow } from '../state/page-time.ts';
  import { assembleCopy, type Material } from './copy.ts';
  import ExportToCluster from './ExportToCluster.svelte';
  import ItemList from './ItemList.svelte';
  import LinkField from './LinkField.svelte';
  import { linkTo, longestLink } from './link.ts';
  import { readMaterial, type Scope } from './material.ts';

  const features = useFeatures();
  const { connection, dialogs } = features;
  const isDockerCluster = connection.cluster?.dockerLink !== undefined;
  const operation = new Operation();
  let form = $state<'link' | 'file'>('link');
  let note = $state('');
  let withFaults = $state(true);
  let withReplay = $state(false);
  const choices = new SvelteMap(unticked);
  onDestroy(() => (unticked = [...choices].filter(([, isIncluded]) => !isIncluded)));
  let material = $state.raw<Material>();
  let errorMessage = $state('');
  let packed = $state.raw<{ recipe: SandboxRecipe; link: string }>();
  /** Large files take seconds to compress, so keystrokes in the note must not pack in parallel. */
  const packing = new Serial();

  const linkScope = $derived(withReplay ? 'replay' : 'present');
  const scope = $derived(form === 'file' ? 'data' : linkScope);
  const copy = $derived(material && assembleCopy(material, choices, withFaults));
  const recipe = $derived(copy && { ...copy.recipe, note: note.trim() });

  $effect(() => {
    const wanted = scope;
    // Untracked, so that the list does not change under the user when the cluster does.
    untrack(() => read(wanted));
  });

  async function read(wanted: Scope) {
    material = undefined;
    errorMessage = '';
    try {
      const result = await readMaterial(features, wanted);
      if (wanted === scope) material = result;
    } catch (error) {
      if (wanted === scope) errorMessage = sentenceOf(error);
    }
  }

  $effect(() => {
    const wanted = recipe;
    if (wanted && form === 'link') void packing.run(() => packLink(wanted));
  });

  async function packLink(wanted: SandboxRecipe) {
    if (wanted !== recipe) return;
    try {
      const file = await packSandbox(wanted);
      packed = { recipe: wanted, link: file.size > longestLink ? '' : await linkTo(file, sandboxUrl(undefined)) };
    } catch (error) {
      errorMessage = sentenceOf(error);
    }
  }

  function save() {
    if (!copy || !recipe) return;
    const shown = { ...copy, recipe };
    void operation.run('Saving…', async () => {
      const file = await operation.transfer((options) => packSharedCopy(currentSandbox.id, shown, options));
      const name = fileNameOf('shared cluster', pageNow());
      download(name, file);
      return `Saved ${formatSize(file.size)} as ${name}.`;
    });
  }
</script>

<Dialog
  title="Share this cluster{connection.past ? ' at the selected time' : ''}"
  width={560}
  oncancel={operation.onEscape}
  onclose={() => (dialogs.shareOpen = false)}
>
  <p>
    Others get a new sandbox with what is ticked below. Nothing is uploaded.
    {#if isDockerCluster}
      It runs on emulated nodes, and gets no images or volume contents from your Docker: its volumes start empty.
    {/if}
  </p>
  <fieldset class="wrap-row" aria-label="Share as">
    <label class="check"><input type="radio" name="form" value="link" bind:group={form} />A link</label>
    <label class="check">
      <input type="radio" name="form" value="file" disabled={Boolean(connection.past)} bind:group={form} />
      {isDockerCluster ? 'A file' : 'A file, with volumes and images'}
    </label>
  </fieldset>
  <label class="note">
    <span>Message (optional)</span>
    <textarea class="field" rows="1" maxlength="500" placeholder="It is broken. Can you fix it?" bind:value={note}
    ></textarea>
  </label>
  {#if form === 'link'}
    <label class="check">
      <input type="checkbox" bind:checked={withReplay} />Replay my actions, with deleted objects and earlier values
    </label>
  {/if}
  {#if material?.steps.some(({ faults }) => faults)}
    <label class="check">
      <input type="checkbox" bind:checked={withFaults} />Include {material.isReplay ? '' : 'active'} faults, such as killed
      processes and network partitions
    </label>
  {/if}
  {#if copy}
    {#if scope === 'replay' && !material?.isReplay}
      <p class="small">Your actions cannot be replayed, so the link holds only the present state.</p>
    {/if}
    <ItemList items={copy.items} onchoose={({ id }, isIncluded) => choices.set(id, isIncluded)} />
    {#if form === 'file'}
      <button type="button" class="btn primary" aria-disabled={operation.busy} onclick={save}>Download file</button>
    {:else if packed}
      <LinkField link={packed.recipe === recipe ? packed.link : undefined} ondownload={save} />
    {/if}
  {:else if !errorMessage}
    <p class="small">Reading the cluster…</p>
  {/if}
  <OperationStatus {operation} />
  {#if errorMessage}<p class="text-error" role="alert">{errorMessage}</p>{/if}
  {#if copy}
    <details>
      <summary>Export to another cluster</summary>
      <ExportToCluster />
    </details>
  {/if}
  <p class="small">
    This is not a backup. For that, open
    <button
      type="button"
      class="link-btn"
      onclick={() => {
        dialogs.shareOpen = false;
        dialogs.sandboxOpen = true;
      }}
    >
      Sandboxes
    </button> and choose “Back up to a file”.
  </p>
</Dialog>

<style>
  p:not(.text-error) {
    color: var(--ink-2);
  }

  fieldset {
    gap: 0 20px;
    margin: 10px 0 0;
    border: 0;
    padding: 0;
  }

  .link-btn {
    min-height: 0;
    text-decoration: underline;
  }

  .note {
    display: block;
    margin-bottom: 8px;
  }

  .note span {
    display: block;
    margin-bottom: 4px;
    font-weight: 600;
  }

  textarea {
    width: 100%;
    height: auto;
    padding: 6px 9px;
    resize: vertical;
  }

  .check {
    display: flex;
    align-items: baseline;
    gap: 8px;
    margin-bottom: 8px;
  }

  details,
  .small {
    margin-top: 8px;
  }

  summary {
    cursor: pointer;
  }

  .small {
    font-size: var(--t-s);
  }
</style>
