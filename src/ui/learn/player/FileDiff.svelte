<!-- One file of a solution, as a difference from the learner's. -->
<script lang="ts">
  import { findHunks, splitLines } from '../../../tools/kubectl/print/unified-diff.ts';
  import type { FileChange } from './file-changes.ts';

  interface Props {
    change: FileChange;
    /** The learner's file has this text now. */
    isSaved: boolean;
    disabled: boolean;
    onsave: () => void;
  }
  let { change, isSaved, disabled, onsave }: Props = $props();
  const maxLines = 1000;
  const { name, before, text } = $derived(change);
  const linesOf = (content = '') => splitLines(content.replaceAll('\r\n', '\n'));
  const hunks = $derived(findHunks(linesOf(before), linesOf(text)));
  const tags: Record<string, string> = { '+': 'ins', '-': 'del' };
</script>

<figure class="outlined">
  <figcaption class="hstack">
    <span class="fill-width">{before === undefined ? 'Create' : 'Edit'} <code translate="no">{name}</code></span>
    <button
      type="button"
      class="link-btn"
      aria-label="{isSaved ? 'Saved' : 'Save'} {name}"
      aria-disabled={disabled || isSaved}
      title={before === undefined ? 'Create this file' : 'Replace your file. Your version goes to the trash'}
      onclick={() => disabled || isSaved || onsave()}
    >
      {isSaved ? 'Saved' : 'Save'}
    </button>
  </figcaption>
  {#each hunks as { oldStart, lines }, i (i)}
    {#if oldStart > 1}<p>Line {oldStart}</p>{/if}
    <div class={['mono', { isNew: before === undefined }]} translate="no">
      {#each lines.slice(0, maxLines) as line, j (j)}
        <svelte:element this={tags[line[0] ?? ''] ?? 'span'}>{line.slice(1) || '\n'}</svelte:element>
      {/each}
    </div>
    {#if lines.length > maxLines}<p>{lines.length - maxLines} more lines are not shown.</p>{/if}
  {:else}
    <p>Only the line endings differ.</p>
  {/each}
</figure>

<style>
  figure {
    margin: 6px 0;
    overflow: hidden;
    background: var(--surface);
  }

  figcaption {
    gap: 8px;
    padding: 2px 10px;
    border-bottom: 1px solid var(--line);
    background: var(--sunken);
  }

  button {
    flex: none;
    font-weight: 500;
  }

  button[aria-disabled='true'] {
    color: var(--ink-3);
    text-decoration: none;
    cursor: default;
  }

  p {
    padding: 2px 10px;
    color: var(--ink-3);
    font-size: 0.92em;
  }

  div {
    font-size: 0.92em;
  }

  /* The sign is not part of the text, so that a copied line is valid. */
  div > :global(*) {
    position: relative;
    display: block;
    padding-inline: 22px 8px;
    text-decoration: none;
    white-space: pre-wrap;
  }

  div > :global(*)::before {
    position: absolute;
    left: 8px;
  }

  div:not(.isNew) > :global(ins) {
    background: var(--ready-soft);
  }

  div > :global(ins)::before {
    content: '+';
    color: var(--ready);
  }

  div > :global(del) {
    background: var(--failed-soft);
  }

  div > :global(del)::before {
    content: '−';
    color: var(--failed);
  }

  @media (max-width: 820px) {
    button {
      min-width: var(--target);
    }
  }
</style>
