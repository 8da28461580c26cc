<!-- The scrolling figure, as a list box with one option for each row. Only rows near the viewport are in the DOM. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { qualifiedKind } from '../../../base/lib/qualified-kind.ts';
  import type { Row } from '../../../explain/sequence/rows.ts';
  import type { Sequence } from '../../../explain/sequence/sequence.ts';
  import { describeRow, labelOf, remarksOf } from '../../../explain/sequence/text.ts';
  import NamedText from '../../common/NamedText.svelte';
  import { useFeatures } from '../../state/features.ts';
  import { Figure, headHeight, type Style } from './figure.ts';
  import { textMeasurer } from './measure-text.ts';
  import Shapes from './Shapes.svelte';

  interface Props {
    sequence: Sequence;
    current: Row | undefined;
    onselect: (row: Row | undefined) => void;
    /** Shows the rows as text if scrolling to a lifeline would move the labels out of view. */
    listIfNarrow?: boolean;
    /** The rows that the run beside this one does not have. */
    unmatched?: ReadonlySet<Row> | undefined;
  }
  let { sequence, current, onselect, listIfNarrow = false, unmatched }: Props = $props();
  const id = $props.id();
  const { selection, timeline } = useFeatures();
  const style: Style = {
    color: (name) => `var(--${name})`,
    measure: textMeasurer(getComputedStyle(document.body).fontFamily),
  };
  const overscan = 8;
  // In pixels.
  const minFigureWidth = 600;
  const maxOverflow = 150;
  const listRowHeight = 54;

  let scroller: HTMLElement;
  let width = $state(0);
  let height = $state(0);
  let scrollTop = $state(0);
  const rows = $derived(sequence.rows);
  const figure = $derived(new Figure(sequence, style, width - 1));
  const isList = $derived(listIfNarrow && (width < minFigureWidth || figure.width > width + maxOverflow));
  const rowHeight = $derived(isList ? listRowHeight : figure.rowHeight);
  const top = $derived(isList ? 0 : headHeight);
  const pageSize = $derived(Math.max(1, Math.floor((height - top) / rowHeight)));
  const first = $derived(Math.max(0, Math.floor(scrollTop / rowHeight) - overscan));
  const visible = $derived(rows.slice(first, first + pageSize + 2 * overscan));
  const position = $derived(current ? rows.indexOf(current) : -1);

  $effect(() => {
    if (position < 0 || height === 0) return;
    const lowest = (position + 1.5) * rowHeight + top - height;
    scroller.scrollTop = Math.min(position * rowHeight, Math.max(scroller.scrollTop, lowest));
    const x = untrack(() => (current ? figure.focusX(current) : 0));
    scroller.scrollLeft = x > scroller.clientWidth ? x - scroller.clientWidth / 2 : 0;
  });

  function isRelated({ object, event }: Row): boolean {
    if (selection.current?.type === 'process') return selection.current.name === event.component;
    return object !== undefined && selection.isSelected(qualifiedKind(object), object.namespace, object.name);
  }

  function endpointsOf({ messages }: Row): string {
    const message = messages[0]!;
    if (message.type === 'note') return message.from.id;
    const lastLeg = message.type === 'response' ? messages.at(-1) : message;
    return `${message.from.id} → ${lastLeg?.to.id}`;
  }

  function inspect({ object, event }: Row) {
    if (object?.name) selection.selectObject(qualifiedKind(object), object.namespace, object.name);
    else selection.select({ type: 'process', name: event.component });
  }

  function onkeydown(event: KeyboardEvent) {
    const move = {
      ArrowDown: 1,
      ArrowUp: -1,
      PageDown: pageSize,
      PageUp: -pageSize,
      End: rows.length,
      Home: -rows.length,
    }[event.key];
    if (move) onselect(rows[Math.max(0, Math.min(rows.length - 1, position + move))]);
    else if (event.key === 'Enter' && current) inspect(current);
    else if (event.key === 'Escape' && timeline.selected.length > 0) onselect(undefined);
    else return;
    event.preventDefault();
    event.stopPropagation();
  }
</script>

<div
  class={['sequence scroll fill-height system-colors', { list: isList }]}
  role="listbox"
  tabindex="0"
  aria-label="Sequence diagram: {sequence.title}"
  aria-activedescendant={current && visible.includes(current) ? `sequence-row-${id}-${position}` : undefined}
  bind:this={scroller}
  bind:clientWidth={width}
  bind:clientHeight={height}
  onscroll={() => (scrollTop = scroller.scrollTop)}
  {onkeydown}
>
  {#if !isList}<div class="heads" translate="no">
      <Shapes shapes={figure.heads()} width={figure.width} height={headHeight} />
    </div>{/if}
  <div
    class="rows"
    translate="no"
    style:height="{rows.length * rowHeight + 6}px"
    style:padding-top="{Math.min(first, rows.length) * rowHeight}px"
  >
    {#each visible as row, i (row.id)}
      {const background = $derived(row === current ? 'accent-soft' : unmatched?.has(row) ? 'waiting-soft' : 'surface')}
      <!-- svelte-ignore a11y_click_events_have_key_events, a11y_interactive_supports_focus -->
      <!-- biome-ignore lint/a11y: the list box has the focus and handles the keys -->
      <div
        id="sequence-row-{id}-{first + i}"
        role="option"
        aria-selected={row === current}
        aria-posinset={first + i + 1}
        aria-setsize={rows.length}
        title={[describeRow(row), row.error ?? row.object?.name].filter(Boolean).join('\n')}
        class={{ related: isRelated(row), unmatched: unmatched?.has(row) }}
        style:background="var(--{background})"
        onclick={() => onselect(row === current ? undefined : row)}
        ondblclick={() => inspect(row)}
      >
        <span class="visually-hidden" translate="yes">
          <NamedText text={describeRow(row)} />{unmatched?.has(row) ? ', only in this run' : ''}
        </span>
        {#if isList}
          {const message = $derived(row.messages[0]!)}
          <div class="entry" style:height="{rowHeight}px" aria-hidden="true">
            <p class="truncate">
              <b>
                {endpointsOf(row)}
              </b> <span class="text-secondary">{remarksOf(row)}</span>
            </p>
            <p class={['message', { 'text-error': message.failed }]}>{row.messages.map(labelOf).join('; ')}</p>
          </div>
        {:else}
          <Shapes
            shapes={[...figure.lifelines(rowHeight), ...figure.row(row, background)]}
            width={figure.width}
            height={rowHeight}
          />
        {/if}
      </div>
    {/each}
  </div>
  {#if !isList}<Shapes shapes={figure.legend()} width={figure.width} height={rowHeight} />{/if}
</div>

<style>
  .sequence {
    background: var(--surface);
    isolation: isolate;
    overflow-anchor: none;
    user-select: none;
    outline-offset: 0;
  }

  .heads {
    position: sticky;
    top: 0;
    z-index: 1;
    width: max-content;
    background: var(--surface);
  }

  .rows {
    position: relative;
    width: max-content;
    cursor: pointer;
  }

  .list .rows {
    width: auto;
  }

  .entry {
    padding: 3px 12px 0;
    border-bottom: 1px solid var(--line);
    font-size: 12px;
    line-height: 16px;
  }

  .message {
    display: -webkit-box;
    overflow: hidden;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 2;
    line-clamp: 2;
  }

  [aria-selected='true'] {
    outline: 1px solid var(--accent);
    outline-offset: -1px;
  }

  .unmatched {
    position: relative;
  }

  /* A border also shows on the current row, and in forced colours. */
  .unmatched::after {
    content: '';
    position: absolute;
    inset: 0 0 0 auto;
    border-right: 4px solid var(--waiting);
  }

  .related {
    box-shadow: inset 5px 0 var(--accent);
  }
</style>
