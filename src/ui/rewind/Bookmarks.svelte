<!-- A list of the last hour's bookmarks, user actions, faults and warnings to rewind to. -->
<script lang="ts">
  import type { Mark } from '../../base/trace/history.ts';
  import Icon from '../common/Icon.svelte';
  import NamedText from '../common/NamedText.svelte';
  import { useFeatures } from '../state/features.ts';
  import { rewindOf } from './rewind.svelte.ts';
  import { clockTime } from './times.ts';

  const features = useFeatures();
  const { clock, connection } = features;
  const rewind = rewindOf(features);
  let open = $state(false);
  let name = $state('');
  let root: HTMLElement;

  const names = { you: 'You', fault: 'Fault', warning: 'Warning', bookmark: 'Bookmark' };
  const newest = $derived(rewind.marks.toReversed());

  function addBookmark(event: SubmitEvent) {
    event.preventDefault();
    rewind.bookmark(name.trim() || 'Untitled');
    name = '';
  }

  function remove(mark: Mark) {
    // The focused button is about to be removed, so the panel takes the focus.
    root.querySelector<HTMLElement>('.panel')?.focus();
    rewind.unmark(mark);
  }

  function leave(event: FocusEvent) {
    if (!root.contains(event.relatedTarget as Node | null)) open = false;
  }

  function key(event: KeyboardEvent) {
    if (event.key !== 'Escape' || !open) return;
    event.stopPropagation();
    open = false;
    root.querySelector('button')?.focus();
  }
</script>

<!-- svelte-ignore a11y_no_static_element_interactions -->
<!-- biome-ignore lint/a11y/noStaticElementInteractions: it only hears the keys of the buttons inside it -->
<div class="moments" bind:this={root} onfocusout={leave} onkeydown={key}>
  <button type="button" class="btn" aria-expanded={open} onclick={() => (open = !open)}>
    <Icon name="flag" size={14} />Bookmarks
  </button>
  {#if open}
    <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
    <section class="panel scroll" aria-label="Bookmarks and history" tabindex="0">
      <form onsubmit={addBookmark}>
        <input
          class="field fill-width"
          aria-label="Bookmark name"
          placeholder="Before I broke it"
          maxlength="80"
          bind:value={name}
        />
        <button type="submit" class="btn" disabled={!clock.timeNow}>
          Bookmark {connection.past ? 'this time' : 'now'}
        </button>
      </form>
      {#if newest.length === 0}
        <p>Nothing yet. Your bookmarks and changes, faults and warnings are listed here.</p>
      {:else}
        <ul>
          {#each newest as mark (mark)}
            <li class="hstack">
              <button type="button" onclick={() => rewind.visit(mark)}>
                <time>{clockTime(mark.time)}</time>
                <i class={mark.kind}>{names[mark.kind]}</i>
                <span><NamedText text={mark.kind === 'you' ? mark.text.replace(/^You /, '') : mark.text} /></span>
              </button>
              {#if mark.kind === 'bookmark'}
                <button
                  type="button"
                  class="icon-btn"
                  aria-label="Remove the bookmark {mark.text}"
                  title="Remove"
                  onclick={() => remove(mark)}
                >
                  <Icon name="close" size={12} />
                </button>
              {/if}
            </li>
          {/each}
        </ul>
      {/if}
    </section>
  {/if}
</div>

<style>
  .panel {
    position: absolute;
    right: 14px;
    bottom: calc(100% + 8px);
    z-index: 40;
    width: min(440px, calc(100% - 24px));
    max-height: min(360px, 36vh);
    padding: 6px;
    border: 1px solid var(--line);
    border-radius: var(--r-m);
    background: var(--surface);
    box-shadow: var(--shadow-2);
  }

  .panel p {
    padding: 8px 10px;
    color: var(--ink-2);
  }

  form {
    display: flex;
    gap: 8px;
    padding: 2px 2px 8px;
  }

  li button:first-child {
    display: grid;
    grid-template-columns: 62px 68px 1fr;
    gap: 8px;
    flex: 1;
    min-width: 0;
    padding: 5px 8px;
    border-radius: var(--r-s);
    text-align: left;
  }

  li button:first-child:hover {
    background: var(--accent-soft);
  }

  time {
    color: var(--ink-2);
    font-variant-numeric: tabular-nums;
  }

  i {
    font-style: normal;
    font-weight: 600;
    color: var(--tone);
  }

  span {
    overflow-wrap: anywhere;
  }

  .you {
    --tone: var(--accent);
  }

  .fault {
    --tone: var(--failed);
  }

  .warning {
    --tone: var(--waiting);
  }

  .bookmark {
    --tone: var(--flag);
  }

  @media (max-width: 820px) and (min-height: 481px) {
    li button:first-child {
      padding: 11px 8px;
    }
  }

  @media (max-width: 820px) and (max-height: 480px) {
    .panel {
      max-height: calc(100dvh / var(--size) - 80px);
    }
  }
</style>
