// Topology hints name the zone or node whose traffic an endpoint should serve. kube-proxy uses them only if every
// endpoint has one. Upstream: k8s.io/endpointslice trafficdist and topologycache.
// Invariants: only ready endpoints get hints; the annotation overrides spec.trafficDistribution; hints do not depend on
// the order of the endpoints.

import type { Endpoint, Node, Service } from '../../api/generated/types.ts';
import { isReady } from '../../api/helpers/readiness.ts';
import { quantityMilliValue } from '../../api/quantity.ts';

/** Overload threshold: 20% above an endpoint's fair share of traffic. */
const overload = 1.2;

/** Whether the Service asks for topology aware routing. */
export function isTopologyAware({ metadata: { annotations = {} } }: Service): boolean {
  const mode =
    annotations['service.kubernetes.io/topology-aware-hints'] ?? annotations['service.kubernetes.io/topology-mode'];
  return mode === 'Auto' || mode === 'auto';
}

const ready = (endpoints: readonly Endpoint[]) => endpoints.filter(({ conditions }) => conditions?.ready);

/** Implements spec.trafficDistribution: hints each endpoint for its own zone and, with PreferSameNode, its node. */
export function hintByDistribution(endpoints: readonly Endpoint[], distribution: string): void {
  for (const endpoint of ready(endpoints)) {
    const { zone, nodeName } = endpoint;
    if (zone) endpoint.hints = { forZones: [{ name: zone }] };
    if (nodeName && distribution === 'PreferSameNode')
      endpoint.hints = { ...endpoint.hints, forNodes: [{ name: nodeName }] };
  }
}

/** The node fields that hints depend on. */
export function topologyOf(node: Node) {
  const { labels = {} } = node.metadata;
  const isWorker = !['control-plane', 'master'].some((role) => `node-role.kubernetes.io/${role}` in labels);
  return {
    zone: labels['topology.kubernetes.io/zone'],
    cpu: node.status?.allocatable?.['cpu'],
    /** Whether the node's CPU counts towards its zone's capacity. */
    counts: isReady(node) && isWorker,
  };
}

/** Allocates endpoints to zones in proportion to CPU, local ones first. Returns upstream's message on failure. */
export function hintByCapacity(all: readonly Endpoint[], nodes: readonly Node[]): string | undefined {
  const endpoints = ready(all).sort((a, b) => (`${a.addresses}` < `${b.addresses}` ? -1 : 1));
  const cpus = new Map<string, number>();
  for (const { zone, cpu = '0' } of nodes.map(topologyOf).filter(({ counts }) => counts)) {
    const milli = quantityMilliValue(cpu);
    if (!zone || milli === 0)
      return 'Insufficient Node information: allocatable CPU or zone not specified on one or more nodes';
    cpus.set(zone, (cpus.get(zone) ?? 0) + milli);
  }
  if (cpus.size < 2) return 'Nodes only ready in one zone';
  const sizes = `(${endpoints.length} endpoints, ${cpus.size} zones)`;
  if (endpoints.length < cpus.size) return `Insufficient number of endpoints ${sizes}`;
  const total = [...cpus.values()].reduce((sum, each) => sum + each);
  const zones = [...cpus].sort().map(([name, cpu]) => {
    const share = (endpoints.length * cpu) / total;
    return { name, share, slots: Math.ceil(share / overload) };
  });
  let spare = zones.reduce((left, { slots }) => left - slots, endpoints.length);
  if (spare < 0)
    return `Unable to allocate minimum required endpoints to each zone without exceeding overload threshold ${sizes}`;
  if (endpoints.some(({ zone }) => !zone)) return 'One or more endpoints do not have a zone specified';
  const deficit = ({ share, slots }: { share: number; slots: number }) => share - slots;
  for (; spare > 0; spare--) {
    const neediest = zones.reduce((a, b) => (deficit(b) > deficit(a) ? b : a));
    neediest.slots++;
  }

  // The first pass assigns endpoints to their own zones, and the second assigns the rest to any zone with free slots.
  for (const ownZoneOnly of [true, false])
    for (const endpoint of endpoints.filter(({ hints }) => !hints)) {
      const zone = zones.find(({ name, slots }) => slots > 0 && (!ownZoneOnly || name === endpoint.zone));
      if (!zone) continue;
      zone.slots--;
      endpoint.hints = { forZones: [{ name: zone.name }] };
    }
  return undefined;
}
