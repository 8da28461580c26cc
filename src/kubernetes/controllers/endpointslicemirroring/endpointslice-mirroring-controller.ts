// Mirrors user-managed Endpoints into EndpointSlices, which proxies read. Upstream:
// pkg/controller/endpointslicemirroring.
// Invariants: it writes only slices it manages (label endpointslice.kubernetes.io/managed-by); it waits for its own
// writes to reach the cache.

import type { EndpointSlice, Endpoints } from '../../api/generated/types.ts';
import { semanticEqual } from '../../client/equality.ts';
import {
  type Draft,
  endpointSlices,
  endpoints as endpointsResource,
  keyOf,
  newControllerRef,
  type ReconcileContext,
  type ReconcileResult,
  referenceTo,
  services,
  WorkQueue,
} from '../../client/index.ts';
import { type AddressType, type PortGroup, portsText } from '../endpointslice/desired-endpoints.ts';
import { diffSlices } from '../endpointslice/slice-diff.ts';
import { managedByLabel, serviceNameLabel, trackSlices } from '../endpointslice/slice-tracker.ts';
import type { InitController } from '../shared/context.ts';
import { mirroredEndpoints, shouldMirror } from './mirrored-endpoints.ts';

const name = 'endpointslice-mirroring-controller';
const managedBy = 'endpointslicemirroring-controller.k8s.io';
const notCopied = [
  'kubectl.kubernetes.io/last-applied-configuration',
  'endpoints.kubernetes.io/last-change-trigger-time',
];
const maxEndpointsPerSlice = 1000;

export const initEndpointSliceMirroringController: InitController = (controllerContext) => {
  const { env, client, informers, config } = controllerContext;
  const queue = new WorkQueue({ clock: env.clock });
  const endpointsInformer = informers.of(endpointsResource);
  const serviceInformer = informers.of(services);
  const tracker = trackSlices(controllerContext, queue, managedBy);

  endpointsInformer.addHandler({ onAnyEvent: queue.addObject });
  serviceInformer.addHandler({
    onAdd: queue.addObject,
    onUpdate(old, service) {
      if ((old.spec?.selector === undefined) !== (service.spec?.selector === undefined)) queue.addObject(service);
    },
    onDelete: queue.addObject,
  });

  async function reconcile(key: string, context: ReconcileContext): Promise<ReconcileResult> {
    const endpoints = endpointsInformer.lister.getByKey(key);
    const existing = tracker.cached(key);
    if (!endpoints || !shouldMirror(endpoints, serviceInformer.lister.getByKey(key))) {
      for (const slice of existing) await tracker.remove(key, slice, context);
      return {};
    }
    tracker.requireFresh(key, existing);
    for (const type of ['IPv4', 'IPv6'] as const) {
      const slices = existing.filter(({ addressType }) => addressType === type);
      await mirror(endpoints, type, slices, mirroredEndpoints(endpoints, type), context);
    }
    return {};
  }

  async function mirror(
    endpoints: Endpoints,
    addressType: AddressType,
    slices: EndpointSlice[],
    wanted: Map<string, PortGroup>,
    context: ReconcileContext,
  ): Promise<void> {
    const key = keyOf(endpoints);
    const copied = metadataFor(endpoints);
    const byPorts = Map.groupBy(slices, (slice) => portsText(slice.ports ?? []));
    const surplus = [...byPorts].filter(([ports]) => !wanted.has(ports)).flatMap(([, group]) => group);
    const create: Draft<EndpointSlice>[] = [];
    const update: EndpointSlice[] = [];
    for (const [text, { ports, endpoints: members }] of wanted) {
      const current = byPorts.get(text) ?? [];
      const diff = diffSlices(current, members, maxEndpointsPerSlice);
      surplus.push(...diff.delete);
      for (const part of diff.create) {
        const owner = newControllerRef(endpoints, endpointsResource);
        const { name: service, namespace } = endpoints.metadata;
        const metadata = { generateName: `${service}-`, namespace, ...copied, ownerReferences: [owner] };
        create.push({ metadata, addressType, ports, endpoints: part });
      }
      const changes = new Map(diff.update.map((each) => [each.slice, each.endpoints]));
      for (const slice of current) {
        const { labels, annotations } = slice.metadata;
        const same = semanticEqual(labels, copied.labels) && semanticEqual(annotations ?? {}, copied.annotations);
        if (diff.delete.includes(slice) || (same && !changes.has(slice))) continue;
        const metadata = { ...slice.metadata, ...copied };
        update.push({ ...slice, metadata, endpoints: changes.get(slice) ?? slice.endpoints });
      }
    }
    if (create.length + update.length + surplus.length === 0) return;
    await context.plan({
      subject: referenceTo(endpoints),
      saw: { slices: slices.length },
      intent: { type: 'syncEndpointSlices', create: create.length, update: update.length, remove: surplus.length },
    });
    const { trace } = context;
    for (const slice of create) tracker.wrote(key, await client.create(endpointSlices, slice, { trace }));
    for (const slice of update) tracker.wrote(key, await client.update(endpointSlices, slice, { trace }));
    for (const slice of surplus) await tracker.remove(key, slice, context);
  }

  return controllerContext.controller(name, { queue, reconcile, workers: config.workers, maxRetries: 15 });
};

function metadataFor({ metadata }: Endpoints): { labels: Record<string, string>; annotations: Record<string, string> } {
  const annotations = { ...metadata.annotations };
  for (const annotation of notCopied) delete annotations[annotation];
  return {
    labels: { ...metadata.labels, [serviceNameLabel]: metadata.name, [managedByLabel]: managedBy },
    annotations,
  };
}
