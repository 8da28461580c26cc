<!-- The options of a run, the button that starts or cancels it, and its progress. -->
<script lang="ts">
  import { isSystemNamespace } from '../../addons/system-namespaces.ts';
  import { maxSeeds } from '../../experiments/whatif/flags.ts';
  import { counted } from '../common/counted.ts';
  import Icon from '../common/Icon.svelte';
  import { useFeatures } from '../state/features.ts';
  import SecondsField from './SecondsField.svelte';
  import type { WhatIfSession } from './session.svelte.ts';

  let { session }: { session: WhatIfSession } = $props();
  const { lists, stepping } = useFeatures();
  const { options, copyOptions, preview, progress, isRunning } = $derived(session);
  /** The dialog cannot repeat a run on files. */
  const repeats = $derived(session.host.run?.scenario.source === 'cluster');
  /** After a run, the preview is of that run's namespace, and another may have workloads. */
  const isEmpty = $derived(!session.host.run && preview !== undefined && 'refusal' in preview && preview.isEmpty);

  const hasResult = $derived(session.host.run !== undefined);
  let showsOptions = $state(false);

  const namespaces = $derived.by(() => {
    const own = lists.namespaces.allNow.map(({ metadata }) => metadata.name ?? '');
    const names = own.filter((name) => !isSystemNamespace(name));
    const chosen = copyOptions.namespace;
    return chosen && !names.includes(chosen) ? [...names, chosen] : names;
  });

  function submit(event: SubmitEvent) {
    event.preventDefault();
    void session.start();
  }

  function cancel(event: MouseEvent) {
    // The button becomes the form's submit button again before the click's default action.
    event.preventDefault();
    session.cancel();
  }
</script>

<form
  class={['wrap-row text-secondary', { folded: hasResult && !showsOptions }]}
  onsubmit={submit}
  oninvalidcapture={() => (showsOptions = true)}
>
  <!-- One element for both actions, so that it keeps the focus. -->
  <button
    type={isRunning ? 'button' : 'submit'}
    class={['btn', { primary: !isRunning }]}
    disabled={isEmpty && !isRunning}
    onclick={isRunning ? cancel : undefined}
  >
    {#if isRunning}
      Cancel
    {:else}
      <Icon name={repeats ? 'reload' : 'play'} size={14} />{repeats ? 'Run again' : 'Run'}
    {/if}
  </button>
  {#if isRunning}
    <div class="progress wrap-row">
      {#if progress}
        <progress aria-label="Simulations" value={progress.done} max={progress.total}></progress>
        {#if progress.isTestingEdits}
          <span>Testing edits: {progress.done} of at most {counted(progress.total, 'simulation')}</span>
        {:else}
          <span>{progress.done} of {counted(progress.total, 'simulation')}</span>
        {/if}
      {:else}
        <progress aria-label="Simulations"></progress>
        <span>
          Reading your objects from the API server…
          {#if stepping.conductor.paused}If that waits for a step, close this dialog and press Resume.{/if}
        </span>
      {/if}
    </div>
  {:else}
    {#if hasResult}
      <button
        type="button"
        class="link-btn toggle"
        aria-expanded={showsOptions}
        onclick={() => (showsOptions = !showsOptions)}
      >
        Options<Icon name={showsOptions ? 'down' : 'chevron'} size={12} />
      </button>
    {/if}
    <label>
      Faults
      <select class="field" bind:value={options.faults}>
        <option value={1}>One at a time</option>
        <option value={2}>Also in pairs</option>
      </select>
    </label>
    <label title="Each seed places the pods differently">
      Seeds
      <input class="field" type="number" required min="1" max={maxSeeds} bind:value={options.seeds} />
    </label>
    <SecondsField
      label="Start-up"
      title="How long every container needs until it serves requests. If empty, what was observed in your cluster"
      placeholder="observed"
      bind:milliseconds={copyOptions.startupMs}
    />
    <SecondsField
      label="Shutdown"
      title="How long every container needs to exit after SIGTERM"
      placeholder="0"
      bind:milliseconds={copyOptions.shutdownMs}
    />
    {#if namespaces.length > 1 || copyOptions.namespace}
      <label>
        Namespace
        <select class="field" bind:value={copyOptions.namespace}>
          <option value={undefined}>All</option>
          {#each namespaces as name (name)}<option value={name} translate="no">{name}</option>{/each}
        </select>
      </label>
    {/if}
  {/if}
</form>

<style>
  form {
    flex: none;
    align-items: center;
    gap: 8px 16px;
  }

  .btn {
    min-width: 100px;
  }

  form :global(label) {
    display: flex;
    align-items: center;
    gap: 6px;
  }

  form :global(.field) {
    max-width: 160px;
    color: var(--ink);
  }

  input {
    width: 56px;
  }

  .progress {
    flex: 1 1 180px;
    align-items: center;
    gap: 0 12px;
    font-variant-numeric: tabular-nums;
  }

  progress {
    width: min(100%, 320px);
    accent-color: var(--accent);
  }

  .toggle {
    display: none;
    align-items: center;
    gap: 3px;
    min-height: 24px;
  }

  /* In a low window the options give their room to the result, and what remains moves up beside the dialog's title. */
  @media (max-height: 480px) {
    .toggle {
      display: flex;
    }

    .folded :global(label) {
      display: none;
    }
  }

  @media (min-width: 561px) and (max-height: 480px) {
    form:has(.toggle) {
      margin: -36px 40px 0 120px;
    }
  }
</style>
