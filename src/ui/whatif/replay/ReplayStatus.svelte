<!-- How far a replay has come and, after the disruption, the present state of its Service or workload. -->
<script lang="ts">
  import { objectText } from '../../../whatif/text/names.ts';
  import { announceChanges } from '../../common/announce-changes.svelte.ts';
  import NamedText from '../../common/NamedText.svelte';
  import { sandboxes } from '../../sandboxes/sandboxes.svelte.ts';
  import { useFeatures } from '../../state/features.ts';
  import VerdictGlyph from '../VerdictGlyph.svelte';
  import { liveDetailText, liveStateText, liveVerdict, refusalText } from './describe.ts';
  import type { ReplayPlan } from './plan.ts';
  import type { ReplaySession } from './session.svelte.ts';

  let { session, plan }: { session: ReplaySession; plan: ReplayPlan } = $props();
  const { stepping } = useFeatures();
  const { live, readiness, stage } = $derived(session);
  const object = $derived(objectText(plan.object));
  const hasDisruption = $derived(plan.disruptions.length > 0);
  const refusal = $derived(session.refusedEviction ? refusalText(session.refusedEviction) : '');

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
    {#if sandboxes.all[0].disposable}This sandbox is disposable until you edit it.{/if}
  {:else if stage === 'interrupted'}
    The disruption has happened, and the cluster has been restarted since. Start over to see it again.
  {:else if live}
    <VerdictGlyph state={liveVerdict(live)} />
    {hasDisruption ? `After ${live.seconds} s,` : 'Now'}
    <NamedText text={object} /> is <strong>{liveStateText(live)}</strong>: {liveDetailText(live)}
    {#if refusal}<strong><NamedText text={refusal} /></strong>{/if}
  {/if}
  {#if session.differs && stage !== 'interrupted'}
    <em>The cluster is no longer as in the experiment, so the outcome may differ.</em>
  {/if}
</p>

<style>
  p {
    font-variant-numeric: tabular-nums;
  }
</style>
