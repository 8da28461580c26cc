<!-- The mesh's graph, requests and traces. It reads from the proxies only while it is visible. -->
<script lang="ts">
  import { onDestroy, tick, untrack } from 'svelte';
  import type { MeshRecord, ProxyReport } from '../../../addons/istio/api/records.ts';
  import { proxyTypeOf } from '../../../addons/istio/api/workloads.ts';
  import { type Call, listCalls, matchesQuery } from '../../../explain/addons/istio/traffic/calls.ts';
  import { type GraphNode, nodeLabel, nodeResolver } from '../../../explain/addons/istio/traffic/labels.ts';
  import { serviceGraph } from '../../../explain/addons/istio/traffic/service-graph.ts';
  import { listTraces } from '../../../explain/addons/istio/traffic/traces.ts';
  import { formatList } from '../../../explain/explanation.ts';
  import Icon from '../../common/Icon.svelte';
  import { useFeatures } from '../../state/features.ts';
  import EdgeTable from './EdgeTable.svelte';
  import { MeshFeed } from './mesh-feed.svelte.ts';
  import RequestDetail from './RequestDetail.svelte';
  import RequestList from './RequestList.svelte';
  import ServiceGraph from './ServiceGraph.svelte';
  import TraceList from './TraceList.svelte';
  import Waterfall from './Waterfall.svelte';

  let { asText }: { asText: boolean } = $props();
  const { clock, connection, layout, lists, namespaceFilter } = useFeatures();
  const maxProxies = 100;
  const maxDetails = 10;
  const tabs = ['graph', 'requests', 'traces'] as const;
  const tab = $derived(tabs.find((each) => each === layout.viewDetails.mesh) ?? 'graph');
  const titles = { graph: 'Graph', requests: 'Requests', traces: 'Traces' };
  const feed = new MeshFeed((path, init) => connection.cluster!.fetch(path, init));

  let section: HTMLElement;
  let width = $state(0);
  let height = $state(0);
  let visibility = $state<DocumentVisibilityState>('visible');
  let query = $state('');
  let range = $state(60_000);
  /** The node, or the two ends of the edge, whose requests are listed. */
  let scope = $state.raw<readonly GraphNode[]>([]);
  let frozen = $state.raw<{ report: ProxyReport; end: number } | undefined>();
  /** The open requests and traces, the last of which is shown. Each retains its records, which the feed may evict. */
  let details = $derived.by(
    (): readonly { type: 'request' | 'trace'; id: string; records: readonly MeshRecord[] }[] => {
      // Switching tabs closes them.
      void tab;
      return [];
    },
  );
  const detail = $derived(details.at(-1));

  const proxies = $derived(lists.pods.all.filter((pod) => pod.status?.phase === 'Running' && proxyTypeOf(pod)));
  $effect(() => {
    const followed = width > 0 && visibility === 'visible' ? proxies.slice(0, maxProxies) : [];
    // A rewound view lists pods that may no longer exist.
    const existing = followed
      .map(({ metadata }) => metadata)
      .filter(({ namespace, name }) => lists.pods.now.has(`${namespace}/${name}`));
    untrack(() => feed.follow(existing));
  });
  onDestroy(() => feed.follow([]));

  const report = $derived(frozen?.report ?? feed.report);
  // The page's clock ticks slowly while the cluster is idle.
  const end = $derived(
    connection.past?.time ??
      frozen?.end ??
      Math.max(clock.timeNow, ...report.records.slice(0, 1).map(({ startTime, duration }) => startTime + duration)),
  );
  const records = $derived.by(() => {
    const all = new Map([...(detail?.records ?? []), ...report.records].map((record) => [record.id, record]));
    return [...all.values()].filter(({ startTime }) => !connection.past || startTime <= connection.past.time);
  });
  const resolve = $derived(nodeResolver(lists.pods.all));

  type Ends = Pick<Call, 'source' | 'destination'>;
  // Gateways are in a system namespace, but their traffic is the user's.
  const inNamespace = (namespace?: string) =>
    namespace !== undefined && (namespaceFilter.value === '' || namespaceFilter.includes(namespace));
  const isShown = ({ source, destination }: Ends) =>
    inNamespace(source.namespace) || inNamespace(destination.namespace);
  function inScope({ source, destination }: Ends): boolean {
    const [from, to] = scope;
    if (to) return source.id === from?.id && destination.id === to.id;
    return !from || from.id === source.id || from.id === destination.id;
  }

  const edges = $derived(serviceGraph(report.traffic, resolve, end, range).filter(isShown));
  const calls = $derived(
    listCalls(records, resolve).filter(
      (call) => isShown(call) && inScope(call) && matchesQuery(query, call.record, [call.source, call.destination]),
    ),
  );
  const traces = $derived(listTraces(records));
  const isEmpty = $derived(tab === 'graph' ? edges.length === 0 : records.length === 0);
  const request = $derived(detail?.type === 'request' ? records.find(({ id }) => id === detail.id) : undefined);
  const trace = $derived(detail?.type === 'trace' ? traces.find(({ id }) => id === detail.id) : undefined);

  /** The control that was used is about to be removed, so the focus moves to the bar. */
  async function navigate(next: typeof details) {
    details = next;
    await tick();
    section.querySelector<HTMLElement>(detail ? '.back' : 'nav [aria-pressed="true"]')?.focus();
  }
  const openRequest = (id: string) => navigate([...details.slice(1 - maxDetails), { type: 'request', id, records }]);
  const openTrace = (id: string) => navigate([...details.slice(1 - maxDetails), { type: 'trace', id, records }]);

  function show(view: (typeof tabs)[number], nodes: readonly GraphNode[] = []) {
    layout.viewDetails.mesh = view;
    // A gateway's requests are listed by where it sent them.
    scope = nodes[1]?.kind === 'router' ? nodes.slice(1) : nodes;
    query = '';
    void navigate([]);
  }
</script>

<svelte:document bind:visibilityState={visibility} />

<section
  class="sized vstack fill-height system-colors"
  aria-label="Service mesh"
  style:font-size="{Math.max(12.5, Math.min(width / 80, height / 28, 18))}px"
  bind:this={section}
  bind:offsetWidth={width}
  bind:offsetHeight={height}
>
  <div class="bar hstack">
    <nav aria-label="Mesh views">
      {#each tabs as view (view)}
        <button type="button" aria-pressed={tab === view} onclick={() => show(view)}>{titles[view]}</button>
      {/each}
    </nav>
    {#if detail}
      <button type="button" class="btn back" onclick={() => navigate(details.slice(0, -1))}>
        <Icon name="back" size={12} />Back
      </button>
      {#if request?.span?.sampled}
        {const { traceId } = $derived(request.span)}
        <button type="button" class="btn" onclick={() => openTrace(traceId)}>Show its trace</button>
      {/if}
    {:else}
      {#if tab === 'graph'}
        <select class="field" aria-label="Time range" bind:value={range}>
          <option value={10_000}>Last 10 s</option>
          <option value={60_000}>Last 1 min</option>
          <option value={300_000}>Last 5 min</option>
        </select>
      {:else}
        {#if scope.length > 0 && tab === 'requests'}
          <button type="button" class="btn" title="Show all requests" onclick={() => show('requests')}>
            <span translate="no">{scope.map(nodeLabel).join(' → ')}</span><Icon name="close" size={12} />
          </button>
        {/if}
        <input
          class="field"
          type="search"
          aria-label="Filter"
          placeholder="Filter: name, path, 5xx, error"
          bind:value={query}
        />
      {/if}
      <button
        type="button"
        class={['btn', { primary: frozen }]}
        title="Stop updating this view"
        aria-pressed={frozen !== undefined}
        onclick={() => (frozen = frozen ? undefined : { report, end })}
      >
        {#if frozen}<Icon name="pause" size={12} />{/if}Freeze
      </button>
    {/if}
  </div>
  {#if feed.unreachable.size > 0}
    <p class="warning">
      No data from the proxy of {formatList([...feed.unreachable].map(({ name }) => name))}.
    </p>
  {/if}
  {#if proxies.length > maxProxies}<p class="warning">Only {maxProxies} of {proxies.length} proxies are shown.</p>{/if}

  {#if request}
    {#key request.id}<RequestDetail {request} {records} />{/key}
  {:else if trace}
    {#key trace.id}<Waterfall {trace} {records} onspan={openRequest} ontrace={openTrace} />{/key}
  {:else if isEmpty}
    <p class="empty">
      {#if proxies.some((pod) => proxyTypeOf(pod) === 'sidecar')}
        No recent traffic in the selected namespaces. Send requests to a Service or a gateway with <code translate="no">
          curl
        </code>
        or
        <code translate="no">hey</code>.
      {:else}
        No running pod has a sidecar. Enable injection, then create or restart your pods:<br />
        <code translate="no">kubectl label namespace default istio-injection=enabled</code>
      {/if}
    </p>
  {:else if tab === 'requests'}
    <RequestList {calls} onselect={openRequest} />
  {:else if tab === 'traces'}
    <TraceList
      traces={traces.filter(({ spans }) =>
        spans.some((span) => inNamespace(span.reporter.namespace) && matchesQuery(query, span)),
      )}
      onselect={openTrace}
    />
  {:else if asText}
    <EdgeTable {edges} onselect={(nodes) => show('requests', nodes)} />
  {:else}
    <ServiceGraph {edges} direction={width < height ? 'TB' : 'LR'} onselect={(nodes) => show('requests', nodes)} />
  {/if}
</section>

<style>
  section {
    container-type: inline-size;
    border-top: 1px solid var(--line);
    background: var(--surface);
    font-variant-numeric: tabular-nums;
  }

  .bar {
    flex-wrap: wrap;
    gap: 4px 8px;
    padding: 0 16px;
    border-bottom: 1px solid var(--line);
    font-size: var(--t-m);
  }

  nav {
    display: flex;
    gap: 16px;
    margin-right: auto;
  }

  nav button {
    height: 32px;
    color: var(--ink-2);
    font-weight: 600;
  }

  nav [aria-pressed='true'] {
    color: var(--accent);
    box-shadow: inset 0 -2px;
  }

  .btn,
  .field {
    height: 24px;
  }

  input {
    flex: 0 1 230px;
    min-width: 0;
  }

  .warning {
    padding: 2px 16px;
    color: var(--waiting);
  }

  .empty {
    margin: auto;
    padding: 0 16px;
    color: var(--ink-2);
    line-height: 2;
  }

  @media (max-width: 600px), (max-width: 820px) and (min-height: 481px) and (pointer: coarse) {
    .bar {
      padding-block: 4px;
    }

    nav {
      width: 100%;
    }

    nav button,
    .btn,
    .field {
      height: var(--target);
    }

    nav button,
    .field {
      flex-grow: 1;
    }
  }
</style>
