<!-- Explores a program with the user's changes, and shows the result. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { progressText } from '../../experiments/explore/text/report-text.ts';
  import Dialog from '../common/Dialog.svelte';
  import Icon from '../common/Icon.svelte';
  import { useFeatures } from '../state/features.ts';
  import AssignmentChanges from './AssignmentChanges.svelte';
  import ChangeEditor from './ChangeEditor.svelte';
  import CopyableText from './CopyableText.svelte';
  import SearchOptions from './SearchOptions.svelte';
  import SearchResult from './SearchResult.svelte';
  import { sessionOf } from './session.svelte.ts';

  const features = useFeatures();
  const { dialogs, editorState } = features;
  const session = sessionOf(features, dialogs.explore ?? '');
  const { assignment, command, isRunning, progress, result } = $derived(session);
  const canStart = $derived(assignment !== undefined || session.changes.included.length > 0);
  const formId = $props.id();
  let dialog: Dialog | undefined = $state();
  let outcome: HTMLElement | undefined = $state();

  $effect(() => {
    const closed = new AbortController();
    untrack(() => void session.refresh(closed.signal));
    return () => closed.abort();
  });

  $effect(() => {
    if (result || isRunning) outcome?.scrollIntoView({ block: 'nearest' });
  });

  function submit(event: SubmitEvent) {
    event.preventDefault();
    if (canStart) void session.start();
  }

  function stop(event: MouseEvent) {
    // The button becomes the form's submit button again before the click's default action.
    event.preventDefault();
    session.stop();
  }

  function reveal(line: number) {
    dialog?.close();
    editorState.revealLine(session.program, line);
  }
</script>

<Dialog title="Explore {session.program}" width={760} onclose={() => (dialogs.explore = undefined)} bind:this={dialog}>
  <div class="content vstack">
    <p class="text-secondary">
      Makes these changes in a simulated cluster, with a crash, a stale cache or another fault at every point of your
      program, and compares each run with the one without faults.
      {assignment ? 'It does not count towards your grade or progress.' : 'Your cluster is not touched.'}
    </p>
    <fieldset class="vstack" disabled={isRunning}>
      {#if assignment}
        <AssignmentChanges scenario={session.scenario} />
      {:else}
        <ChangeEditor {session} />
      {/if}
      <form id={formId} onsubmit={submit}><SearchOptions {session} /></form>
    </fieldset>
    <div class="outcome vstack" bind:this={outcome}>
      <div class="start wrap-row">
        <!-- One element for both actions, so that it keeps the focus. -->
        <button
          type={isRunning ? 'button' : 'submit'}
          form={formId}
          class={['btn', { primary: !isRunning }]}
          disabled={!canStart && !isRunning}
          onclick={isRunning ? stop : undefined}
        >
          {#if isRunning}Stop{:else}<Icon name="play" size={14} />{result ? 'Explore again' : 'Explore'}{/if}
        </button>
        {#if isRunning}
          {#if progress}
            <progress aria-label="Schedules" value={progress.tried} max={progress.total}></progress>
          {:else}
            <progress aria-label="Schedules"></progress>
          {/if}
          <span class="text-secondary">{progress ? progressText(progress) : 'Running without faults…'}</span>
        {/if}
      </div>
      {#if result}<SearchResult {result} outOfDate={session.outOfDate} onreveal={reveal} />{/if}
    </div>
    {#if command}<CopyableText label="In the terminal" text={command} />{/if}
  </div>
</Dialog>

<style>
  .content,
  .outcome,
  fieldset {
    gap: 10px;
  }

  fieldset {
    min-width: 0;
    margin: 0;
    padding: 0;
    border: 0;
  }

  .outcome {
    scroll-margin: 12px;
  }

  .start {
    align-items: center;
    gap: 6px 12px;
    font-variant-numeric: tabular-nums;
  }

  .start .btn {
    min-width: 100px;
  }

  progress {
    flex: 0 1 240px;
    accent-color: var(--accent);
  }
</style>
