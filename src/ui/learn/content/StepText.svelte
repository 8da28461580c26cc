<!-- A step's text and questions. Text after a prediction stays hidden until the learner has chosen. -->
<script lang="ts">
  import { tick } from 'svelte';
  import type { Answer } from '../../../lessons/render/view.ts';
  import { announce } from '../../common/announce.ts';
  import type { StepView } from '../session/catalog.ts';
  import type { LessonSession } from '../session/session.svelte.ts';
  import { openPrediction } from '../session/step-progress.ts';
  import Question from './Question.svelte';

  interface Props {
    session: Pick<LessonSession, 'revealed' | 'answer'>;
    step: Pick<StepView, 'blocks' | 'tasks'>;
    /** Shows all blocks, for printing. */
    whole?: boolean;
  }
  let { session, step, whole = false }: Props = $props();

  const happened = $derived(step.tasks.every(({ state }) => state === 'passed'));
  const prediction = $derived(whole || session.revealed ? -1 : openPrediction(step));
  const shown = $derived(prediction < 0 ? step.blocks : step.blocks.slice(0, prediction + 1));
  let text: HTMLElement | undefined = $state();

  function goToPrediction() {
    const question = [...(text?.querySelectorAll('fieldset') ?? [])].at(-1);
    question?.scrollIntoView({ block: 'start' });
    question?.querySelector('input')?.focus({ preventScroll: true });
  }

  async function answer(index: number, id: string, choice: Answer) {
    const reveals = index === prediction;
    session.answer(id, choice);
    await tick();
    const revealed = reveals ? text?.children[index + 1] : undefined;
    if (!revealed) return;
    revealed.scrollIntoView({ block: 'nearest' });
    announce('More text has appeared below the question.');
  }

  function span(className: string, ...content: (Node | string)[]): HTMLElement {
    const element = Object.assign(document.createElement('span'), { className });
    element.append(...content);
    return element;
  }

  const maxUnbrokenLength = 40;

  /** Makes code wrap between arguments, not at their hyphens, unless one is about as long as a line. */
  const wordsOf = (code: Node) =>
    (code.textContent ?? '')
      .split(/(\s+)/)
      .map((word) => (word.trim() && word.length <= maxUnbrokenLength ? span('word', word) : word));

  /** Gives each command a row with its labelled run button. */
  function layOutCommands(node: HTMLElement) {
    for (const code of node.querySelectorAll(':not(pre) > code'))
      if (code.textContent?.includes('-')) code.replaceChildren(...wordsOf(code));
    for (const button of node.querySelectorAll<HTMLElement>('[data-run]')) {
      button.setAttribute('aria-label', `Run ${button.dataset['run']}`);
      button.title = button.dataset['on'] ? 'Run in the node shell' : 'Run in the terminal';
      const { previousSibling: command, nextSibling: rest } = button;
      if (rest instanceof Text) rest.data = rest.data.replace(/^\n/, '');
      command?.replaceWith(span('command', ...wordsOf(command), button));
    }
  }

  /** Marks the two-column tables that describe function calls, which are too long for a column. */
  function markApiTables(node: HTMLElement) {
    for (const code of node.querySelectorAll('td:first-child:nth-last-child(2) code'))
      if (/\w\(/.test(code.textContent ?? '')) code.closest('table')?.classList.add('api');
  }
</script>

<div class="text" bind:this={text}>
  {#each shown as block, i (i)}
    {#if 'html' in block}
      <!-- sanitised by src/lessons/render/markdown.ts -->
      {#key block.html}<div {@attach layOutCommands} {@attach markApiTables}>{@html block.html}</div>{/key}
    {:else}
      <Question
        question={block.question}
        {happened}
        revealed={session.revealed}
        onanswer={(choice) => answer(i, block.question.id, choice)}
      />
    {/if}
  {/each}
  {#if prediction >= 0}
    <div class="more">
      <button type="button" class="link-btn" onclick={goToPrediction}>Make a prediction to continue.</button>
    </div>
  {/if}
</div>

<style>
  .text {
    font-size: calc(13.5px * var(--lesson-size, 1));
    line-height: 1.6;
    color: var(--ink);
  }

  .more {
    position: sticky;
    bottom: -18px;
    padding-block: 6px;
    border-top: 1px solid var(--line);
    background: var(--surface);
  }

  .text :global(:is(p, pre, ul, ol, blockquote, table)) {
    margin: 0 0 11px;
  }

  .text :global(fieldset p) {
    margin-bottom: 4px;
  }

  .text :global(:is(ul, ol)) {
    padding-inline-start: 20px;
    list-style: disc;
  }

  .text :global(ol) {
    list-style: decimal;
  }

  .text :global(:is(h3, h4)) {
    margin: 16px 0 6px;
    font-size: 1em;
    font-weight: 650;
  }

  .text :global(blockquote) {
    padding-inline-start: 12px;
    border-inline-start: 3px solid var(--line-2);
    color: var(--ink-2);
  }

  .text :global(:is(th, td)) {
    padding-block: 4px;
    padding-inline: 0 12px;
    border-bottom: 1px solid var(--line);
    text-align: start;
    vertical-align: top;
  }

  .text :global(code) {
    padding: 1px 4px;
    border-radius: 3px;
    background: var(--sunken);
  }

  .text :global(table) {
    border-collapse: collapse;
  }

  /* Code can wrap anywhere, so long prose beside it would squeeze its column to a few characters. */
  .text :global(td:first-child:nth-last-child(2):has(code)) {
    width: 45%;
  }

  .text :global(.api tr) {
    display: flex;
    flex-wrap: wrap;
    gap: 2px 12px;
    padding-block: 5px;
    border-bottom: 1px solid var(--line);
  }

  /* In a narrow pane, each description goes below its call. */
  .text :global(.api :is(th, td)) {
    flex: 1 1 24em;
    padding: 0;
    border: 0;
  }

  .text :global(.api thead) {
    display: block;
    height: 0;
    overflow: hidden;
  }

  .text :global(td code) {
    overflow-wrap: anywhere;
  }

  .text :global(pre) {
    padding: 8px 12px;
    border-radius: var(--r-m);
    background: var(--term-bg);
    color: #d9e5ee;
    font-size: 0.89em;
    line-height: 1.55;
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }

  .text :global(pre:has(.command)) {
    padding-block: 0;
  }

  .text :global(.command) {
    position: relative;
    display: block;
    padding: 8px 24px 8px 0;
  }

  .text :global(.command + .command) {
    border-top: 1px solid #21374d;
  }

  .text :global(.word) {
    display: inline-block;
    max-width: 100%;
  }

  .text :global(pre code) {
    padding: 0;
    font-size: 1em;
    background: none;
    color: inherit;
  }

  .text :global(details) {
    margin-bottom: 11px;
  }

  .text :global(summary) {
    color: var(--accent);
    cursor: pointer;
  }

  .text :global(hr) {
    margin-block: 12px;
    border: 0;
    border-top: 1px solid var(--line);
  }

  .text :global(:is([data-keys], [data-copy])) {
    min-height: 24px;
    margin-left: 4px;
    padding: 0 8px;
    border-radius: var(--r-s);
    background: var(--accent-soft);
    color: var(--accent);
    font-size: var(--t-s);
    font-weight: 500;
  }

  .text :global(pre > :is([data-keys], [data-copy])) {
    float: right;
    margin: -3px -6px -3px 8px;
    background: #21374d;
    color: #eaf1f7;
  }

  .text :global([data-go]) {
    color: var(--accent);
    text-align: start;
    text-decoration: underline;
    text-decoration-style: dotted;
    text-underline-offset: 3px;
  }

  .text :global([data-go]:hover) {
    text-decoration-style: solid;
  }

  .text :global([data-run]) {
    position: absolute;
    top: 5px;
    right: -6px;
    display: inline-grid;
    place-items: center;
    width: 24px;
    height: 24px;
    border-radius: var(--r-s);
    background: #21374d;
    color: #eaf1f7;
  }

  .text :global([data-run]::before) {
    content: '';
    width: 0;
    height: 0;
    margin-left: 2px;
    border: 5px solid transparent;
    border-left: 8px solid currentColor;
    border-right: 0;
  }

  .text :global([data-run]:hover) {
    background: #0a5ea6;
  }

  @media (max-width: 820px) and (min-height: 481px) {
    .text {
      font-size: calc(15px * var(--lesson-size, 1));
    }

    .text :global(.command) {
      min-height: 52px;
      padding-right: 40px;
      align-content: center;
    }

    /* a larger touch target that does not change the line height */
    .text :global([data-go]) {
      min-width: 40px;
      margin-block: -8px;
      padding-block: 8px;
    }

    .text :global(p a[href^='#lesson/']) {
      margin-inline: -6px;
      padding: 11px 6px;
    }

    .text :global([data-run]) {
      width: 40px;
      height: 40px;
    }
  }

  @media (forced-colors: active) {
    /* The triangle's transparent borders would be painted, which makes it a rectangle. */
    .text :global([data-run]::before) {
      forced-color-adjust: none;
      border-left-color: ButtonText;
    }
  }

  @media print {
    .text :global([data-run]) {
      display: none;
    }

    .text :global(pre) {
      border: 1px solid #999;
      background: none;
      color: #000;
    }
  }
</style>
