<!-- Describes a link, file or fork. After confirmation, stores it as a new sandbox and switches to that. -->
<script lang="ts">
  import { currentSandbox, removeStored } from '../../cluster/storage/index.ts';
  import { addFileData, countNew, importSandbox, NoSpaceError } from '../../cluster/storage/operations.ts';
  import { counted } from '../common/counted.ts';
  import Dialog from '../common/Dialog.svelte';
  import { maxTitleLength } from '../sandboxes/format.ts';
  import OperationStatus from '../sandboxes/OperationStatus.svelte';
  import { Operation } from '../sandboxes/operation.svelte.ts';
  import SandboxError from '../sandboxes/SandboxError.svelte';
  import { leaveFor, sandboxes } from '../sandboxes/sandboxes.svelte.ts';
  import { useFeatures } from '../state/features.ts';
  import { removeLinkFromUrl } from './link.ts';
  import type { Offer } from './offer.ts';

  let { offer, onclose }: { offer: Offer; onclose: () => void } = $props();
  const { files, layout } = useFeatures();
  const operation = new Operation();
  // svelte-ignore state_referenced_locally
  const {
    file,
    origin,
    source,
    data,
    hasExam,
    hasLesson,
    note,
    sentences,
    manifests,
    omissions,
    title: suggested,
  } = offer;
  const { lessons: newProgress, examResults: newResults } = countNew(data);
  const importedLessons = data.importedLessons.length;
  let title = $state(suggested);
  let withProgress = $state(false);
  /** Becomes false if storing them failed, so that a retry opens the sandbox without them. */
  let withLessons = true;
  let withResults = $state(newResults === 0);
  /** Set once the sandbox is stored, so that a retry does not create another. */
  let createdId: string | undefined;

  const existing = $derived(source ? sandboxes.all.find((each) => each.source === source) : undefined);
  const isFull = $derived(operation.error instanceof NoSpaceError);

  /** Until here the link stays in the URL, so that a reload offers it again. */
  function enter(id: string) {
    removeLinkFromUrl();
    return leaveFor({ files }, id);
  }

  const resume = (id: string) => (id === currentSandbox.id ? onclose() : operation.run('Opening…', () => enter(id)));

  const create = () =>
    operation.run('Opening…', async () => {
      const details = {
        title: title.trim() || suggested,
        ...(source && { source }),
        ...(origin === 'fork' && { forkOf: currentSandbox }),
        isOthersWork: origin !== 'fork' && !withProgress,
      };
      const { id } =
        sandboxes.all.find((each) => each.id === createdId) ??
        (await operation.transfer((options) => importSandbox(file, { ...options, ...details })));
      createdId = id;
      // Its open lesson would pass the author's solved tasks at once.
      if ((newProgress > 0 || hasLesson) && !withProgress) removeStored('lesson-open', id);
      try {
        const { lessons, reviews, settings, examResults } = data;
        const wanted = {
          ...((withLessons || withProgress) && { importedLessons: data.importedLessons }),
          ...(withProgress && { lessons, reviews, settings }),
          ...(withResults && { examResults }),
        };
        await addFileData(wanted, id);
      } catch {
        withLessons = false;
        withProgress = false;
        withResults = false;
        throw new Error(
          'the sandbox is stored, but its lessons, progress and exam results do not fit in this browser. You can open it without',
        );
      }
      return enter(id);
    });
</script>

{#snippet omitted()}
  <ul class="omissions" aria-label="Not included">
    {#each omissions as omission (omission)}<li>{omission}</li>{/each}
  </ul>
{/snippet}

<Dialog
  title={isFull ? 'Not enough space' : 'Open this cluster?'}
  variant="prompt"
  oncancel={operation.onEscape}
  {onclose}
>
  {#if !isFull}
    {#if note}<blockquote>{note}</blockquote>{/if}
    <ul>
      {#each sentences as sentence, i (i)}<li>{sentence}</li>{/each}
      {#if importedLessons > 0}
        <li>
          It has {counted(importedLessons, 'imported lesson')}, which you will find under Learn.
        </li>
      {/if}
      {#if origin !== 'fork'}
        <li>It gets none of your command history, dotfiles, images or keys, and its own dotfiles are not run.</li>
      {/if}
    </ul>
    {#if manifests}
      <details>
        <summary>Review the manifests</summary>
        <pre translate="no" class="mono scroll">{manifests}</pre>
      </details>
    {/if}
    {#if layout.narrow}
      <details><summary>Not included</summary>{@render omitted()}</details>
    {:else}
      <h3>Not included</h3>
      {@render omitted()}
    {/if}
    {#if existing}
      <p>
        You already opened this link as <strong translate="no" dir="auto">{existing.title}</strong>. Continue there, or
        start again in a new copy.
      </p>
    {:else}
      <p>
        It opens as a new sandbox. <strong translate="no">{sandboxes.currentTitle}</strong> is kept{layout.shows('bar')
          ? ': to return, click the name in the top bar'
          : ''}.
      </p>
      <label class="hstack">
        Name <input
          class="field fill-width"
          maxlength={maxTitleLength}
          placeholder={suggested}
          bind:value={title}
          onkeydown={({ key, isComposing }) => key === 'Enter' && !isComposing && create()}
        />
      </label>
    {/if}
    {#if newProgress > 0 || hasExam || hasLesson}
      <label class="hstack">
        <input type="checkbox" bind:checked={withProgress} />This is my own work.
        {#if newProgress > 0}Add its lesson progress to mine ({counted(newProgress, 'lesson')}).{/if}
        {#if hasLesson && newProgress === 0}Continue its lesson.{/if}
        {#if hasExam}Count its unfinished exam as mine.{/if}
      </label>
    {/if}
    {#if newResults > 0}
      <label class="hstack">
        <input type="checkbox" bind:checked={withResults} />Add {counted(newResults, 'exam result')} from this file to mine,
        with the solutions.
      </label>
    {/if}
  {/if}
  <OperationStatus {operation} showError={false} />
  {#if operation.error}<SandboxError error={operation.error} />{/if}
  <footer class="wrap-row">
    {#if existing && !isFull}
      <button type="button" class="btn primary" disabled={operation.busy} onclick={() => resume(existing.id)}>
        Continue
      </button>
      <button type="button" class="btn" disabled={operation.busy} onclick={create}>Open a new copy</button>
    {:else}
      <button type="button" class="btn primary" disabled={operation.busy} onclick={create}>
        {isFull ? 'Try again' : 'Open cluster'}
      </button>
    {/if}
    <button type="button" class="btn" disabled={operation.busy} onclick={onclose}>Cancel</button>
  </footer>
</Dialog>

<style>
  blockquote {
    margin: 0 0 12px;
    padding: 8px 12px;
    border-left: 3px solid var(--accent);
    background: var(--accent-soft);
    font-size: var(--t-l);
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }

  li {
    padding: 3px 0;
    overflow-wrap: anywhere;
  }

  h3 {
    margin-top: 10px;
    font-size: inherit;
    font-weight: 650;
  }

  .omissions {
    padding-left: 18px;
    list-style: disc;
    color: var(--ink-2);
  }

  details {
    margin: 8px 0;
  }

  pre {
    max-height: 30vh;
    margin-top: 6px;
    padding: 10px;
    border-radius: var(--r-m);
    background: var(--sunken);
    font-size: 11.5px;
    white-space: pre-wrap;
  }

  p {
    margin-top: 12px;
    padding-top: 12px;
    border-top: 1px solid var(--line);
    overflow-wrap: anywhere;
  }

  label {
    gap: 8px;
    margin-top: 10px;
  }

  input,
  summary {
    scroll-margin-bottom: 80px;
  }

  /* The offsets cover the dialog's padding. */
  footer {
    position: sticky;
    bottom: -20px;
    gap: 8px;
    margin: 6px -24px -20px;
    padding: 12px 24px 20px;
    background: var(--surface);
  }

  @media (max-height: 320px) {
    footer {
      position: static;
    }
  }
</style>
