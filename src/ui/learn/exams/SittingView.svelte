<!-- This sandbox's paper: the progress of its set-up, its tasks and timer, and then its result. -->
<script lang="ts">
  import { extraTimeLabel } from '../../../lessons/exams/extra-time.ts';
  import { faultOf } from '../../../lessons/exams/faults.ts';
  import { isPractice } from '../../../lessons/exams/paper-id.ts';
  import { countUnchecked, roundedWeights } from '../../../lessons/exams/result.ts';
  import { warningMinutes } from '../../../lessons/exams/time-warnings.ts';
  import { counted } from '../../common/counted.ts';
  import Dialog from '../../common/Dialog.svelte';
  import Icon from '../../common/Icon.svelte';
  import { useFeatures } from '../../state/features.ts';
  import type { LessonSession } from '../session/session.svelte.ts';
  import ExamFrame from './ExamFrame.svelte';
  import FaultNotice from './FaultNotice.svelte';
  import { focusHeading, isTyping } from './focus-heading.ts';
  import Results from './Results.svelte';
  import type { Sitting } from './sitting.svelte.ts';
  import TaskText from './TaskText.svelte';

  let { session, sitting }: { session: LessonSession; sitting: Sitting } = $props();
  const { connection, stepping } = useFeatures();
  const { paper } = $derived(sitting);
  const practice = $derived(isPractice(paper));
  const { began, ended, isMarked, current, flagged, extraTime } = $derived(sitting.state);
  const task = $derived(sitting.tasks[current]);
  const timeLeft = $derived(sitting.isTimed ? formatTimer(sitting.remaining) : '');
  const isRunningOut = $derived(sitting.remaining < warningMinutes[0] * 60_000);
  let heading = $state<HTMLElement>();
  let dismissals = $state(0);
  const weights = $derived(roundedWeights(sitting.tasks));

  // The task appears when the set-up ends, and after a reload.
  $effect(() => {
    if (heading && document.hasFocus() && !isTyping()) void focusHeading(heading);
  });

  /** H:MM:SS, rounded up to a whole second. */
  function formatTimer(milliseconds: number): string {
    const rounded = Math.ceil(milliseconds / 1000) * 1000;
    return new Date(rounded).toISOString().slice(12, 19);
  }

  function markLabel(): string {
    if (sitting.isMarking) return 'Marking…';
    return isMarked ? 'Mark again' : 'Mark my work';
  }

  function select(index: number) {
    sitting.select(index);
    void focusHeading(heading);
  }

  function end() {
    const flags = flagged.length > 0 ? ` You have flagged ${counted(flagged.length, 'task')}.` : '';
    const question = sitting.isTimed ? `End the exam with ${timeLeft} left?` : 'End the exam?';
    if (confirm(`${question}${flags} You cannot continue it afterwards.`)) void sitting.mark();
  }
</script>

{#snippet problem()}
  {#if sitting.problem}<p class="text-error" role="alert">{sitting.problem}</p>{/if}
{/snippet}

{#snippet notice()}
  {@render problem()}
  {#if sitting.isWithheld}
    <p>This work came from a file, so the result is not among yours and is not handed in.</p>
    <p><button type="button" class="btn" onclick={() => sitting.claim()}>It is my own work: add the result</button></p>
  {/if}
{/snippet}

{#snippet markButton()}
  <button
    type="button"
    class="btn primary"
    disabled={sitting.isMarking || connection.readOnly}
    onclick={() => sitting.mark()}
  >
    {markLabel()}
  </button>
{/snippet}

{#if isMarked && sitting.result}
  <Results
    {session}
    result={sitting.result}
    {notice}
    action={practice || countUnchecked(sitting.result.tasks) > 0 ? markButton : undefined}
  />
{:else if isMarked && !practice}
  <ExamFrame {paper}><p>This paper has been marked, but its result is not in this browser.</p></ExamFrame>
{:else if !began || !task}
  <ExamFrame {paper}>
    {@render problem()}
    {#if sitting.problem}
      {#if !began}
        <p>
          <button type="button" class="btn" onclick={() => sitting.startOver()}>Try again in a new cluster</button>
        </p>
      {/if}
    {:else if began}
      <p>Loading…</p>
    {:else if connection.readOnly}
      <p role="status">Another tab runs this cluster and is setting it up.</p>
    {:else}
      <p role="status">
        {#if stepping.conductor.paused}The cluster is paused. Resume it to continue the set-up.
        {:else if sitting.prepared === undefined}Starting the nodes and add-ons…
        {:else}Setting up…{/if}
      </p>
      <progress aria-label="Set-up" max={sitting.tasks.length + 1} value={(sitting.prepared ?? -1) + 1}></progress>
      {#if sitting.prepared !== undefined}
        <p class="text-secondary">{sitting.prepared} of {counted(sitting.tasks.length, 'task')} ready.</p>
      {/if}
      {#if sitting.isTimed}<p class="text-secondary">The timer starts when all tasks are ready.</p>{/if}
    {/if}
  </ExamFrame>
{:else}
  <ExamFrame {paper}>
    {#snippet status()}
      {#if sitting.isWaiting}
        <span class="text-caption" title="The timer is stopped until the nodes and their pods have restarted.">
          Timer stopped
        </span>
      {/if}
      {#if extraTime && !sitting.isWaiting}
        <span class="text-caption">{sitting.isTimed ? extraTimeLabel(extraTime) : 'Untimed'}</span>
      {/if}
      {#if sitting.isTimed}
        <span
          class={['timer mono', { 'running-out': isRunningOut }]}
          role="timer"
          aria-live="off"
          aria-label="Time left"
        >
          {ended ? 'Ended' : timeLeft}
        </span>
      {/if}
    {/snippet}
    {#if connection.readOnly}<p class="text-secondary">Another tab runs this cluster. End the exam there.</p>{/if}
    {#if sitting.isOthersWork}
      <p class="text-secondary">
        This work came from a file. Its result becomes yours only if you add it after marking.
      </p>
    {/if}
    {#if practice}
      {@render problem()}
      <h3 tabindex="-1" bind:this={heading} {...task.template.language}>{task.template.title}</h3>
    {:else}
      <nav aria-label="Tasks">
        {#each weights as weight, i (i)}
          {const isFlagged = $derived(flagged.includes(i))}
          <button
            type="button"
            class={{ flagged: isFlagged }}
            aria-current={i === current ? 'step' : undefined}
            onclick={() => select(i)}
          >
            <b class="hstack">
              <span class="visually-hidden">Task</span>
              {i + 1}{#if isFlagged}<Icon name="flag" size={11} />{/if}
            </b>
            <small><span class="visually-hidden">weight</span> {weight}%</small>
            {#if isFlagged}<span class="visually-hidden">flagged</span>{/if}
          </button>
        {/each}
      </nav>
      <div class="heading hstack">
        <h3 tabindex="-1" bind:this={heading}>Task {current + 1}</h3>
        <span class="text-secondary fill-width">Weight {weights[sitting.tasks.indexOf(task)]}%</span>
        <button
          type="button"
          class={['btn', { flagged: flagged.includes(current) }]}
          aria-pressed={flagged.includes(current)}
          onclick={() => sitting.toggleFlag(current)}
        >
          <Icon name={flagged.includes(current) ? 'check' : 'flag'} size={14} />Flag
        </button>
      </div>
    {/if}
    <TaskText {session} markdown={task.text} language={task.template.language} runnable />
    {#if !practice && faultOf(task.template)}<FaultNotice {task} repairs={sitting.repairs} />{/if}
    {#snippet footer()}
      {#if practice}
        {@render markButton()}
      {:else}
        <button type="button" class="btn" disabled={current === 0} onclick={() => select(current - 1)}> Back </button>
        <button
          type="button"
          class="btn"
          disabled={current === sitting.tasks.length - 1}
          onclick={() => select(current + 1)}
        >
          Next
        </button>
        <button type="button" class="btn end" disabled={connection.readOnly} onclick={end}>End exam</button>
      {/if}
    {/snippet}
  </ExamFrame>
{/if}

{#if ended && !isMarked && !connection.readOnly}
  <!-- Browsers let a second Escape close any dialog, so it is recreated after each dismissal. -->
  {#key dismissals}
    <Dialog
      title="The exam has ended"
      variant="prompt"
      width={440}
      oncancel={(event) => event.preventDefault()}
      onclose={() => dismissals++}
    >
      {@render problem()}
      {#if sitting.problem}
        <p class="retry wrap-row">
          <button type="button" class="btn primary" onclick={() => sitting.repairAndMark()}>
            Restore the control plane and mark
          </button>
          <button type="button" class="btn" onclick={() => sitting.mark()}>Try again</button>
          <button type="button" class="btn" onclick={() => sitting.leave()}>Back to my sandbox</button>
        </p>
      {:else}
        <p role="status">Waiting for the cluster to settle, then marking your work…</p>
        {#if sitting.tasks.some(({ template }) => faultOf(template))}
          <p class="text-secondary">Repairing a fault that is left can take a few minutes.</p>
        {/if}
      {/if}
    </Dialog>
  {/key}
{/if}

<style>
  .timer {
    font-size: 15px;
    font-weight: 600;
  }

  .running-out {
    padding: 0 5px;
    border: 2px solid;
    border-radius: var(--r-s);
    color: var(--failed);
  }

  progress {
    width: 100%;
    accent-color: var(--accent);
  }

  nav {
    display: grid;
    grid-template-columns: repeat(8, minmax(0, 1fr));
    gap: 4px;
  }

  nav button {
    position: relative;
    display: grid;
    place-content: center;
    justify-items: center;
    min-height: 40px;
    border: 1px solid var(--line-2);
    border-radius: var(--r-s);
    line-height: 1.2;
  }

  nav small {
    color: var(--ink-2);
    font-size: var(--t-xs);
  }

  nav button[aria-current] {
    border: 3px solid var(--accent);
  }

  .flagged {
    background: var(--waiting-soft);
  }

  .heading {
    gap: 10px;
    margin-top: 4px;
  }

  h3 {
    font-size: 17px;
    font-weight: 650;
  }

  .end {
    margin-left: auto;
  }

  .retry {
    gap: 8px;
    margin-top: 12px;
  }

  @media (max-width: 360px) {
    nav {
      grid-template-columns: repeat(auto-fill, minmax(38px, 1fr));
    }
  }

  @media (640px <= width <= 820px) and (max-height: 480px) {
    nav {
      grid-template-columns: repeat(16, 1fr);
      gap: 2px;
    }
  }
</style>
