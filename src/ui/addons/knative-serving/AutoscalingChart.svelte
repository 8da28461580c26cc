<!--
  The live chart of one Knative Revision. It polls the autoscaler as cluster time advances, and only while visible.
-->
<script lang="ts">
  import { untrack } from 'svelte';
  import {
    type AutoscalerReport,
    autoscalerReportPath,
  } from '../../../addons/knative-serving/api/autoscaler-report.ts';
  import { dilatedClock } from '../../../base/env/dilation/clock.ts';
  import { useFeatures } from '../../state/features.ts';
  import { busiest, keyOf, mergeReports, nextSince, spansBetween } from './history.ts';
  import Plot from './Plot.svelte';
  import SampleTable from './SampleTable.svelte';

  let { asText }: { asText: boolean } = $props();
  const { clock, connection, layout, namespaceFilter } = useFeatures();
  const timeoutMs = 10_000;
  let all = $state.raw<readonly AutoscalerReport[] | undefined>();
  let unreachable = $state(false);
  let minutes = $state(2);
  let width = $state(0);
  let height = $state(0);
  let followed = $state<string | undefined>();
  let polling = false;

  const reports = $derived(
    all?.filter((each) => namespaceFilter.includes(each.namespace) || keyOf(each) === layout.viewDetails.autoscaling) ??
      [],
  );
  const pinned = $derived(reports.find((each) => keyOf(each) === layout.viewDetails.autoscaling));
  const automatic = $derived(busiest(reports, followed));
  const report = $derived(pinned ?? automatic);
  // The page's clock is rounded down to whole seconds.
  const end = $derived(connection.past?.time ?? Math.max(clock.timeNow, report?.history.at(-1)?.time ?? 0));
  const spans = $derived(spansBetween(report?.history ?? [], end - minutes * 60_000, end));
  const current = $derived(spans.findLast(({ to }) => to === end)?.sample);
  /** The font size in pixels. It grows with the pane, from 12 to 22. */
  const em = $derived(Math.max(12, Math.min(width / 70, height / 26, 22)));
  const visible = $derived(width > 0);

  async function poll() {
    if (polling || !connection.cluster || document.hidden) return;
    polling = true;
    const abort = new AbortController();
    const cancelTimeout = dilatedClock.after(timeoutMs, () => abort.abort());
    try {
      const path = autoscalerReportPath({ since: nextSince(all ?? []) });
      const response = await connection.cluster.fetch(path, { signal: abort.signal });
      if (!response.ok) throw new Error(await response.text());
      all = mergeReports(all ?? [], await response.json());
      followed = automatic && keyOf(automatic);
      unreachable = false;
    } catch {
      unreachable = !clock.stopped;
    } finally {
      cancelTimeout();
      polling = false;
    }
  }

  $effect(() => {
    void [clock.timeNow, clock.stopped];
    if (visible) untrack(poll);
  });

  const nameOf = (of: AutoscalerReport) => (of.namespace === 'default' ? of.revision : keyOf(of));

  function explain({ blocker, mode, adjustment }: AutoscalerReport): string {
    if (current?.ready === 0)
      return current.desired === 0
        ? 'Scaled to zero. The next request causes a cold start.'
        : 'The activator holds requests until a pod is ready.';
    if (blocker && blocker.reason !== 'Traffic') {
      const seconds = Math.ceil(((blocker.until ?? 0) - end) / 1000);
      return `Not scaling down: ${blocker.message}${seconds > 0 ? ` (${seconds} s left)` : ''}.`;
    }
    if (adjustment) return `The result is adjusted because ${adjustment}.`;
    return mode === 'Proxy' ? 'Requests pass through the activator.' : 'Requests go directly to the pods.';
  }
</script>

<section
  class="scroll sized vstack fill-height"
  aria-label="Autoscaling chart"
  style:font-size="{em}px"
  bind:offsetWidth={width}
  bind:offsetHeight={height}
>
  {#if report}
    <div class="heading hstack">
      <h3 translate={connection.past || unreachable ? 'no' : undefined}>
        {connection.past || unreachable ? nameOf(report) : (report.arithmetic ?? 'No metrics yet')}
      </h3>
      <select
        class="field"
        aria-label="Revision"
        bind:value={() => (pinned ? keyOf(pinned) : ''), (key) => (layout.viewDetails.autoscaling = key)}
      >
        <option value="">Busiest: {automatic && nameOf(automatic)}</option>
        {#each reports as each (keyOf(each))}<option value={keyOf(each)} translate="no">{nameOf(each)}</option>{/each}
      </select>
      <select class="field" aria-label="Time range" bind:value={minutes}>
        {#each [1, 2, 5, 10] as range (range)}<option value={range}>{range} min</option>{/each}
      </select>
    </div>
  {/if}
  {#if unreachable}
    <p class={['warning', { empty: !report }]} role="status">
      The autoscaler is not responding. Check <code translate="no">kubectl get pods -n knative-serving</code>.
    </p>
  {:else if report}
    <p>
      {#if current}
        <strong class={{ warning: current.panicking }}>
          {current.panicking ? 'Panic' : 'Stable'} mode.
        </strong>
      {/if}
      {connection.past ? 'The chart ends at the rewound time.' : explain(report)}
    </p>
  {:else if all}
    <p class="empty">
      No Revision in the selected namespaces uses Knative's autoscaler. Create one, then send it requests:<br />
      <code translate="no">kn service create demo --image ghcr.io/knative/autoscale-go --scale-target 10</code><br />
      <code translate="no">hey -z 30s -c 30 "http://demo.default.127.0.0.1.sslip.io?sleep=1000"</code>
    </p>
  {:else}
    <p class="empty">Waiting for the autoscaler…</p>
  {/if}
  {#if report && visible}
    {#if asText}
      <SampleTable {spans} metric={report.metric} />
    {:else}
      <Plot {spans} {current} metric={report.metric} {end} {minutes} {em} />
    {/if}
  {/if}
</section>

<style>
  section {
    padding: 0.5em 16px 0.3em;
    border-top: 1px solid var(--line);
    background: var(--surface);
    font-variant-numeric: tabular-nums;
  }

  .heading {
    flex-wrap: wrap;
    gap: 4px 8px;
  }

  h3 {
    flex: 1 1 17em;
    font-size: 1.3em;
    font-weight: 650;
    line-height: 1.15;
  }

  select {
    max-width: 240px;
    height: 26px;
  }

  p {
    margin-bottom: 0.3em;
    color: var(--ink-2);
  }

  .warning {
    color: var(--waiting);
  }

  .empty {
    margin: auto;
    line-height: 2;
    overflow-wrap: anywhere;
  }

  @media (max-width: 820px) and (min-height: 481px) {
    select {
      height: 40px;
      margin-bottom: 6px;
    }
  }
</style>
