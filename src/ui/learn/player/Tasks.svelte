<!--
  The tasks of a step. Hints are shown one at a time on request. The first, which is the check's message, also
  appears after a failed attempt at that task; in a troubleshooting exercise, only after two.
-->
<script lang="ts">
  import { untrack } from 'svelte';
  import type { TaskView } from '../../../lessons/render/view.ts';
  import { announceText } from '../../common/announce.ts';
  import Icon from '../../common/Icon.svelte';
  import NamedText from '../../common/NamedText.svelte';
  import { useFeatures } from '../../state/features.ts';
  import { later } from '../../state/page-time.ts';
  import type { LessonView, StepView } from '../session/catalog.ts';
  import type { LessonSession } from '../session/session.svelte.ts';
  import AnswerField from './AnswerField.svelte';
  import Verification from './Verification.svelte';

  interface Props {
    session: LessonSession;
    view: LessonView;
    step: StepView;
    /** Keeps the first open task at the bottom edge while its place in the list is further down. */
    pins: boolean;
    /** The list is below the visible text. */
    isBelow: boolean;
  }
  let { session, view, step, pins, isBelow }: Props = $props();
  const { editorState } = useFeatures();

  /** How many hints are shown, by task. */
  const opened = $state<Record<string, number>>({});
  const attemptsBeforeHint = 2;
  const passedTaskDelayMs = 2000;
  // an answer field shows the check's message itself
  const messageOf = (task: TaskView) => (task.field || task.isInvalid ? '' : task.hint);
  const hintsOf = (task: TaskView) => [messageOf(task), ...task.tips].filter((hint) => hint !== '');
  const isHintDue = (task: TaskView) =>
    !task.field && (task.tries >= attemptsBeforeHint || (task.isMissed && !view.isPractice));
  const shownOf = (task: TaskView) => opened[task.id] ?? (isHintDue(task) ? 1 : 0);

  const firstOpen = $derived(step.tasks.find(({ state }) => state === 'open')?.id);
  /** Follows `firstOpen` with a delay, so that the learner sees a task pass. */
  let current = $state(untrack(() => firstOpen));
  $effect(() => {
    const next = firstOpen;
    const delayMs = untrack(() => current) ? passedTaskDelayMs : 0;
    return later(delayMs, () => (current = next));
  });

  /** Keeps a task in view when a verdict or hint makes it grow, if the learner is working in it. */
  function keepInView(item: HTMLElement) {
    const observer = new ResizeObserver(() => {
      if (!isBelow && item.matches(':focus-within, :hover')) item.scrollIntoView({ block: 'nearest' });
    });
    observer.observe(item);
    return () => observer.disconnect();
  }

  /** Tells the lesson pane how much of the text the pinned task covers, so that a focused control stays above it. */
  function publishHeight(item: HTMLElement) {
    const style = item.closest<HTMLElement>('.scroll')?.style;
    const observer = new ResizeObserver(() => style?.setProperty('--pinned-height', `${item.offsetHeight}px`));
    observer.observe(item, { box: 'border-box' });
    return () => {
      observer.disconnect();
      style?.removeProperty('--pinned-height');
    };
  }
</script>

<ul class={['tasks', { floats: isBelow }]} aria-label="Tasks">
  {#each step.tasks as task (task.id)}
    {const hints = $derived(hintsOf(task))}
    {const isPinned = $derived(pins && task.id === current)}
    {const shown = $derived(Math.min(shownOf(task), hints.length))}
    <li
      class={[
        'outlined',
        { 'right-to-left': view.language?.dir === 'rtl', pinned: isPinned, passed: task.state === 'passed' },
      ]}
      {@attach keepInView}
      {@attach isPinned ? publishHeight : undefined}
    >
      <i>
        {#if task.state === 'passed'}<Icon name="check" size={12} />{/if}
      </i>
      <div class="fill-width">
        <p>
          {@html task.title}<span class="visually-hidden">{task.state === 'passed' ? ' (passed)' : ' (open)'}</span>
        </p>
        {#if task.isInvalid}<p class="error" {@attach announceText}><NamedText text={task.hint} /></p>{/if}
        {#if task.field && (task.state === 'open' || task.field.value)}
          <AnswerField
            {...task.field}
            language={view.language}
            passed={task.state === 'passed'}
            verdict={task.isInvalid ? '' : task.hint}
            onsubmit={(answer) => session.submit(task.id, answer)}
          />
        {/if}
        {#if editorState.tests}
          {#await import('../assignments/index.ts') then { AssignmentTests, StageTest }}
            {#if editorState.tests instanceof AssignmentTests}
              <StageTest tests={editorState.tests} stage={task.id} />
            {/if}
          {/await}
        {/if}
        {#if task.hasScript}<Verification {session} task={task.id} passed={task.state === 'passed'} />{/if}
        {#if task.state === 'open'}
          <!-- Not a live region, because a check's message follows the cluster. -->
          <div>
            {#if task.isMissed}<p class="hint" {@attach announceText}>Not solved yet.</p>{/if}
            {#each hints.slice(0, shown) as hint, i (i)}
              <!-- the check's message is plain text; the author's hints are sanitised HTML -->
              <p class="hint" dir="auto" {@attach announceText}>
                {#if i === 0 && messageOf(task)}<NamedText text={hint} />{:else}{@html hint}{/if}
              </p>
            {/each}
          </div>
          {#if shown < hints.length}
            <button type="button" class="link-btn" onclick={() => (opened[task.id] = shown + 1)}>
              {shown === 0 ? 'Hint' : 'Another hint'}
            </button>
          {/if}
        {/if}
      </div>
    </li>
  {/each}
</ul>

<style>
  /* Without a box of its own, the list lets a sticky item move along the whole text. */
  .tasks {
    display: contents;
    font-size: calc(var(--t-m) * var(--lesson-size, 1));
  }

  .tasks li {
    display: flex;
    gap: 10px;
    margin-top: 6px;
    padding: 8px 12px;
    transition:
      background 0.3s,
      border-color 0.3s;
  }

  /* Not `direction`, which would reorder the punctuation of the checks' English messages. */
  .right-to-left {
    flex-direction: row-reverse;
    text-align: right;
  }

  .tasks li.pinned {
    position: sticky;
    bottom: -12px;
    max-height: 50%;
    overflow: auto;
    border-color: var(--accent);
    background: var(--surface);
    /* Fills the 6px gap to the pane's edge, where an earlier task would show through. */
    box-shadow: 0 3px 0 3px var(--surface);
  }

  /* While it covers the text, the task spans the pane, and a caption shows that there is more to read. */
  .floats li.pinned {
    bottom: -18px;
    margin-inline: -18px;
    padding: 24px 18px 8px;
    border-width: 2px 0 0;
    border-radius: 0;
    background: var(--raised);
  }

  .floats .pinned::before {
    content: '↓ The text continues' / '';
    position: absolute;
    top: 3px;
    right: 18px;
    color: var(--ink-3);
    font-size: var(--t-xs);
  }

  .tasks li.outlined.passed {
    border-color: var(--ready);
    background: var(--ready-soft);
  }

  .tasks li > div {
    overflow-wrap: anywhere;
  }

  .tasks :global([data-go]) {
    color: var(--accent);
    text-decoration: underline dotted;
  }

  i {
    flex: none;
    display: grid;
    place-items: center;
    width: 18px;
    height: 18px;
    margin-top: 1px;
    border: 1.5px solid var(--ink-3);
    border-radius: 50%;
  }

  .passed i {
    border-color: var(--ready);
    background: var(--ready);
    color: var(--surface);
  }

  .hint {
    margin-top: 4px;
    color: var(--waiting);
  }

  .link-btn {
    font-weight: 500;
  }

  .error {
    margin-top: 4px;
    color: var(--failed);
  }

  @media (max-width: 820px) {
    .link-btn {
      min-width: var(--target);
    }
  }
</style>
