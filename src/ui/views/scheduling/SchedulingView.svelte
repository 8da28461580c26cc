<!-- Shows one scheduling attempt of one pod: that of the current step, the selected pod, or else the latest. -->
<script lang="ts">
  import { onDestroy, untrack } from 'svelte';
  import type { Pod } from '../../../kubernetes/api/generated/types.ts';
  import NamedText from '../../common/NamedText.svelte';
  import Diagnosis from '../../diagnosis/Diagnosis.svelte';
  import { clockTime } from '../../rewind/times.ts';
  import { useFeatures } from '../../state/features.ts';
  import type { ObjectKey } from '../../state/kube.ts';
  import { batchUpdate } from '../../state/page-time.ts';
  import { currentStep } from '../../state/trace/current-step.ts';
  import { attemptsOf, binderOf, isSchedulingEvent } from './attempts.ts';
  import Controls from './Controls.svelte';
  import NodeTable from './NodeTable.svelte';
  import Preemption from './Preemption.svelte';
  import { listPods, type PodEntry } from './pods.ts';
  import {
    describeFeasible,
    describeIgnoredErrors,
    describeNoAttempt,
    describeOutcome,
    describePostFilter,
    describeRow,
  } from './summary.ts';
  import { buildTable, pluginLabel } from './table.ts';

  let { asText }: { asText: boolean } = $props();
  const { connection, layout, lists, namespaceFilter, selection, stepping, timeline } = useFeatures();
  const log = connection.cluster!.trace;

  const readEvents = () =>
    log.events({ gates: ['schedule', 'schedule failed', 'reconcile'] }).filter(isSchedulingEvent);
  let events = $state.raw(readEvents());
  const refresh = () => (events = readEvents());
  onDestroy(
    log.subscribe((batch) => {
      if (batch.some(isSchedulingEvent)) batchUpdate(refresh);
    }),
  );

  const step = $derived(currentStep({ connection, stepping, timeline }));
  const entries = $derived(listPods(lists.pods.items.values(), events.filter(step.includes)));
  const offered = $derived(entries.filter(({ namespace }) => namespaceFilter.includes(namespace)));

  /** A pod or a workload. Without `uid`, the view follows a pod that is recreated. It outlasts the inspector. */
  let target = $state.raw<ObjectKey & { uid?: string }>();

  function isOwnedBy({ metadata }: Pick<Pod, 'metadata'>, key: ObjectKey, { direct = false } = {}): boolean {
    return (metadata.ownerReferences ?? []).some(({ kind, name }) => {
      if (kind === key.kind && name === key.name) return true;
      const replicaSet = !direct && kind === 'ReplicaSet' && lists.replicaSets.get(metadata.namespace, name);
      return replicaSet && isOwnedBy(replicaSet, key, { direct: true });
    });
  }

  function resolve(key: NonNullable<typeof target>): PodEntry | undefined {
    if (key.uid) return entries.find(({ uid }) => uid === key.uid);
    const matches = entries.filter(
      ({ namespace, name, pod }) =>
        namespace === key.namespace && (key.kind === 'Pod' ? name === key.name : pod && isOwnedBy(pod, key)),
    );
    return matches.find(({ pod }) => pod) ?? matches[0];
  }

  // Stepping through a kubelet's work, or rewinding, must not take the view away from the chosen pod.
  const stepEvent = $derived(
    step.events.findLast(
      (event) =>
        event.subject?.kind === 'Pod' &&
        (step.source === 'selected' || event.gate === 'bind' || isSchedulingEvent(event)),
    ),
  );
  // The user's choices override these until the step changes.
  let stepUid = $derived(stepEvent?.subject?.uid);
  let spanId = $derived(stepEvent?.spanId);
  const entry = $derived(
    entries.find(({ uid }) => uid === stepUid) ??
      (target ? resolve(target) : (offered.find(({ pod }) => pod) ?? offered[0])),
  );

  $effect.pre(() => {
    void namespaceFilter.value;
    target = undefined;
  });
  // The view stays with a pod after its scheduling step has run.
  $effect.pre(() => {
    const subject = stepEvent?.subject;
    if (subject && untrack(() => target)) target = { kind: 'Pod', namespace: subject.namespace, name: subject.name };
  });
  $effect.pre(() => {
    const selected = selection.current;
    untrack(() => {
      if (selected?.type !== 'object' || (selected.kind !== 'Pod' && !resolve(selected))) return;
      if (resolve(selected) !== entry) stepUid = undefined;
      target = selected;
    });
  });

  const pod = $derived(entry?.pod);
  // The table is rebuilt only when this pod has a new event.
  const lastEvent = $derived(entry?.events.at(-1));
  const attempts = $derived(lastEvent ? untrack(() => attemptsOf(entry?.events ?? [], log)) : []);
  const attempt = $derived(attempts.find(({ spanIds }) => spanIds.includes(spanId ?? '')) ?? attempts.at(-1));
  const table = $derived(attempt?.cycle && buildTable(attempt.cycle));

  const boundBy = $derived.by(() => {
    void timeline.total;
    return pod?.spec.nodeName && binderOf(pod, log);
  });

  const keyOf = ({ namespace, name, uid, pod }: PodEntry) => ({ kind: 'Pod', namespace, name, ...(!pod && { uid }) });

  function choosePod(chosen: PodEntry | undefined) {
    stepUid = undefined;
    spanId = undefined;
    target = chosen && keyOf(chosen);
    if (chosen?.pod && selection.current && !layout.narrow)
      selection.selectObject('Pod', chosen.namespace, chosen.name);
  }

  function chooseAttempt(index: number) {
    spanId = attempts[index]?.event.spanId;
    target = entry && keyOf(entry);
  }
</script>

<section class="vstack fill-height" aria-label="Scheduling">
  {#if entry || target}
    <Controls {offered} {entry} following={!target && !stepUid} {attempts} {attempt} {choosePod} {chooseAttempt} />
  {/if}
  <div class="body scroll vstack">
    {#snippet podName({ namespace, name }: PodEntry)}
      <button
        type="button"
        class="pod"
        translate="no"
        title="Open in the inspector"
        onclick={() => selection.selectObject('Pod', namespace, name)}
      >
        {name}
      </button>
    {/snippet}
    {#if entry && attempt}
      {const postFilter = $derived(describePostFilter(attempt))}
      <header class="wrap-row">
        <p class="outcome">
          {@render podName(entry)}:
          <NamedText text={describeOutcome(attempt)} />
          {#if attempt.cycle?.chosen && !attempt.failure && pod && !pod.spec.nodeName}<em>Not bound yet.</em>{/if}
          {#if pod?.spec.nodeName && pod.spec.nodeName !== attempt.cycle?.chosen}
            <em>
              Later bound to {pod.spec.nodeName}.
            </em>
          {/if}
        </p>
        <span class="note text-caption" translate="no">
          {attempt.cycle?.profile ?? attempt.event.component} · {clockTime(attempt.event.time)}
        </span>
      </header>
      {#each describeIgnoredErrors(attempt) as text}<p class="ignored" translate="no">{text}</p>{/each}
      {#if table && asText}
        {const skipped = $derived(
          table.filters.filter((filter) => filter.skipped).map(({ name }) => pluginLabel(name)),
        )}
        <p>
          {describeFeasible(attempt)}. {#if skipped.length > 0}Filters skipped for this pod: {skipped.join(', ')}.{/if}
        </p>
        <ul aria-label="Nodes">
          {#each table.rows as row}<li><NamedText text={describeRow(row, table)} /></li>{/each}
        </ul>
      {:else if table?.rows.length}
        <NodeTable {table} feasible={describeFeasible(attempt)} />
      {/if}
      {#if attempt.failure?.preemption}<Preemption record={attempt.failure.preemption} />{/if}
      {#if postFilter}<p><NamedText text={postFilter} /></p>{/if}
      {#if attempts[0]?.first !== 1}<p class="note text-caption">Earlier attempts are no longer in the trace.</p>{/if}
    {:else if entry && pod}
      {const { title, text } = $derived(describeNoAttempt(pod, boundBy))}
      <div class="empty">
        {@render podName(entry)}
        <h3>{title}</h3>
        <p>{text}</p>
        {#if !pod.spec.nodeName && !pod.spec.schedulingGates?.length && !stepping.conductor.paused}
          <Diagnosis
            kind="Pod"
            namespace={entry.namespace}
            name={entry.name}
            resourceVersion={pod.metadata.resourceVersion}
          />
        {/if}
      </div>
    {:else}
      <div class="empty">
        <h3>No pod to show</h3>
        {#if target}
          <p>{target.kind} {target.name} has no scheduling attempt at this time.</p>
        {:else}
          <p>Create a pod to see how the scheduler filters and scores the nodes for it:</p>
          <code translate="no">kubectl run web --image=nginx</code>
        {/if}
      </div>
    {/if}
  </div>
</section>

<style>
  section {
    container-type: size;
    font-size: var(--t-s);
  }

  .body {
    position: relative;
    flex: 1;
    gap: 5px;
    padding: 2px 14px 8px;
  }

  @container (min-width: 1100px) and (min-height: 420px) {
    .body {
      --row-padding: 0.5em;
      gap: 14px;
      padding-top: 12px;
      font-size: var(--t-l);
    }
  }

  @container (max-height: 280px) {
    .body {
      --row-padding: 1px;
      gap: 2px;
    }
  }

  header {
    align-items: baseline;
    justify-content: space-between;
    gap: 0 12px;
  }

  p,
  li,
  .pod {
    overflow-wrap: anywhere;
  }

  li + li {
    margin-top: 6px;
  }

  .outcome {
    flex: 1 1 300px;
    font-size: 1.09em;
  }

  .pod {
    color: var(--accent);
    font-weight: 650;
    text-align: left;
  }

  .pod:hover {
    text-decoration: underline;
  }

  .empty {
    display: grid;
    gap: 6px;
    max-width: 520px;
    margin: auto;
    font-size: var(--t-m);
  }

  .ignored {
    color: var(--failed);
    overflow-wrap: anywhere;
  }
</style>
