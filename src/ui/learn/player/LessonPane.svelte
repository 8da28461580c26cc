<!-- The lesson column. Text and tasks scroll together, except that the open task stays in view. -->
<script lang="ts">
  import { flushSync, onDestroy, onMount } from 'svelte';
  import { on } from 'svelte/events';
  import { announceText } from '../../common/announce.ts';
  import { PaneFocus } from '../../common/pane-focus.ts';
  import { useFeatures } from '../../state/features.ts';
  import { later } from '../../state/page-time.ts';
  import ReportFailure from '../classroom/ReportFailure.svelte';
  import StepText from '../content/StepText.svelte';
  import { keysFor } from '../session/commands.ts';
  import { parseHash } from '../session/lesson-url.ts';
  import type { LessonSession } from '../session/session.svelte.ts';
  import { openPrediction } from '../session/step-progress.ts';
  import { isSpoiler, tasksPassed } from '../session/steps.ts';
  import { announcePassedTasks } from './announce-tasks.svelte.ts';
  import Completion from './Completion.svelte';
  import LessonFooter from './LessonFooter.svelte';
  import LessonHeader from './LessonHeader.svelte';
  import LessonNotices from './LessonNotices.svelte';
  import LessonPlaceholder from './LessonPlaceholder.svelte';
  import { clickedLessonLink } from './lesson-links.ts';
  import PresenterNotes from './PresenterNotes.svelte';
  import PrintableLesson from './PrintableLesson.svelte';
  import { Presenter } from './presenter.svelte.ts';
  import Tasks from './Tasks.svelte';

  let { session }: { session: LessonSession } = $props();
  const { layout, selection, stepping } = useFeatures();
  const copyStatusMs = 2000;
  let body: HTMLElement | undefined = $state();
  let heading: HTMLElement | undefined = $state();
  let tasks: HTMLElement | undefined = $state();
  let printing = $state(false);
  /** The link to another lesson whose step is shown in a dialog. */
  let linked = $state('');
  const presenter = new Presenter();
  onMount(() => presenter.resume(session));
  onDestroy(() => presenter.stop());

  $effect(() => {
    layout.presenting = presenter.on;
    return () => (layout.presenting = false);
  });

  const view = $derived(session.view);
  const step = $derived(view?.steps[view.step]);
  const complete = $derived(step ? tasksPassed(step) : false);
  const assignment = $derived(view?.assignment);
  const paused = $derived(stepping.conductor.paused);
  const isPredicting = $derived(step !== undefined && !session.revealed && openPrediction(step) >= 0);
  /**
   * A low window has no room for a pinned task, so it gets one only while the cluster is paused: the task may ask about
   * the paused state, which is gone after resuming.
   */
  const pinsTask = $derived(!assignment && !isPredicting && (paused || !layout.low.current));
  // This is a string, so that a new view of the same step does not reset the scroll position.
  const position = $derived(`${view?.id}/${view?.step}`);

  announcePassedTasks(() => view);

  $effect(() => {
    void [position, session.sandbox.error, session.unknownStep];
    if (body) body.scrollTop = 0;
  });

  // The inspector and the dialog belong to the lesson in which they were opened.
  $effect(() => {
    void session.id;
    selection.select(undefined);
    linked = '';
  });

  // A step starts with the focus on its heading, unless the learner is working elsewhere or choosing among the steps.
  $effect(() => {
    void position;
    const isBusy = document.activeElement?.closest('[data-pane]:not([data-pane="lesson"]), nav, [role="menu"]');
    if (document.hasFocus() && !isBusy) heading?.focus({ preventScroll: true });
    else if (heading && isBusy?.matches('[data-pane="lesson"] nav')) announceText(heading);
  });

  /** The text continues below the visible part. */
  let isBelow = $state(false);
  function trackPosition(tasksHeading: HTMLElement) {
    // Everything above counts as intersecting, or a jump from above the pane to below it would go unreported.
    const observer = new IntersectionObserver((entries) => (isBelow = !entries.at(-1)?.isIntersecting), {
      root: tasksHeading.parentElement,
      rootMargin: '100000px 0px -40px',
    });
    observer.observe(tasksHeading);
    return () => observer.disconnect();
  }

  function goToTasks() {
    tasks?.focus({ preventScroll: true });
    tasks?.scrollIntoView({ block: 'start' });
  }

  /** Handles the links and buttons that markdown.ts puts into text, tasks and hints. */
  function onClick(event: MouseEvent) {
    const link = clickedLessonLink(event);
    if (link && parseHash(link)?.id !== session.id) {
      event.preventDefault();
      linked = link;
    }
    const button = (event.target as HTMLElement).closest<HTMLElement>(
      '[data-run], [data-go], [data-keys], [data-copy]',
    );
    const { run, on: target, go, keys, copy } = button?.dataset ?? {};
    if (run !== undefined) session.panes.typeCommand(keysFor(run), target === 'node');
    else if (go !== undefined) follow(go, event);
    else if (keys !== undefined) session.panes.type(JSON.parse(keys), target !== 'idle');
    else if (button && copy !== undefined) void copyCode(button, copy);
  }

  /** A keyboard user continues in the pane that the link shows. */
  function follow(link: string, { detail: clickCount }: MouseEvent) {
    const pane = session.panes.go(link);
    if (clickCount === 0) void new PaneFocus(layout).focus(pane);
  }

  async function copyCode(button: HTMLElement, text: string) {
    button.textContent = await navigator.clipboard.writeText(text).then(
      () => 'Copied',
      () => 'Copying is blocked',
    );
    later(copyStatusMs, () => (button.textContent = 'Copy'));
  }
</script>

<!-- the browser lays out the printed page as soon as beforeprint returns -->
<svelte:window onbeforeprint={() => flushSync(() => (printing = true))} onafterprint={() => (printing = false)} />

{#if !view}
  <LessonPlaceholder {session} />
{:else}
  <div class={['lesson sized', { large: presenter.on, pins: pinsTask || isPredicting }]}>
    <LessonHeader {session} {view} {presenter} />
    <ReportFailure {session} />
    <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
    <section
      class="body scroll fill-height"
      bind:this={body}
      tabindex="0"
      aria-label="Lesson text"
      {@attach (element) => on(element, 'click', onClick)}
    >
      <LessonNotices {session} {view} />
      {#if step}
        <!-- A new element is spoken when it gets the focus, even if the last step's heading had it. -->
        {#key position}<h3 tabindex="-1" bind:this={heading} {...view.language}>{view.step + 1}. {step.title}</h3>{/key}
        {#if isSpoiler(view, view.step) && !session.revealed}
          <p class="notice">
            The recap explains the cause of the problem. It appears when you have completed all tasks.
          </p>
          <button type="button" class="btn" onclick={() => (session.revealed = true)}>Show the recap anyway</button>
        {:else}
          <StepText {session} {step} />
        {/if}
        {#if step.tasks.length > 0}
          <h4 tabindex="-1" bind:this={tasks} {@attach trackPosition}>Tasks</h4>
          {#key position}<Tasks {session} {view} {step} pins={pinsTask} {isBelow} />{/key}
        {/if}
        {#if view.solution}
          {#await import('./Solution.svelte') then { default: Solution }}
            {#if view.solution}<Solution {session} {view} solution={view.solution} />{/if}
          {/await}
        {/if}
        {#if view.step === view.steps.length - 1}
          {const unfinished = $derived(view.steps.findIndex((each) => !tasksPassed(each)))}
          {#if view.state === 'done'}
            <Completion {session} {view} />
          {:else if unfinished >= 0 && unfinished < view.step}
            <p class="onward">
              Some tasks are still open. <button
                type="button"
                class="link-btn text-link"
                onclick={() => session.goTo(unfinished)}
              >
                Go to step {unfinished + 1}
              </button>
            </p>
          {/if}
        {:else if view.state === 'done' && view.step === view.steps.findLastIndex((each) => each.tasks.length > 0)}
          <p class="onward">
            All tasks are complete. <button
              type="button"
              class="link-btn text-link"
              onclick={() => session.goTo(view.step + 1)}
            >
              Continue: <span {...view.language}>{view.steps[view.step + 1]?.title}</span>
            </button>
          </p>
        {/if}
      {/if}
      {#if assignment}
        {#key view.id}
          {#await import('../assignments/index.ts') then { Assignment }}<Assignment {session} {assignment} />{/await}
        {/key}
      {/if}
    </section>
    {#if presenter.notesHere}
      <section class="pinned scroll" aria-label="Notes">
        <PresenterNotes {session} />
      </section>
    {/if}
    {#if view.state === 'loading'}
      <p class="preparing text-secondary" role="status">
        {paused
          ? 'The cluster is paused. Resume it to set up this lesson.'
          : 'The cluster is being prepared for this lesson.'}
      </p>
    {:else if view.scripts?.running}
      <p class="preparing text-secondary" role="status">
        Setting up: {view.scripts.running}.
        <button type="button" class="link-btn text-link" onclick={() => session.stopScript()}>Stop set-up</button>
      </p>
    {/if}
    <LessonFooter {session} {view} {complete} {paused} {goToTasks} />
  </div>
  {#if linked}
    {#await import('./LinkedStep.svelte') then { default: LinkedStep }}<LinkedStep bind:hash={linked} />{/await}
  {/if}
  {#if printing}<PrintableLesson {session} {view} />{/if}
{/if}

<style>
  .lesson {
    display: flex;
    flex-direction: column;
    height: 100%;
    min-height: 0;
    background: var(--surface);
    /* centres a readable column when the pane is wide */
    --margin: max(18px, 50% - 340px * var(--lesson-size, 1));
  }

  .large {
    --lesson-size: 1.5;
  }

  .body {
    position: relative;
    padding: 14px var(--margin) 18px;
    scroll-padding: 14px;
    overflow-wrap: break-word;
    outline-offset: -2px;
  }

  /* Each step starts with the focus here, where a full ring would distract. */
  .body:focus-visible {
    border-radius: 0;
    outline-color: transparent;
    box-shadow: inset 3px 0 var(--accent);
  }

  /* Keeps a focused control or revealed text above the pinned task, or the button that leads to a prediction. */
  .pins :global(.text > *),
  .pins .body :global(:is(a, button, input, summary):not(li.pinned *)) {
    scroll-margin-bottom: max(25vh, var(--pinned-height, 0px));
  }

  h4 {
    margin: 16px 0 0;
    outline: none;
    font-size: calc(var(--t-m) * var(--lesson-size, 1));
    font-weight: 650;
  }

  h3 {
    margin-bottom: 8px;
    outline: none;
    font-size: calc(17px * var(--lesson-size, 1));
    font-weight: 650;
    letter-spacing: -0.01em;
    line-height: 1.3;
  }

  .pinned {
    flex: none;
    max-height: 35%;
    padding: 10px var(--margin);
    border-top: 1px solid var(--line);
    background: var(--raised);
  }

  .link-btn {
    font-weight: 500;
  }

  .preparing {
    padding: 6px var(--margin);
    background: var(--waiting-soft);
  }

  .onward {
    margin-top: 14px;
  }

  .notice {
    margin-bottom: 10px;
    color: var(--ink-2);
  }

  @media (max-width: 820px) {
    .link-btn {
      min-width: var(--target);
    }
  }

  @media (max-width: 820px) and (max-height: 480px) {
    .body {
      padding-top: 6px;
      border-top: 1px solid var(--line);
    }
  }
</style>
