<!-- How far a replay has come and, after the disruption, the present state of its Service or workload. -->
<script lang="ts">
  import { objectText } from '../../../experiments/whatif/text/names.ts';
  import { announceChanges } from '../../common/announce-changes.svelte.ts';
  import NamedText from '../../common/NamedText.svelte';
  import { sandboxes } from '../../sandboxes/sandboxes.svelte.ts';
  import { useFeatures } from '../../state/features.ts';
  import VerdictGlyph from '../VerdictGlyph.svelte';
  import { liveGlyph, liveStateText, measuredText, refusalText, totalsText, workingText } from './describe.ts';
  import type { ReplayPlan } from './plan.ts';
  import type { ReplaySession } from './session.svelte.ts';

  let { session, plan, predicted }: { session: ReplaySession; plan: ReplayPlan; predicted: string } = $props();
  const { stepping } = useFeatures();
  const { live, readiness, stage } = $derived(session);
  const object = $derived(objectText(plan.object));
  const hasDisruption = $derived(plan.disruptions.length > 0);
  const refusal = $derived(session.refusedEviction ? refusalText(session.refusedEviction) : '');
  const measured = $derived(live && session.isFinished ? measuredText(live, plan.cell) : '');
  const pendingEdit = $derived(session.hasPendingEdit ? 'Your change is waiting, because the cluster is paused.' : '');

  announceChanges(() => (session.isFinished ? 'The replay has finished.' : ''));
  announceChanges(() => pendingEdit);
  announceChanges(() => refusal);
  announceChanges(() => (live ? `${object} is ${liveStateText(live)}.` : ''));
</script>

<p>
  {#if stage === 'preparing'}
    Starting the pods where the experiment had them{readiness?.wanted
      ? `: ${readiness.ready} of ${readiness.wanted} ready`
      : ''}…
    {#if stepping.conductor.paused}<strong>The cluster is paused. Resume it to continue.</strong>{/if}
  {:else if stage === 'ready'}
    {stepping.conductor.paused ? 'Paused just before the disruption.' : 'Running, without the disruption so far.'}
    {#if sandboxes.all[0].disposable}<span class="aside">This sandbox is disposable until you edit it.</span>{/if}
  {:else if stage === 'interrupted'}
    The disruption has happened, and the cluster has been restarted since. Start over to see it again.
  {:else if live && measured}
    <VerdictGlyph state={liveGlyph(live)} />
    <strong>Finished.</strong> Measured: <strong>{measured}</strong>. The table: {predicted}.
    <span class="aside"><NamedText text={object} /> is {liveStateText(live)}: {workingText(live)}</span>
    {#if refusal}<NamedText text={refusal} />{/if}
    {#if live.hasCycle && stepping.conductor.paused}The cluster is paused, because its pods are replaced without end.{/if}
  {:else if live}
    <VerdictGlyph state={liveGlyph(live)} />
    {hasDisruption ? `After ${live.seconds} s,` : 'Now'}
    <NamedText text={object} /> is <strong>{liveStateText(live)}</strong>: {workingText(live)}
    {#if live.startedPod}<strong>Pod <span translate="no">{live.startedPod}</span> began to serve.</strong>{/if}
    {totalsText(live)}
    {#if refusal}<strong><NamedText text={refusal} /></strong>{/if}
  {/if}
  {#if pendingEdit}
    <strong>{pendingEdit}</strong>
    <button type="button" class="link-btn" onclick={() => stepping.togglePause()}>Resume</button>
  {/if}
  {#if session.differs && stage !== 'interrupted'}
    <em>The cluster is no longer as in the experiment, so the outcome may differ.</em>
  {/if}
</p>

<style>
  p {
    font-variant-numeric: tabular-nums;
  }

  @media (max-height: 480px) {
    .aside {
      display: none;
    }
  }
</style>
