<!-- The objects created, changed and deleted between the viewed time and another one. -->
<script lang="ts">
  import { onMount, untrack } from 'svelte';
  import { messageOf } from '../../base/lib/errors.ts';
  import { formatValue } from '../../base/lib/field-changes.ts';
  import { splitKind } from '../../base/lib/qualified-kind.ts';
  import type { Mark } from '../../base/trace/history.ts';
  import { counted } from '../common/counted.ts';
  import Icon from '../common/Icon.svelte';
  import NamedText from '../common/NamedText.svelte';
  import { takeFocus } from '../common/take-focus.ts';
  import { useFeatures } from '../state/features.ts';
  import { Expired } from '../state/live-list.svelte.ts';
  import { later } from '../state/page-time.ts';
  import type { ObjectChange } from './compare.ts';
  import { describeChanges } from './describe-changes.ts';
  import { rewindOf } from './rewind.svelte.ts';
  import { clockTime } from './times.ts';

  let { close }: { close: () => void } = $props();
  const features = useFeatures();
  const { clock, connection, diagnostics, namespaceFilter, selection } = features;
  const rewind = rewindOf(features);
  const maxSentences = 8;
  const retryMs = 3000;

  /** Just before a mark, so that the diff includes its change. */
  const comparisonTimeOf = ({ time, kind }: Mark) => (kind === 'bookmark' ? time : time - 1);
  /** The time to compare with, or 0 for now. In the live view it defaults to the user's last action. */
  let other = $state(initial());
  let found = $state.raw<readonly ObjectChange[] | undefined>();
  let failure = $state.raw<{ error: unknown }>();
  let reading = false;
  /** The displayed result is for an earlier selection. */
  let stale = false;

  function initial(): number {
    const last = connection.past ? undefined : rewind.marks.findLast(({ kind }) => kind === 'you');
    return last ? comparisonTimeOf(last) : 0;
  }

  // On returning to the present, comparing with the present would show nothing.
  $effect(() => {
    if (!connection.past && untrack(() => other) === 0) other = initial();
  });

  let chooser: HTMLElement;
  onMount(() => takeFocus(() => chooser));

  function key(event: KeyboardEvent) {
    if (event.key !== 'Escape') return;
    event.stopPropagation();
    close();
  }

  const here = $derived(connection.past?.time ?? clock.timeNow);
  const revision = $derived(connection.past?.revision);
  const visible = $derived(
    (found ?? []).filter(({ key }) => !key.namespace || namespaceFilter.includes(key.namespace)),
  );
  const groups = $derived(
    [
      { how: 'made', title: 'Created' },
      { how: 'changed', title: 'Changed' },
      { how: 'gone', title: 'Deleted' },
    ].map((group) => ({ ...group, changes: visible.filter(({ how }) => how === group.how) })),
  );

  /** The latest visible revision, which the comparison follows in the live view. */
  const newest = $derived(clock.timeNow ? rewind.history.step(Number.POSITIVE_INFINITY, -1)?.revision : undefined);

  const outage = $derived(diagnostics.apiOutage?.text);
  const errorMessage = $derived.by(() => {
    if (outage) return `Cannot compare now: ${outage}.`;
    if (!failure) return '';
    return failure.error instanceof Expired ? 'etcd has compacted one of the two revisions.' : messageOf(failure.error);
  });

  $effect(() => {
    void [revision, other, newest];
    if (!outage) untrack(refresh);
  });

  $effect(() => {
    if (failure && !outage && !(failure.error instanceof Expired)) return later(retryMs, refresh);
  });

  function refresh() {
    stale = true;
    if (!reading) void read();
  }

  async function read() {
    reading = true;
    while (stale) {
      stale = false;
      await compareNow();
    }
    reading = false;
  }

  async function compareNow() {
    const { cluster, past } = connection;
    const { history } = rewind;
    const then = other ? (history.at(other) ?? history.oldest) : history.newest;
    const [before, after] = [past ?? history.newest, then].sort((a, b) => (a?.revision ?? 0) - (b?.revision ?? 0));
    if (!cluster || !before || !after) return;
    try {
      const { compare } = await import('./compare.ts');
      found = await compare((path, init) => cluster.fetch(path, init), before, after);
      failure = undefined;
    } catch (error) {
      failure = { error };
    }
  }
</script>

<!-- svelte-ignore a11y_no_noninteractive_element_interactions -->
<section class="vstack" aria-label="What changed" onkeydown={key}>
  <header class="hstack">
    <h3>Between <span>{clockTime(here)}</span> and</h3>
    <select class="field fill-width" aria-label="Compare with" bind:value={other} bind:this={chooser}>
      <option value={0}>now</option>
      {#each rewind.marks.toReversed() as mark (mark)}
        <option value={comparisonTimeOf(mark)}>
          {clockTime(mark.time)}{mark.kind === 'bookmark' ? '' : ', before:'}
          {mark.text}
        </option>
      {/each}
    </select>
    <button type="button" class="icon-btn" aria-label="Close" onclick={close}><Icon name="close" /></button>
  </header>
  <div class="list scroll">
    {#if errorMessage}
      <p class="trouble" role="alert">{errorMessage}</p>
    {:else if !found}
      <p>Comparing…</p>
    {:else if visible.length === 0}
      <p>Nothing changed in the selected namespaces. Move the slider to another time.</p>
    {/if}
    {#each groups as { how, title, changes } (how)}
      {#if changes.length > 0}
        <h4 class={how}>{title} <span>{changes.length}</span></h4>
        <ul>
          {#each changes as { key, fields } (`${key.kind} ${key.namespace} ${key.name}`)}
            <li>
              <button
                type="button"
                class="link"
                translate="no"
                onclick={() => selection.selectObject(key.kind, key.namespace, key.name)}
              >
                {splitKind(key.kind).kind}
                {key.name}
              </button>
              {#if fields.length > 0}
                {const words = $derived(describeChanges(key.kind, fields))}
                {#each words.slice(0, maxSentences) as sentence (sentence)}<p><NamedText text={sentence} /></p>{/each}
                {#if words.length > maxSentences}<p>And {counted(words.length - maxSentences, 'more change')}.</p>{/if}
                <details>
                  <summary>{counted(fields.length, 'field')}, before and after</summary>
                  {#each fields as field (field.path)}
                    <p translate="no">
                      <code>{field.path}</code> <span>{formatValue(field.before)} → {formatValue(field.after)}</span>
                    </p>
                  {/each}
                </details>
              {/if}
            </li>
          {/each}
        </ul>
      {/if}
    {/each}
  </div>
</section>

<style>
  section {
    position: absolute;
    right: 14px;
    bottom: calc(100% + 8px);
    z-index: 30;
    width: min(520px, calc(100% - 28px));
    max-height: min(420px, 36vh);
    border: 1px solid var(--line-2);
    border-radius: var(--r-l);
    background: var(--surface);
    box-shadow: var(--shadow-2);
  }

  header {
    gap: 8px;
    padding: 10px 12px;
    border-bottom: 1px solid var(--line);
  }

  h3 {
    font-size: var(--t-m);
    font-weight: 600;
    white-space: nowrap;
  }

  h3 span {
    font-variant-numeric: tabular-nums;
  }

  .list {
    flex: 1;
    min-height: 0;
    padding: 8px 14px 12px;
  }

  h4 {
    margin: 8px 0 2px;
    font-size: var(--t-s);
    color: var(--tone);
  }

  .made {
    --tone: var(--ready);
  }

  .changed {
    --tone: var(--working);
  }

  .gone {
    --tone: var(--failed);
  }

  li {
    padding: 3px 0;
  }

  li p,
  details {
    padding-left: 12px;
    overflow-wrap: anywhere;
  }

  .link,
  summary {
    min-height: 24px;
  }

  summary {
    width: fit-content;
    color: var(--ink-3);
    cursor: pointer;
  }

  details p {
    color: var(--ink-2);
  }

  details span {
    color: var(--ink);
  }

  .trouble {
    color: var(--failed);
  }

  @media (max-width: 820px) and (min-height: 481px) {
    header {
      flex-wrap: wrap;
    }

    h3 {
      flex: 1;
    }

    select {
      order: 1;
      flex-basis: 100%;
    }

    summary {
      min-height: var(--target);
      padding: 10px 0;
    }
  }

  @media (max-width: 820px) and (max-height: 480px) {
    section {
      max-height: calc(100dvh / var(--size) - 80px);
    }

    header {
      padding-block: 4px;
    }
  }
</style>
