<!-- Search across files. The results follow changes to the files. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { basename, dirname } from '../../../base/files/path.ts';
  import { messageOf } from '../../../base/lib/errors.ts';
  import type { Result } from '../../../base/lib/result.ts';
  import { counted } from '../../common/counted.ts';
  import Icon from '../../common/Icon.svelte';
  import { useFeatures } from '../../state/features.ts';
  import { later } from '../../state/page-time.ts';
  import { type Match, type SearchResult, search } from './search.ts';
  import type { ProjectState } from './state.svelte.ts';

  let { project }: { project: ProjectState } = $props();
  const { editorState, files } = useFeatures();
  const searchDelayMs = 200;
  const maxShownMatchLength = 200;
  const options = [
    ['matchCase', 'Match case', 'Aa'],
    ['wholeWord', 'Match whole words', 'W'],
    ['regex', 'Use a regular expression', '.*'],
  ] as const;
  const query = $state({ text: '', include: '', matchCase: false, wholeWord: false, regex: false });
  /** Undefined while there is no search text. */
  let result = $state.raw<Result<SearchResult>>();
  /** Replaced whenever a file changes, which repeats the search. */
  let revision = $state.raw({});
  let input: HTMLInputElement;
  let list: HTMLElement;

  onMount(() => files.tree.subscribe(() => (revision = {})));

  $effect(() => {
    if (!project.wantsFocus || project.view !== 'search') return;
    project.wantsFocus = false;
    input.focus();
    input.select();
  });

  $effect(() => {
    if (project.view !== 'search') return;
    void revision;
    const wanted = { ...query };
    const stop = new AbortController();
    const cancelTimer = later(searchDelayMs, async () => {
      const found = wanted.text ? await trySearch(wanted, stop.signal) : undefined;
      if (!stop.signal.aborted) result = found;
    });
    stop.signal.onabort = cancelTimer;
    return () => stop.abort();
  });

  async function trySearch(wanted: typeof query, signal: AbortSignal): Promise<Result<SearchResult>> {
    try {
      return { ok: true, value: await search(files, wanted, signal) };
    } catch (error) {
      return { ok: false, error: messageOf(error) };
    }
  }

  function summary({ files, count, isTruncated, skipped }: SearchResult): string {
    const found =
      count === 0
        ? 'No results'
        : `${isTruncated ? 'First ' : ''}${counted(count, 'result')} in ${counted(files.length, 'file')}`;
    return skipped > 0 ? `${found}; ${counted(skipped, 'large file')} skipped` : found;
  }

  function open(name: string, { line, column, text }: Match) {
    editorState.reveal(name, { line, column, endLine: line, endColumn: column + text.length });
  }

  function onkeydown(event: KeyboardEvent) {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (!step) return;
    event.preventDefault();
    const stops = [input, ...list.querySelectorAll<HTMLElement>('summary, [open] button')];
    stops[stops.indexOf(event.target as HTMLElement) + step]?.focus();
  }
</script>

<div class="bar hstack">
  <button
    type="button"
    class="icon-btn"
    aria-label="Back to the file tree"
    title="Back to the file tree"
    onclick={() => project.show('tree')}
  >
    <Icon name="back" />
  </button>
  <input
    class="field"
    aria-label="Search in files"
    placeholder="Search"
    spellcheck="false"
    autocapitalize="off"
    bind:this={input}
    bind:value={query.text}
    {onkeydown}
  />
  {#each options as [option, label, symbol]}
    <button
      type="button"
      class="icon-btn mono"
      aria-label={label}
      title={label}
      aria-pressed={query[option]}
      onclick={() => (query[option] = !query[option])}
    >
      <span translate="no">{symbol}</span>
    </button>
  {/each}
</div>
<div class="bar wrap-row">
  <input
    class="field include"
    aria-label="Files to include"
    placeholder="Files: *.yaml, !charts"
    spellcheck="false"
    autocapitalize="off"
    bind:value={query.include}
  />
  <p class="text-muted" role="status">{result?.ok ? summary(result.value) : result?.error}</p>
</div>
<!-- svelte-ignore a11y_no_noninteractive_element_interactions -->
<section class="scroll fill-height" aria-label="Search results" bind:this={list} {onkeydown}>
  {#each result?.ok ? result.value.files : [] as { name, matches }, index (name)}
    <details open translate="no">
      <summary title={name} tabindex={index === 0 ? 0 : -1}>
        <b>{basename(name)}</b> <span class="text-muted">{name.includes('/') ? dirname(name) : ''}</span>
      </summary>
      {#each matches as match}
        <button type="button" tabindex="-1" onclick={() => open(name, match)}>
          <span class="line text-muted">{match.line}</span>
          {match.before}<mark>{match.text.slice(0, maxShownMatchLength)}</mark>{match.after}
        </button>
      {/each}
    </details>
  {/each}
</section>

<style>
  .bar {
    align-items: center;
    gap: 2px;
    padding: 4px 6px 0;
  }

  .field {
    flex: 1;
    min-width: 0;
    height: 26px;
    outline-offset: -1px;
  }

  .include {
    flex-basis: 140px;
  }

  p:not(:empty) {
    padding: 0 6px;
    overflow-wrap: anywhere;
  }

  [aria-pressed='true'] {
    background: var(--accent);
    color: var(--accent-ink);
  }

  section {
    margin-top: 4px;
  }

  summary,
  details button {
    width: 100%;
    padding: 0 12px;
    overflow: hidden;
    line-height: 24px;
    text-align: left;
    text-overflow: ellipsis;
    white-space: nowrap;
    outline-offset: -2px;
    cursor: pointer;
  }

  details button {
    display: block;
  }

  details > :hover {
    background: var(--sunken);
  }

  .line {
    display: inline-block;
    min-width: 24px;
    margin-right: 4px;
    text-align: right;
  }

  mark {
    background: color-mix(in srgb, var(--flag) 35%, transparent);
    color: inherit;
  }

  @media (max-width: 820px) {
    summary,
    details button {
      line-height: 36px;
    }
  }
</style>
