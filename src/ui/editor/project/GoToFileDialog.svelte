<!-- Quick open: finds a file by parts of its path, optionally followed by :LINE. -->
<script lang="ts">
  import fuzzysort from 'fuzzysort';
  import Dialog from '../../common/Dialog.svelte';
  import { useFeatures } from '../../state/features.ts';
  import type { EditorFiles } from '../../state/files/files.svelte.ts';

  let { files, onclose }: { files: EditorFiles; onclose: () => void } = $props();
  const { editorState, layout } = useFeatures();
  const id = $props.id();
  const limit = 100;
  let dialog: Dialog;
  let query = $state('');
  let index = $state(0);
  /** NAME, NAME:LINE or NAME:LINE:COLUMN. It matches any input. */
  const queryPattern = /^(?<text>.*?)(?::(?<line>\d*)(?::(?<column>\d*))?)?$/s;
  const { text = '', line, column } = $derived(queryPattern.exec(query.trim())!.groups!);
  const matches: readonly { target: string; indexes: readonly number[] }[] = $derived.by(() => {
    if (text) return fuzzysort.go(text, files.names, { limit, threshold: 0 });
    const recentFirst = [...new Set([...files.tabs.recent, ...files.names])];
    return recentFirst.slice(0, limit).map((target) => ({ target, indexes: [] }));
  });
  const status = $derived.by(() => {
    if (matches.length === 0) return 'No files match.';
    return matches.length === limit ? `Showing the first ${limit} files.` : '';
  });

  $effect(() => void document.getElementById(`${id}-${index}`)?.scrollIntoView({ block: 'nearest' }));

  const characters = (part: string) => [...part.matchAll(/./gsu)];

  function open(name: string) {
    const start = { line: Number(line), column: Number(column) || 1 };
    dialog.close();
    files.show(name);
    if (start.line) editorState.reveal(name, { ...start, endLine: start.line, endColumn: start.column });
    else layout.editorFocus++;
  }

  function onkeydown(event: KeyboardEvent) {
    const isCtrlP = event.key === 'p' && (event.ctrlKey || event.metaKey);
    const step = isCtrlP ? 1 : { ArrowDown: 1, ArrowUp: -1 }[event.key];
    const match = matches[index];
    if (step) index = matches.length > 0 ? (index + step + matches.length) % matches.length : 0;
    else if (event.key === 'Enter' && match && !event.isComposing) open(match.target);
    else return;
    event.preventDefault();
  }
</script>

{#snippet highlighted(part: string, offset: number, indexes: readonly number[])}
  {#each characters(part) as character}
    {#if indexes.includes(offset + character.index)}
      <b>{character[0]}</b>
    {:else}
      {character[0]}
    {/if}
  {/each}
{/snippet}

<Dialog title="Go to file" {onclose} bind:this={dialog}>
  <!-- svelte-ignore a11y_autofocus -->
  <input
    class="field"
    autofocus
    role="combobox"
    aria-label="File to open"
    aria-expanded="true"
    aria-controls={id}
    aria-activedescendant={matches[index] && `${id}-${index}`}
    placeholder="Part of a name, or name:line"
    spellcheck="false"
    autocapitalize="off"
    bind:value={query}
    oninput={() => (index = 0)}
    {onkeydown}
  />
  <div class="matches">
    <div {id} role="listbox" aria-label="Matching files">
      {#each matches as { target, indexes }, at (target)}
        {const start = $derived(target.lastIndexOf('/') + 1)}
        <button
          type="button"
          id="{id}-{at}"
          role="option"
          translate="no"
          aria-label={target}
          aria-selected={at === index}
          tabindex={at === index ? 0 : -1}
          title={target}
          onclick={() => open(target)}
        >
          {@render highlighted(target.slice(start), start, indexes)}
          <span class="text-muted">{@render highlighted(target.slice(0, start), 0, indexes)}</span>
        </button>
      {/each}
    </div>
    <p class="text-muted" role="status">
      {status}
    </p>
  </div>
</Dialog>

<style>
  input {
    width: 100%;
    height: 34px;
    font-size: 16px;
  }

  .matches {
    height: min(320px, 40dvh);
    margin-top: 8px;
    overflow-y: auto;
  }

  button,
  p {
    display: block;
    width: 100%;
    padding: 6px 10px;
    overflow: hidden;
    border-radius: var(--r-s);
    text-align: left;
    text-overflow: ellipsis;
    white-space: nowrap;
    outline-offset: -2px;
  }

  button:hover {
    background: var(--raised);
  }

  button[aria-selected='true'] {
    background: var(--accent-soft);
  }

  span {
    margin-left: 6px;
    font-size: var(--t-s);
  }

  b {
    color: var(--accent);
  }
</style>
