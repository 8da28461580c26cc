<!-- Runs `whatif` on the page's cluster, and shows the last result. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { columnsOf } from '../../experiments/whatif/compare.ts';
  import Dialog from '../common/Dialog.svelte';
  import Icon from '../common/Icon.svelte';
  import NamedText from '../common/NamedText.svelte';
  import { useFeatures } from '../state/features.ts';
  import Introduction from './Introduction.svelte';
  import Result from './Result.svelte';
  import RunForm from './RunForm.svelte';
  import { sessionOf } from './session.svelte.ts';

  const features = useFeatures();
  const { dialogs } = features;
  const session = sessionOf(features);
  const run = $derived(session.host.run);
  let dialog: Dialog | undefined = $state();

  /** In pixels. `rest` is for the row headers, the details and the padding. */
  const widths = { empty: 780, least: 1000, column: 124, rest: 620 };
  const width = $derived(
    run ? Math.max(widths.least, widths.rest + widths.column * columnsOf(run.report).length) : widths.empty,
  );

  // Also after each run: the learner may have edited while it ran, and the terminal may have started it.
  $effect(() => {
    if (session.isRunning) return undefined;
    void run;
    const superseded = new AbortController();
    untrack(() => void session.refresh(superseded.signal));
    return () => superseded.abort();
  });

  function onclose() {
    dialogs.whatIfOpen = false;
    // It has been seen, and the learner may now fix its cause.
    session.error = '';
  }
</script>

<Dialog title="What if…" {width} {onclose} bind:this={dialog}>
  <div class={['content vstack', { 'has-result': run }]}>
    {#if !run && session.isLoaded}<Introduction preview={session.preview} />{/if}
    <RunForm {session} />
    {#if session.error}
      <p class="notice error"><Icon name="error" size={14} /><NamedText text={session.error} /></p>
    {/if}
    {#if run?.scenario.source === 'files'}
      <p class="notice">
        <Icon name="warning" size={14} />This result is from files that you tested in the terminal. A run in this dialog
        tests your cluster's objects instead.
      </p>
    {:else if session.isOutOfDate && !session.isRunning}
      <p class="notice">
        <Icon name="warning" size={14} />Your objects or nodes have changed since this result. Run again to see what
        that changed.
      </p>
    {/if}
    {#if run}<Result {run} {session} onleave={() => dialog?.close()} />{/if}
  </div>
</Dialog>

<style>
  .content {
    gap: 10px;
  }

  .notice {
    flex: none;
    display: flex;
    gap: 8px;
    padding: 5px 10px;
    /* shown in forced colours */
    border: 1px solid transparent;
    border-radius: var(--r-m);
    background: var(--waiting-soft);
    font-size: var(--t-s);
    overflow-wrap: anywhere;
  }

  .notice :global(svg) {
    margin-top: 2px;
  }

  .error {
    background: var(--failed-soft);
    white-space: pre-line;
  }

  /* The table and the details scroll by themselves. A fixed height keeps the cells in place when one is selected. */
  @media (min-width: 900px) and (min-height: 560px) {
    .has-result {
      --dialog-frame: 78px;
      height: min(900px, 96dvh / var(--size) - var(--dialog-frame));
    }
  }
</style>
