<!--
  Steps through a recorded run in the sequence diagram and the object graph, beside the program's code and log, and
  beside the run without faults if there is one.
-->
<script lang="ts">
  import { untrack } from 'svelte';
  import type { Replay } from '../../experiments/assignments/protocol.ts';
  import type { KubernetesObject } from '../../kubernetes/client/index.ts';
  import { type KubeObject, objectKey } from '../../tools/manifests/object.ts';
  import Dialog from '../common/Dialog.svelte';
  import Prose from '../common/Prose.svelte';
  import { provideFeatures, useFeatures } from '../state/features.ts';
  import { Selection } from '../state/selection.svelte.ts';
  import Diagram from '../views/sequence/Diagram.svelte';
  import ComparisonBar from './ComparisonBar.svelte';
  import { Playback, type PlayedRun } from './playback.svelte.ts';
  import ReplayCode from './ReplayCode.svelte';
  import ReplayControls from './ReplayControls.svelte';
  import ReplayDetails from './ReplayDetails.svelte';
  import ReplayExternal from './ReplayExternal.svelte';
  import ReplayGraph from './ReplayGraph.svelte';

  interface Props {
    title: string;
    /** How the run failed, in a few words. */
    failure: string | undefined;
    summary: string | undefined;
    /** The program as it was tested. */
    source: string;
    replay: Replay;
    /** The same changes of the user without faults. */
    baseline?: Replay | undefined;
    /** The object of `baseline` whose absence is the failure. */
    missing?: KubernetesObject | undefined;
    onclose: () => void;
  }
  let { title, failure, summary, source, replay, baseline, missing, onclose }: Props = $props();
  // The recording's objects are not in the cluster, so the page's inspector must not look for them.
  const { selection } = provideFeatures({ ...useFeatures(), selection: new Selection() });
  const playback = untrack(() => new Playback(replay, baseline));
  const { main } = playback;
  const { leader } = $derived(playback);
  const { culprit, violation } = $derived(main.recording);
  /** In pixels. */
  const minWidthForBoth = 960;
  let width = $state(0);
  let wantsBoth = $state(true);
  const hasRoom = $derived(width >= minWidthForBoth);
  const beside = $derived(wantsBoth && hasRoom ? playback.baseline : undefined);
  let controls: ReplayControls | undefined = $state();

  untrack(() => playback.goTo(failure ? (violation < 0 ? main.last : violation) : 0));

  $effect(() => {
    const object = culprit?.object ?? (missing as KubeObject | undefined);
    if (object && main.position === violation) selection.select({ type: 'object', ...objectKey(object) });
  });

  function onkeydown(event: KeyboardEvent) {
    if (event.key === 'Escape') return;
    // The page's shortcuts would act on the live cluster.
    event.stopPropagation();
    const hasModifier = event.ctrlKey || event.metaKey || event.altKey;
    if (event.defaultPrevented || hasModifier || event.target instanceof HTMLSelectElement) return;
    if (controls?.press(event.key)) event.preventDefault();
  }
</script>

{#snippet messages(run: PlayedRun)}
  {const { sequence } = $derived(run.recording)}
  <div class="messages vstack">
    <Diagram
      listIfNarrow
      {sequence}
      current={sequence.rows[run.position]}
      unmatched={run.alignment?.unmatched}
      onselect={(row) => playback.goTo(row ? sequence.rows.indexOf(row) : run.position, run)}
    />
  </div>
{/snippet}

{#snippet details(run: PlayedRun)}
  <ReplayDetails {run} {culprit} onselect={(position) => playback.goTo(position, run)} />
{/snippet}

<Dialog {title} variant="page" width={1600} {onclose}>
  <!-- svelte-ignore a11y_no_static_element_interactions -->
  <div
    class="replay vstack"
    tabindex="-1"
    bind:clientWidth={width}
    {onkeydown}
    {@attach (element) => queueMicrotask(() => element.focus())}
  >
    <div class="heading">
      <h2>
        {title}{#if failure}: <span class="text-error">{failure}</span>{/if}
      </h2>
      {#if summary}<p><Prose text={summary} /></p>{/if}
    </div>
    <ReplayControls {playback} bind:this={controls} />
    {#if playback.baseline}<ComparisonBar {playback} {hasRoom} bind:wantsBoth />{/if}
    {#if beside}
      <div class="views both">
        {#each [main, beside] as run (run)}
          <section class="run" aria-label={playback.titleOf(run)}>
            <h3 class={{ leader: run === leader }}>{playback.titleOf(run)}</h3>
            {@render messages(run)}
            {@render details(run)}
            <ReplayExternal {run} />
          </section>
        {/each}
        <ReplayCode recording={leader.recording} position={leader.position} {source} />
        <ReplayGraph run={leader} />
      </div>
    {:else}
      <div class={['views', { compared: playback.baseline }]}>
        {@render messages(leader)}
        <ReplayCode recording={leader.recording} position={leader.position} {source} />
        <ReplayGraph run={leader} withExternal />
        {@render details(leader)}
      </div>
    {/if}
  </div>
</Dialog>

<style>
  .replay {
    position: absolute;
    inset: 0;
    isolation: isolate;
    overflow-y: auto;
    outline: none;
  }

  .heading {
    padding: 12px 52px 6px 16px;
    overflow-wrap: anywhere;
  }

  .replay :global(.details) {
    border-top: 1px solid var(--line);
    background: var(--surface);

    :global(h3) {
      gap: 8px;
      padding: 6px 12px 2px;
      font-size: var(--t-m);
      font-weight: 650;
    }

    :global(:is(p, pre, ol)) {
      padding: 4px 12px;
      font-size: var(--t-s);
    }

    :global(pre) {
      white-space: pre-wrap;
      overflow-wrap: anywhere;
    }

    :global(mark) {
      display: block;
      margin-inline: -12px;
      padding-inline: 12px;
    }
  }

  .replay :global(mark) {
    background: var(--accent-soft);
    box-shadow: inset 3px 0 var(--accent);
    color: inherit;
  }

  .replay :global(.violation mark) {
    background: var(--failed-soft);
    box-shadow: inset 3px 0 var(--failed);
  }

  @media (forced-colors: active) {
    .replay :global(mark) {
      outline: 2px solid Highlight;
      outline-offset: -2px;
    }
  }

  h2 {
    font-size: var(--t-l);
    font-weight: 650;
  }

  .views {
    display: grid;
    flex: 1 0 420px;
    grid-auto-flow: column;
    grid-template: minmax(0, 5fr) minmax(0, 3fr) / minmax(0, 3fr) minmax(0, 2fr);
    min-height: 0;
    isolation: isolate;
  }

  .views > :global(:nth-child(n + 3)) {
    box-shadow: -1px 0 var(--line);
    z-index: 0;
  }

  .views.both {
    grid-template: minmax(0, 1fr) minmax(0, 1fr) / repeat(2, minmax(0, 6fr)) minmax(0, 7fr);
  }

  .run {
    display: grid;
    grid-row: span 2;
    grid-template: auto minmax(0, 5fr) minmax(0, 4fr) / minmax(0, 1fr);
    box-shadow: -1px 0 var(--line);
    z-index: 0;
  }

  .run > h3 {
    padding: 4px 12px;
    border-bottom: 2px solid var(--line);
    font-size: var(--t-m);
    font-weight: 650;
  }

  .run > .leader {
    border-color: var(--accent);
  }

  .messages {
    background: var(--surface);
  }

  @media (max-height: 540px) {
    .views {
      grid-template-rows: minmax(0, 1fr) minmax(0, 1fr);
      flex-basis: 390px;
    }
  }

  @media (max-width: 600px) {
    .views {
      flex: none;
      grid-template: 200px 250px 340px 240px / minmax(0, 1fr);
    }

    /* The object comes right after the messages, near the buttons that switch between the runs. */
    .compared {
      grid-template-rows: 200px 240px 250px 340px;
    }

    .compared > .messages,
    .compared > :global(.details) {
      order: -1;
    }

    .views > :global(:nth-child(n + 3)) {
      box-shadow: 0 -1px var(--line);
    }
  }
</style>
