<!-- The links between components and the traffic on them. A heartbeat highlights its link. -->
<script lang="ts">
  import type { IsolatedPair } from '../../../explain/diagnose/network/isolation.ts';
  import { useFeatures } from '../../state/features.ts';
  import { linkKey } from '../../state/traffic.svelte.ts';
  import { arcPath, type Box, type Geometry, serverTrack, sideTrack, trackPath } from './geometry.svelte.ts';
  import { routeUpward } from './link-routing.ts';
  import type { ServiceView } from './model.ts';
  import Signals from './Signals.svelte';

  interface Props {
    geometry: Geometry;
    /** Services whose endpoint links are drawn. */
    services: readonly ServiceView[];
    /** Pairs of pods that a NetworkPolicy isolates. */
    apart: readonly IsolatedPair[];
    /** Keys of the highlighted pods. The others are dimmed. */
    focus: ReadonlySet<string> | undefined;
  }
  let { geometry, services, apart, focus }: Props = $props();
  const { connection, faults, traffic } = useFeatures();
  /** Loaded for the first tooltip. Without it, the tooltip is shorter. */
  let texts = $state.raw<typeof import('./text-view.ts')>();
  async function loadTexts() {
    texts ??= await import('./text-view.ts').catch(() => undefined);
  }

  // In pixels.
  const stackedWidth = 520;
  const trackGap = 12;
  const sameRowTolerance = 4;
  const isolationLinkRise = 4;
  const crossGap = 3;
  const cornerRadius = { endpoint: 5, isolation: 4 };

  const processByName = $derived(new Map(connection.processes.map((process) => [process.name, process])));
  const members = $derived(connection.processes.filter((process) => process.role === 'etcd'));
  const servers = $derived(connection.processes.filter((process) => process.role === 'kube-apiserver'));

  // The horizontal track runs below the last API server's row.
  const track = $derived.by(() => {
    const server = geometry.boxes.get(servers.at(-1)?.name ?? '');
    if (!server) return 0;
    const row = connection.processes
      .filter((process) => process.role !== 'node')
      .map((process) => geometry.boxes.get(process.name))
      .filter((box) => box !== undefined)
      .filter((box) => box.y < server.y + server.height);
    return Math.max(...row.map((box) => box.y + box.height)) + trackGap;
  });

  const firstNodeRowTop = $derived.by(() => {
    const nodes = connection.processes.filter(({ role }) => role === 'node');
    return Math.min(...nodes.map(({ name }) => geometry.boxes.get(name)?.y ?? Infinity));
  });

  /** The API servers of a kubeadm-style cluster are load-balanced, so their links start from the stack as a whole. */
  function boxOf(name: string): Box | undefined {
    if (!connection.cluster?.config.kubeadm || processByName.get(name)?.role !== 'kube-apiserver')
      return geometry.boxes.get(name);
    const first = geometry.boxes.get(servers[0]?.name ?? '');
    const last = geometry.boxes.get(servers.at(-1)?.name ?? '');
    if (!first || !last) return undefined;
    return { ...first, height: last.y + last.height - first.y };
  }

  function path(from: string, to: string): string | undefined {
    const a = boxOf(from);
    const b = geometry.boxes.get(to);
    const fromRole = processByName.get(from)?.role;
    const toRole = processByName.get(to)?.role;
    // The stacked layout has no room for links to nodes.
    if (!a || !b || (geometry.width < stackedWidth && (fromRole === 'node' || toRole === 'node'))) return undefined;
    if (fromRole === 'etcd' && toRole === 'etcd') return arcPath(a, b);
    if (fromRole === 'kube-apiserver' && toRole === 'node' && b.y > firstNodeRowTop + b.height)
      return sideTrack(a, b, track);
    const entryFraction = toRole === 'node' ? 0.5 : 0.85;
    if (fromRole === 'kube-apiserver') return serverTrack(a, b, track, isNeighbour(to), entryFraction);
    // Links are drawn from the API server. Inbound traffic uses the same path in reverse.
    return undefined;
  }

  function isNeighbour(name: string): boolean {
    return name === members[members.length - 1]?.name || processByName.get(name)?.role === 'kube-controller-manager';
  }

  function way(from: string, to: string): { d: string; back: boolean } | undefined {
    const ahead = path(from, to);
    if (ahead) return { d: ahead, back: false };
    const d = path(to, from);
    return d ? { d, back: true } : undefined;
  }

  const wires = $derived.by(() => {
    const found: { key: string; ends: [string, string]; d: string; down: boolean; cut: boolean; strong: boolean }[] =
      [];
    const add = (a: string, b: string, { strong = false } = {}) => {
      const d = path(a, b);
      const down = [a, b].some((name) => processByName.get(name)?.state !== 'running');
      const cut = !connection.past && faults.isCut(a, b);
      if (d && ![a, b].some((name) => processByName.get(name)?.state === 'absent'))
        found.push({ key: linkKey(a, b), ends: [a, b], d, down, cut, strong });
    };
    for (const [i, a] of members.entries()) for (const b of members.slice(i + 1)) add(a.name, b.name);
    for (const server of servers) {
      const leader = connection.etcdLeader;
      if (leader) add(server.name, leader, { strong: true });
      for (const process of connection.processes)
        if (process.role !== 'etcd' && process.role !== 'kube-apiserver') add(server.name, process.name);
    }
    return found;
  });

  /** The labelled boxes that a link from a Service to a pod must avoid. */
  const labels = $derived(
    [...geometry.boxes].filter(([key]) => /^(pod|chip|label) /.test(key) || processByName.get(key)?.role === 'node'),
  );
  const obstaclesBetween = (a: Box, b: Box) => labels.map(([, box]) => box).filter((box) => box !== a && box !== b);

  const reachesPods = $derived(apart.length > 0 || services.some(({ endpoints }) => endpoints.length > 0));
  $effect(() => geometry.follow(reachesPods));

  const endpointLinks = $derived.by(() => {
    const links = [];
    for (const service of services) {
      for (const endpoint of service.endpoints) {
        const from = geometry.boxes.get(`chip Service ${service.key}`);
        const to = geometry.boxes.get(`pod ${endpoint.pod}`);
        if (!from || !to) continue;
        const way = routeUpward(
          [from.x + from.width / 2, from.y],
          [to.x + to.width / 2, to.y + to.height],
          obstaclesBetween(from, to),
        );
        const { pod, ready } = endpoint;
        links.push({ key: `${service.key} ${pod}`, d: trackPath(way, cornerRadius.endpoint), ready, pod });
      }
    }
    return links;
  });

  /** A crossed-out link from each blocked pod to the nearest pod it cannot reach. */
  const cuts = $derived.by(() => {
    const nearest = new Map<string, { a: Box; b: Box; distance: number }>();
    for (const { from, to } of apart) {
      const a = geometry.boxes.get(`pod ${from}`);
      const b = geometry.boxes.get(`pod ${to}`);
      if (!a || !b) continue;
      const distance = Math.hypot(a.x - b.x, a.y - b.y);
      if (distance < (nearest.get(from)?.distance ?? Number.POSITIVE_INFINITY)) nearest.set(from, { a, b, distance });
    }
    return [...nearest].map(([key, { a, b }]) => {
      const lower = a.y > b.y + sameRowTolerance ? a : b;
      const upper = lower === a ? b : a;
      const x1 = lower.x + lower.width / 2;
      const x2 = upper.x + upper.width / 2;
      const inSameRow = Math.abs(a.y - b.y) <= sameRowTolerance;
      const way = inSameRow
        ? ([
            [x1, lower.y],
            [x1, lower.y - isolationLinkRise],
            [x2, lower.y - isolationLinkRise],
            [x2, upper.y],
          ] as const)
        : routeUpward([x1, lower.y], [x2, upper.y + upper.height], obstaclesBetween(a, b));
      const x = a.x + a.width / 2;
      const y = inSameRow || lower === a ? a.y - crossGap : a.y + a.height + crossGap;
      return { key, d: trackPath(way, cornerRadius.isolation), cross: `M${x - 4} ${y - 4}l8 8m0-8l-8 8` };
    });
  });
</script>

<svg width={geometry.width} height={geometry.height} aria-hidden="true">
  {#each wires as wire (wire.key)}
    <path
      class={['wire', { down: wire.down, strong: wire.strong, cut: wire.cut, beat: traffic.beats.has(wire.key) }]}
      d={wire.d}
    />
    {#if wire.cut}<path class="cross" d="M-4 -4l8 8m0-8l-8 8" style:offset-path="path('{wire.d}')" />{/if}
    {#if !connection.past && !connection.readOnly}
      <!-- svelte-ignore a11y_click_events_have_key_events, a11y_no_static_element_interactions -->
      <!-- biome-ignore lint/a11y/noStaticElementInteractions: keyboard users have the same action in the inspector -->
      <path
        class="handle"
        d={wire.d}
        onpointerenter={loadTexts}
        onclick={() => faults.setWire(...wire.ends, !wire.cut)}
      >
        <title>
          {wire.cut ? 'Restore' : 'Cut'} the link between {wire.ends[0]} and {wire.ends[1]}. {texts?.describeLinkFaults(
            wire.ends.map((end) => processByName.get(end)?.role),
          )}
        </title>
      </path>
    {/if}
  {/each}
  {#each endpointLinks as link (link.key)}
    <path
      class={['thread', { unready: !link.ready, lit: focus?.has(link.pod), dim: focus && !focus.has(link.pod) }]}
      d={link.d}
    />
  {/each}
  {#each cuts as cut (cut.key)}
    <path class="apart" d={cut.d} />
    <path class="cross" d={cut.cross} />
  {/each}
</svg>
<Signals signals={traffic.signals} {way} />

<style>
  svg {
    position: absolute;
    inset: 0;
    z-index: 1;
    pointer-events: none;
    overflow: visible;
  }

  path {
    fill: none;
    stroke-linecap: round;
  }

  .wire {
    stroke: var(--line-field);
    stroke-width: 1;
  }

  .wire.strong {
    stroke: var(--ink-3);
    stroke-width: 1.5;
  }

  .wire.beat {
    stroke: var(--flag);
    stroke-width: 2;
  }

  .wire.down {
    stroke-dasharray: 2 5;
    opacity: 0.6;
  }

  .wire.cut {
    stroke: var(--failed);
    stroke-dasharray: 2 5;
  }

  .handle {
    stroke: transparent;
    stroke-width: 9;
    pointer-events: stroke;
    cursor: pointer;
  }

  .handle:hover {
    stroke: color-mix(in srgb, var(--failed) 30%, transparent);
  }

  .thread {
    stroke: var(--ready);
    stroke-width: 1.25;
    opacity: 0.5;
    transition: opacity 0.15s;
  }

  .thread.unready {
    stroke: var(--waiting);
    stroke-dasharray: 3 4;
  }

  .thread.lit {
    opacity: 1;
    stroke-width: 2;
  }

  .thread.dim {
    opacity: 0.14;
  }

  .apart,
  .cross {
    stroke: var(--failed);
    stroke-width: 1.5;
  }

  .apart {
    stroke-dasharray: 4 4;
    opacity: 0.7;
  }

  .cross {
    offset-distance: 50%;
    offset-rotate: 0deg;
    stroke-width: 2.5;
  }
</style>
