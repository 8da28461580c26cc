<!-- The members' logs, one row each, aligned by index. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import { qualifiedKind } from '../../../base/lib/qualified-kind.ts';
  import type { EntrySummary } from '../../../cluster/cluster.ts';
  import { useFeatures } from '../../state/features.ts';
  import { type Column, type ColumnOptions, gapWidth } from './columns.ts';
  import { entryLabel, entryText, indexesText, roleOf } from './describe.ts';
  import { carries, type Frame, hueOf, isLeader, type Member, type Message, progressOf, termAt } from './frame.ts';

  interface Props extends Pick<ColumnOptions, 'summaryOf' | 'isSelected'> {
    /** Uses lower rows, without the indexes as text. */
    dense: boolean;
    frame: Frame;
    columns: Column[];
    next: Message | undefined;
    actions: Snippet<[Member]>;
    showRange: (last: number) => void;
    /** Reports how many entries fit. */
    onroom: (entries: number) => void;
  }
  let { dense, frame, columns, next, summaryOf, isSelected, actions, showRange, onroom }: Props = $props();
  const { selection } = useFeatures();
  const entryWidth = 80;
  let width = $state(480);
  $effect(() => onroom(width / entryWidth));
  const template = $derived(
    columns.map(({ from }) => (from ? `${gapWidth * entryWidth - 4}px` : 'minmax(0, 120px)')).join(' '),
  );

  function select(entry: EntrySummary | undefined) {
    if (entry?.object) selection.selectObject(qualifiedKind(entry.object), entry.object.namespace, entry.object.name);
  }
</script>

<div class={['logs', { dense }]} style:--columns={template}>
  <div class="row">
    <span class="label">Log index</span>
    <div class="cells indexes" bind:clientWidth={width}>
      {#each columns as { index, from }, i (i)}
        {#if from}
          {const text = $derived(`Show entries ${from} to ${index}`)}
          <button
            type="button"
            aria-label={text}
            title={text}
            onclick={() => showRange(i === columns.length - 1 ? from + i - 2 : index)}
          >
            ⋯
          </button>
        {:else}
          <span>{index}</span>
        {/if}
      {/each}
    </div>
  </div>
  {#each frame.members as member (member.name)}
    {const match = $derived(progressOf(frame, member.name)?.match)}
    <section class="row {member.state}" aria-label="Log of {member.name}">
      <header>
        <p>
          <b translate="no">{member.name}</b> <span class={{ leader: isLeader(member) }}>{roleOf(frame, member)}</span>
          <small class="text-caption">{member.term > 0 ? indexesText(frame, member) : 'log not recorded'}</small>
        </p>
        {@render actions(member)}
      </header>
      <div class="cells">
        {#each columns as { index, from }, i (i)}
          {const term = $derived(termAt(member, index))}
          {const lost = $derived(!from && member.replaced?.entries.find((entry) => entry.index === index))}
          <div
            class={[
              'slot',
              { commit: index === member.commit, incoming: !from && next?.to === member.name && carries(next, index) },
            ]}
          >
            {#if from}
              {#if from <= member.lastIndex}<span class="gap" aria-hidden="true">⋯</span>{/if}
            {:else if term}
              {const entry = $derived(summaryOf(index, term))}
              {const [operation, target] = $derived(entryLabel(entry))}
              {const text = $derived(
                `Entry ${index}, term ${term}, ${index > member.commit ? 'uncommitted' : 'committed'}: ${entryText(entry)}`,
              )}
              <button
                type="button"
                class={['entry', { configuration: entry?.isConfiguration, uncommitted: index > member.commit }]}
                style:--hue={hueOf(term)}
                title={text}
                aria-current={entry && isSelected(entry)}
                aria-disabled={!entry?.object}
                onclick={() => select(entry)}
              >
                <span class="visually-hidden">{text}</span>
                <span aria-hidden="true" translate="no">{operation}</span><span aria-hidden="true" translate="no">
                  <b>T{term}</b>
                  {target}
                </span>
              </button>
            {:else}
              <span class="blank">{index <= member.lastIndex ? 'snapshot' : ''}</span>
            {/if}
            {#if lost}
              <del translate="no" title="Replaced: {entryText(lost)}">
                T{lost.term}
                {entryLabel(lost).findLast(Boolean)}
              </del>
            {/if}
            {#if index === match}<span class="match" aria-hidden="true">▲</span>{/if}
          </div>
        {/each}
      </div>
    </section>
  {/each}
</div>

<style>
  .logs {
    container-type: inline-size;
    display: flex;
    flex-direction: column;
    justify-content: center;
    font-size: var(--t-xs);
    line-height: 14px;
  }

  .row {
    display: grid;
    grid-template-columns: 188px minmax(0, 1fr);
    align-items: center;
  }

  section {
    flex: 1;
    max-height: 88px;
    padding: 2px 0;
    border-top: 1px solid var(--line-2);
  }

  header p {
    font-size: var(--t-s);
  }

  small {
    display: block;
    margin-bottom: 1px;
  }

  .leader {
    color: var(--flag);
    font-weight: 600;
  }

  .cells {
    display: grid;
    grid-template-columns: var(--columns);
    gap: 4px;
  }

  .indexes {
    text-align: center;
    line-height: 20px;
    color: var(--ink-2);
  }

  .indexes button {
    height: 24px;
    margin-block: -2px;
    color: var(--accent);
    font-weight: 700;
  }

  .slot {
    position: relative;
    display: grid;
    height: 36px;
    margin: 3px 0 14px;
    border-radius: var(--r-s);
  }

  .entry {
    --term: oklch(0.68 0.15 var(--hue));
    min-width: 0;
    padding: 0 3px;
    border: 1px solid var(--term);
    border-radius: var(--r-s);
    background: color-mix(in srgb, var(--term) 34%, var(--surface));
    text-align: left;
  }

  .entry[aria-disabled='true'] {
    cursor: default;
  }

  .entry span,
  del {
    display: block;
    overflow: hidden;
    white-space: nowrap;
    text-overflow: ellipsis;
  }

  .uncommitted {
    border: 2px dashed var(--term);
    background: color-mix(in srgb, var(--term) 10%, var(--surface));
  }

  .configuration {
    border-left: 4px solid var(--ink);
    border-radius: 0;
    font-weight: 600;
  }

  .entry[aria-current='true'] {
    box-shadow: inset 0 0 0 2px var(--accent);
  }

  .stopped .entry {
    filter: saturate(0.2);
  }

  .incoming {
    outline: 2px dotted var(--accent);
  }

  .gap,
  .blank {
    display: grid;
    place-content: center;
    color: var(--ink-3);
  }

  .blank {
    border: 1px solid var(--line);
    border-radius: var(--r-s);
  }

  .commit::after {
    content: '';
    position: absolute;
    inset: -3px -3.5px -2px auto;
    width: 3px;
    background: var(--ink);
  }

  del,
  .match {
    position: absolute;
    top: 100%;
  }

  del {
    left: 2px;
    max-width: calc(100% - 8px);
    padding: 0 2px;
    background: var(--failed-soft);
    color: var(--failed);
    text-decoration-color: color-mix(in srgb, var(--failed) 55%, transparent);
    animation: discard 0.7s ease-in;
  }

  .match {
    left: calc(100% + 2px);
    translate: -50%;
  }

  .dense {
    line-height: 12px;

    section {
      padding: 0;
    }

    .indexes {
      line-height: 14px;
    }

    small {
      display: none;
    }

    .slot {
      height: 28px;
      margin: 0 0 11px;
    }
  }

  @keyframes discard {
    from {
      translate: 0 -19px;
    }
  }

  @container (max-width: 420px) {
    .row {
      grid-template-columns: minmax(0, 1fr);
    }

    section {
      flex: none;
      max-height: none;
    }

    .label {
      display: none;
    }

    header {
      display: flex;
      align-items: center;
      justify-content: space-between;
    }
  }

  @media (forced-colors: active) {
    /* The term is also in the text. */
    .entry {
      --term: CanvasText;
      background: Canvas;
    }
  }
</style>
