<!-- The Raft view: its controls, the members with their messages, and their logs. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { qualifiedKind } from '../../../base/lib/qualified-kind.ts';
  import type { Cluster, EntrySummary } from '../../../cluster/cluster.ts';
  import { announceChanges } from '../../common/announce-changes.svelte.ts';
  import { viewZoom } from '../../common/graph/view-zoom.ts';
  import Icon from '../../common/Icon.svelte';
  import NamedText from '../../common/NamedText.svelte';
  import { useFeatures } from '../../state/features.ts';
  import { isFigure } from '../../state/figure-mode.ts';
  import { repeat } from '../../state/page-time.ts';
  import { currentStep } from '../../state/trace/current-step.ts';
  import { type Column, chooseColumns } from './columns.ts';
  import { messageText } from './describe.ts';
  import type { Frame, Member } from './frame.ts';
  import { frameFromTrace } from './history.ts';
  import Legend from './Legend.svelte';
  import Logs from './Logs.svelte';
  import MemberActions from './MemberActions.svelte';
  import RaftText from './RaftText.svelte';
  import Ring from './Ring.svelte';
  import { rovingFocus } from './roving-focus.ts';
  import { RaftSession } from './session.svelte.ts';

  let { asText }: { asText: boolean } = $props();
  const { connection, faults, namespaceFilter, selection, stepping, timeline } = useFeatures();
  const cluster = connection.cluster as Cluster;
  const session = new RaftSession(cluster, faults);
  const { history } = session;
  onMount(() => session.open());

  const slowMotionMs = 900;
  const entriesInText = 14;
  let playing = $state(false);
  let chosen = $state<number>();
  /** An earlier step that the user went back to. */
  let earlier = $state.raw<Frame>();
  let until = $state<number>();
  /** The columns stay put under the keyboard focus, because screen readers speak each change of its name. */
  let heldColumns = $state.raw<Column[]>();
  let room = $state(6);
  let width = $state(0);
  let height = $state(0);

  const paused = $derived(stepping.conductor.paused);
  const raftEvents = $derived(connection.past ? cluster.trace.events({ gates: ['raft'] }) : []);
  // Copied on each sample, so that summaries which arrive later are drawn.
  const frame = $derived({
    ...session.frame,
    ...(connection.past
      ? (history.at(connection.past.time) ?? frameFromTrace(raftEvents, connection.past, session.frame))
      : earlier),
  });
  const disabled = $derived(connection.readOnly || connection.past !== undefined || earlier !== undefined);
  const next = $derived(frame.messages.find(({ serial }) => serial === chosen) ?? frame.messages[0]);
  const subject = $derived(currentStep({ connection, stepping, timeline }).event?.subject);
  const currentColumns = $derived(
    chooseColumns(frame, {
      room: asText ? entriesInText : room,
      until,
      summaryOf: history.summaryOf,
      isSelected,
      inNamespace: (name) => namespaceFilter.includes(name),
    }),
  );
  const columns = $derived((!paused && heldColumns) || currentColumns);
  const naturalSize = $derived({ width: 1050, height: 90 + 70 * frame.members.length });
  const maxZoom = 1.4;
  const zoom = $derived(viewZoom({ width, height }, naturalSize, maxZoom));
  /** In a small figure, the ring would push the logs and their controls out of sight. */
  const hasRing = $derived(!isFigure || width > 540 || height > 560);
  const prompt = $derived.by(() => {
    if (connection.past) return 'Rewound. Return to the present to step.';
    if (earlier) return 'An earlier step, as recorded.';
    if (next) return messageText(next);
    if (connection.readOnly) return 'Step Raft in the tab that runs the cluster.';
    return paused
      ? 'No messages in flight. Step advances to the next timer.'
      : 'Running in real time. Step pauses the cluster and shows each message.';
  });

  // Otherwise the caption changes by itself.
  const isSteppedByUser = $derived(paused && !playing && !connection.past);
  announceChanges(() => (isSteppedByUser && session.pending === 0 ? frame.caption : ''));

  $effect(() => {
    session.sampler.shown = columns.flatMap(({ index, from }) => (from ? [] : [index]));
  });
  $effect(() => {
    if (paused) return;
    playing = false;
    earlier = undefined;
  });
  $effect(() => {
    if (!playing || disabled) return;
    return repeat(slowMotionMs, () => {
      if (!session.pending) session.step();
    });
  });

  function isSelected({ object }: EntrySummary): boolean {
    if (!object) return false;
    const { kind, namespace = '', name } = object;
    const isSubject = subject?.kind === kind && subject.name === name && (subject.namespace ?? '') === namespace;
    return isSubject || selection.isSelected(qualifiedKind(object), namespace, name);
  }

  function browse(by: -1 | 1) {
    const { frames } = history;
    const to = Math.max(0, (earlier ? frames.indexOf(earlier) : frames.length - 1) + by);
    earlier = to < frames.length - 1 ? frames[to] : undefined;
  }

  function showRange(last: number) {
    until = last;
    heldColumns = undefined;
    session.refresh();
  }

  function holdColumns({ target }: FocusEvent) {
    const isInLog = target instanceof Element && target.matches('.logs .cells :focus-visible');
    heldColumns = isInLog ? columns : undefined;
  }

  function releaseColumns({ relatedTarget }: FocusEvent) {
    if (!relatedTarget) heldColumns = undefined;
  }

  function togglePlay() {
    playing = !playing;
    if (playing) session.step();
  }
</script>

<svelte:document onfocusin={holdColumns} onfocusout={releaseColumns} />

{#snippet actions(member: Member)}<MemberActions {member} {session} {disabled} />{/snippet}

<section
  class="vstack fill-height"
  aria-label="Raft"
  aria-busy={session.pending > 0}
  bind:clientWidth={width}
  bind:clientHeight={height}
>
  <div class="controls" style:zoom={Math.min(zoom, 1)}>
    <button
      type="button"
      class="btn"
      aria-label="Previous Raft step"
      title="Show the previous step"
      disabled={!paused || !!connection.past}
      onclick={() => browse(-1)}
    >
      <Icon name="back" size={14} />
    </button>
    <button
      type="button"
      class="btn primary"
      aria-label="Step Raft"
      disabled={disabled && !earlier}
      onclick={() => (earlier ? browse(1) : session.step(chosen))}
    >
      <Icon name="step" size={14} />Step
    </button>
    <button type="button" class="btn" disabled={disabled || !next} onclick={() => next && session.drop(next.serial)}>
      Drop
    </button>
    <button type="button" class="btn" disabled={disabled || !next} onclick={() => session.deliverAll()}>
      Deliver all
    </button>
    <button type="button" class="btn" title="Step in slow motion" {disabled} onclick={togglePlay}>
      <Icon name={playing ? 'pause' : 'play'} size={14} />{playing ? 'Stop' : 'Play'}
    </button>
    <label class="hstack" title="Also step the messages that confirm linearizable reads">
      <input type="checkbox" {disabled} bind:checked={session.holdReads} onchange={() => session.refresh()} />Hold reads
    </label>
    <p class="prompt" title={prompt}>
      {#if next && !disabled}<b>Next</b>{/if}
      <NamedText text={prompt} />
    </p>
    {#if until || earlier}
      <button type="button" class="btn" onclick={() => (until = earlier = undefined)}>Latest</button>
    {/if}
  </div>
  {#if frame.members.length === 0}
    <p class="empty">{frame.caption || 'Waiting for the etcd members.'}</p>
  {:else}
    {#if asText}
      <RaftText {frame} {columns} {session} {disabled} {actions} {showRange} />
    {:else}
      <div
        class="figure scroll fill-height system-colors"
        style:zoom
        style:grid-template-rows={hasRing ? undefined : 'auto'}
        {@attach rovingFocus}
      >
        {#if hasRing}<Ring {frame} {next} choose={(serial) => (chosen = serial)} />{/if}
        <Logs
          dense={height < 80 + 62 * frame.members.length}
          {frame}
          {columns}
          {next}
          summaryOf={history.summaryOf}
          {isSelected}
          {actions}
          {showRange}
          onroom={(entries) => (room = entries)}
        />
      </div>
    {/if}
    <footer class={{ short: zoom < 1 }} style:zoom>
      <p class="caption"><NamedText text={frame.caption} /></p>
      {#if !asText && (zoom >= 1 || !frame.caption)}<Legend />{/if}
    </footer>
  {/if}
</section>

<style>
  section {
    container-type: inline-size;
    font-size: var(--t-s);
  }

  .controls,
  footer {
    display: flex;
    align-items: center;
    gap: 2px 4px;
    padding: 0 12px 2px;
  }

  .controls .btn {
    padding: 0 8px;
    gap: 4px;
  }

  label {
    min-height: 24px;
    white-space: nowrap;
  }

  .prompt {
    flex: 1;
    margin-left: 6px;
    line-height: 14px;
    color: var(--ink-2);
  }

  b {
    color: var(--accent);
  }

  .empty {
    margin: auto;
    padding: 16px;
    color: var(--ink-2);
  }

  .figure {
    display: grid;
    grid-template-columns: clamp(230px, 28%, 380px) minmax(0, 1fr);
    grid-template-rows: minmax(min-content, 1fr);
    gap: 4px;
    padding: 0 12px 0 4px;
  }

  footer p {
    flex: 1;
    min-height: 28px;
    align-content: center;
    line-height: 14px;
    font-weight: 600;
  }

  @container (max-width: 760px) {
    footer {
      flex-wrap: wrap;
    }

    footer:not(.short) p {
      flex-basis: 100%;
    }
  }

  @container (max-width: 540px) {
    .controls {
      flex-wrap: wrap;
    }

    .prompt {
      flex-basis: 60%;
      min-height: 28px;
      margin: 2px 0 0;
    }

    .figure {
      grid-template: 190px auto / minmax(0, 1fr);
      padding: 0 12px;
    }
  }

  /* At 400 % zoom the controls would leave no room for the members, so they scroll away. */
  @media (max-width: 560px) and (max-height: 320px) {
    section {
      overflow-y: auto;
    }

    section > :global(.scroll) {
      flex: none;
    }
  }
</style>
