<!-- The Sequence view: the choice of action and detail, the diagram or its text form, and the exports. -->
<script lang="ts">
  import { pluralize } from '../../../base/lib/pluralize.ts';
  import { describeRow, toMermaid } from '../../../explain/sequence/text.ts';
  import { actionTitle } from '../../../explain/sequence/trace-index.ts';
  import { download } from '../../common/download.ts';
  import Menu from '../../common/Menu.svelte';
  import NamedText from '../../common/NamedText.svelte';
  import { clockTime } from '../../rewind/times.ts';
  import { useFeatures } from '../../state/features.ts';
  import Diagram from './Diagram.svelte';
  import { textMeasurer } from './measure-text.ts';
  import { followSequence } from './state.svelte.ts';
  import { exportFont, toSvg } from './svg.ts';

  let { asText }: { asText: boolean } = $props();
  const features = useFeatures();
  const { connection } = features;
  const view = followSequence(features, connection.cluster!.trace);
  const { options } = view;
  const sequence = $derived(view.sequence);
  const maxListed = 100;
  const textPage = 300;
  let textLimit = $state(textPage);

  const listed = $derived(
    view.actions
      .toReversed()
      .filter((action, i) => i < maxListed || action === view.action)
      .map((action) => ({ id: action.id, time: clockTime(action.time), title: actionTitle(action) })),
  );
  const exports = [
    {
      label: 'SVG image',
      action: () => sequence && download('sequence.svg', toSvg(sequence, textMeasurer(exportFont)), 'image/svg+xml'),
    },
    { label: 'Mermaid source', action: () => sequence && download('sequence.mmd', toMermaid(sequence)) },
  ];
</script>

{#if sequence}
  <div class="controls hstack">
    <select class="field action" aria-label="Action" bind:value={view.pinnedActionId}>
      <option value={0} translate="no">Latest: {listed[0]?.title}</option>
      {#each listed as { id, time, title } (id)}<option value={id} translate="no">{time} {title}</option>{/each}
      {#if view.isTrimmed}<option disabled>Older actions are no longer in the trace</option>{/if}
    </select>
    <select class="field" aria-label="Messages to show" bind:value={options.detail}>
      <option value="main">Main steps</option>
      <option value="conflicts">Conflicts ({sequence.conflicts})</option>
      <option value="all">All messages</option>
    </select>
    <label class="hstack"><input type="checkbox" bind:checked={options.folds} /> Fold repeats</label>
    <span class="key" translate="no">rv = resourceVersion</span>
    <Menu label="Export the diagram" class="btn quiet" items={exports}>Export</Menu>
  </div>
  {#if view.isUnattributed}
    <p class="notice text-secondary">The selected event does not follow from an action in the trace.</p>
  {/if}
  {#if sequence.rows.length === 0}
    <p class="empty">
      This action has no conflict to show. A write fails with 409 Conflict when another client has changed the object
      since it was read.
    </p>
  {:else if asText}
    <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
    <section class="text scroll fill-height" tabindex="0" aria-label="Sequence: {sequence.title}">
      <ol>
        {#each sequence.rows.slice(0, textLimit) as row (row.id)}
          <li aria-current={row === view.currentRow ? 'step' : undefined}><NamedText text={describeRow(row)} /></li>
        {/each}
      </ol>
      {#if sequence.rows.length > textLimit}
        <button type="button" class="btn" onclick={() => (textLimit += textPage)}>Show more</button>
      {/if}
    </section>
  {:else}
    {#key `${view.action?.id} ${options.detail}`}
      <Diagram {sequence} current={view.currentRow} onselect={view.select} />
    {/key}
  {/if}
  {#if sequence.filtered > 0}
    <p class="notice text-secondary">
      The namespace filter hides {pluralize(sequence.filtered, 'step')}.
    </p>
  {/if}
{:else}
  <div class="empty">
    <h3>{connection.past ? 'No action before this time' : 'No action to show yet'}</h3>
    <p>
      Apply a manifest, inject a fault or run <code translate="no">kubectl create deployment hello --image=nginx</code>.
      This view draws the requests, commits and watch events that follow.
    </p>
    <p>{view.isTrimmed ? 'Older actions are no longer in the trace.' : 'The trace starts when the page loads.'}</p>
  </div>
{/if}

<style>
  .controls {
    gap: 0 8px;
    padding: 0 8px 2px;
    border-bottom: 1px solid var(--line);
    font-size: var(--t-s);
    white-space: nowrap;
  }

  .action {
    flex: 0 1 380px;
    min-width: 0;
    text-overflow: ellipsis;
  }

  label {
    gap: 2px;
    min-height: 24px;
  }

  .key {
    flex: 1 1 0;
    overflow: hidden;
    text-overflow: ellipsis;
    text-align: right;
    color: var(--ink-2);
  }

  .notice {
    padding: 1px 12px;
  }

  .empty {
    display: grid;
    gap: 6px;
    max-width: 520px;
    margin: auto;
    padding: 16px;
    color: var(--ink-2);
  }

  .text {
    padding: 8px 12px 8px 48px;
    background: var(--surface);
    overflow-wrap: anywhere;
  }

  ol {
    list-style: decimal;
  }

  [aria-current] {
    font-weight: 600;
  }

  @media (max-width: 600px), (max-width: 820px) and (min-height: 481px) and (pointer: coarse) {
    .controls {
      flex-wrap: wrap;
      justify-content: space-between;
      row-gap: 4px;
    }

    .action {
      flex-basis: 100%;
    }

    .key {
      display: none;
    }
  }
</style>
