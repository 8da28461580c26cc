// Keeps EndpointSlices in sync with the pods that Services select. Upstream: pkg/controller/endpointslice.
// Invariants: it writes only slices it manages (label endpointslice.kubernetes.io/managed-by); a Service without
// endpoints keeps an empty placeholder slice, so that clients can distinguish "none" from "not synced yet"; it waits
// for its own writes to reach the cache, so a stale cache causes no duplicates.

import type { PlannedWrite } from '../../../base/env/trace-payloads/access.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { EndpointSlice, Node, Pod, Service } from '../../api/generated/types.ts';
import { semanticEqual } from '../../client/equality.ts';
import {
  causeOf,
  type Draft,
  endpointSlices,
  keyOf,
  newControllerRef,
  nodes,
  pods,
  type ReconcileContext,
  type ReconcileResult,
  referenceTo,
  services,
  WorkQueue,
} from '../../client/index.ts';
import type { InitController } from '../shared/context.ts';
import { hasSelector, podMembershipHandler, selectsPod } from '../shared/service-members.ts';
import { TriggerTimes, withTriggerTime } from '../shared/trigger-times.ts';
import { addressTypesOf, desiredEndpoints, type PortGroup, portsText } from './desired-endpoints.ts';
import { hintByCapacity, hintByDistribution, isTopologyAware, topologyOf } from './hints.ts';
import { diffSlices } from './slice-diff.ts';
import { managedByLabel, serviceNameLabel, trackSlices } from './slice-tracker.ts';

const managedBy = 'endpointslice-controller.k8s.io';
const headlessLabel = 'service.kubernetes.io/headless';
const maxEndpointsPerSlice = 100;

export const initEndpointSliceController: InitController = (controllerContext) => {
  const { env, client, informers, config } = controllerContext;
  const queue = new WorkQueue({ clock: env.clock });
  const recorder = controllerContext.recorder('endpoint-slice-controller');
  const triggerTimes = new TriggerTimes();
  const serviceInformer = informers.of(services);
  const podInformer = informers.of(pods);
  const tracker = trackSlices(controllerContext, queue, managedBy);
  const nodeInformer = informers.of(nodes);

  serviceInformer.addHandler({ onAnyEvent: queue.addObject });
  podInformer.addHandler(podMembershipHandler(serviceInformer.lister, queue));
  const topologyChanged = (node: Node) => {
    for (const service of serviceInformer.lister.list())
      if (service.spec?.trafficDistribution || isTopologyAware(service)) queue.add(keyOf(service), causeOf(node));
  };
  nodeInformer.addHandler({
    onAdd: topologyChanged,
    onUpdate(before, node) {
      if (!semanticEqual(topologyOf(before), topologyOf(node))) topologyChanged(node);
    },
    onDelete: topologyChanged,
  });

  async function reconcile(key: string, context: ReconcileContext): Promise<ReconcileResult> {
    const service = serviceInformer.lister.getByKey(key);
    if (!service) {
      // The Service owns its slices, so the garbage collector deletes them.
      tracker.forget(key);
      triggerTimes.forget(key);
      return {};
    }
    if (!hasSelector(service) || service.metadata.deletionTimestamp) return {};
    const existing = tracker.cached(key);
    tracker.requireFresh(key, existing);
    const members = podInformer.lister.list(service.metadata.namespace).filter((pod) => selectsPod(service, pod));
    try {
      await reconcileService(service, members, existing, context);
    } catch (error) {
      const message = `Error updating Endpoint Slices for Service ${key}: ${messageOf(error)}`;
      recorder.event(service, 'Warning', 'FailedToUpdateEndpointSlices', message, { trace: context.trace });
      throw error;
    }
    return { lookedAt: members.length };
  }

  async function reconcileService(
    service: Service,
    members: Pod[],
    existing: EndpointSlice[],
    context: ReconcileContext,
  ): Promise<void> {
    const types = addressTypesOf(service);
    const triggerTime = triggerTimes.next(service, members);
    for (const type of types) {
      const slices = existing.filter((slice) => slice.addressType === type);
      const desired = desiredEndpoints(service, members, (name) => nodeInformer.lister.getByKey(name), type);
      addHints(service, type, slices, desired, context);
      // A Service without endpoints gets an empty placeholder slice, which has no ports.
      if (desired.size === 0) desired.set('', { ports: [], endpoints: [] });
      await reconcileType(service, type, slices, desired, triggerTime, context);
    }
    const surplus = existing.filter((slice) => !types.some((type) => type === slice.addressType));
    for (const slice of surplus) await tracker.remove(keyOf(service), slice, context);
  }

  function addHints(
    service: Service,
    type: string,
    slices: EndpointSlice[],
    desired: Map<string, PortGroup>,
    { trace }: ReconcileContext,
  ): void {
    const endpoints = [...desired.values()].flatMap((group) => group.endpoints);
    if (!isTopologyAware(service)) {
      if (service.spec?.trafficDistribution) hintByDistribution(endpoints, service.spec.trafficDistribution);
      return;
    }
    const whyNot = hintByCapacity(endpoints, nodeInformer.lister.list());
    const message = `${whyNot ?? 'Topology Aware Hints has been enabled'}, addressType: ${type}`;
    if (whyNot) recorder.event(service, 'Warning', 'TopologyAwareHintsDisabled', message, { trace });
    else if (!slices.some((slice) => slice.endpoints?.some(({ hints }) => hints)))
      recorder.event(service, 'Normal', 'TopologyAwareHintsEnabled', message, { trace });
  }

  async function reconcileType(
    service: Service,
    addressType: string,
    slices: EndpointSlice[],
    desired: Map<string, PortGroup>,
    triggerTime: string | undefined,
    context: ReconcileContext,
  ): Promise<void> {
    const labels = labelsFor(service);
    const byPorts = Map.groupBy(slices, (slice) => portsText(slice.ports ?? []));
    const surplus = [...byPorts].filter(([ports]) => !desired.has(ports)).flatMap(([, group]) => group);
    const create: Draft<EndpointSlice>[] = [];
    const update: EndpointSlice[] = [];
    for (const [ports, group] of desired) {
      const current = byPorts.get(ports) ?? [];
      const diff = diffSlices(current, group.endpoints, maxEndpointsPerSlice);
      if (group.endpoints.length === 0) {
        // Any existing slice can serve as the empty placeholder.
        const [spare, ...others] = current;
        surplus.push(...others);
        if (!spare) create.push(draft(service, addressType, group, []));
        else if (diff.update.length > 0 || (spare.endpoints?.length ?? 0) > 0) update.push({ ...spare, endpoints: [] });
      } else {
        surplus.push(...diff.delete);
        create.push(...diff.create.map((endpoints) => draft(service, addressType, group, endpoints)));
        update.push(...diff.update.map(({ slice, endpoints }) => ({ ...slice, endpoints })));
      }
      for (const slice of current) {
        const isAlreadyPlanned = [...update, ...surplus].some((each) => each.metadata.name === slice.metadata.name);
        if (!isAlreadyPlanned && !semanticEqual(slice.metadata.labels, labels)) update.push(slice);
      }
    }
    // An old slice can be reused for new ports instead of deleting one and making another.
    while (create.length > 0 && surplus.length > 0) {
      const { ports, endpoints } = create.shift()!;
      update.push({ ...surplus.shift()!, ports, endpoints });
    }
    if (create.length + update.length + surplus.length === 0) return;
    const endpoints = [...desired.values()].flatMap((group) => group.endpoints);
    const ready = endpoints.filter(({ conditions }) => conditions?.ready).length;
    const kind = 'EndpointSlice';
    await context.plan({
      subject: referenceTo(service),
      saw: { slices: slices.length, endpoints: endpoints.length, ready },
      intent: { type: 'syncEndpointSlices', create: create.length, update: update.length, remove: surplus.length },
      reads: ['Pod', kind],
      writes: [
        ...create.map((): PlannedWrite => ({ verb: 'create', kind })),
        ...update.map(
          (slice): PlannedWrite => ({
            verb: 'update',
            kind,
            name: slice.metadata.name,
            field: changedField(slice, slices),
          }),
        ),
        ...surplus.map(({ metadata }): PlannedWrite => ({ verb: 'delete', kind, name: metadata.name })),
      ],
    });
    const { trace } = context;
    const key = keyOf(service);
    const metadataOf = <T extends Draft<EndpointSlice>['metadata']>(metadata: T): T => ({
      ...metadata,
      labels,
      annotations: withTriggerTime(metadata.annotations, triggerTime),
    });
    for (const slice of create) {
      const metadata = metadataOf(slice.metadata);
      tracker.wrote(key, await client.create(endpointSlices, { ...slice, metadata }, { trace }));
    }
    for (const slice of update) {
      const metadata = metadataOf(slice.metadata);
      tracker.wrote(key, await client.update(endpointSlices, { ...slice, metadata }, { trace }));
    }
    for (const slice of surplus) await tracker.remove(key, slice, context);
  }

  return controllerContext.controller('endpointslice-controller', {
    queue,
    reconcile,
    workers: config.workers,
    maxRetries: 15,
  });
};

function labelsFor(service: Service): Record<string, string> {
  const labels = { ...service.metadata.labels };
  for (const own of [managedByLabel, serviceNameLabel, headlessLabel]) delete labels[own];
  return {
    ...labels,
    [serviceNameLabel]: service.metadata.name,
    [managedByLabel]: managedBy,
    ...(service.spec?.clusterIP === 'None' ? { [headlessLabel]: '' } : {}),
  };
}

function draft(
  service: Service,
  addressType: string,
  { ports }: PortGroup,
  endpoints: EndpointSlice['endpoints'],
): Draft<EndpointSlice> {
  return {
    metadata: {
      generateName: `${service.metadata.name}-`,
      namespace: service.metadata.namespace,
      ownerReferences: [newControllerRef(service, services)],
    },
    addressType,
    ports,
    endpoints,
  };
}

/** The main field in which an updated slice differs from its cached version. */
function changedField(slice: EndpointSlice, cached: readonly EndpointSlice[]): string {
  const before = cached.find(({ metadata }) => metadata.name === slice.metadata.name);
  if (before === slice) return 'metadata.labels';
  return before?.ports !== slice.ports && semanticEqual(before?.endpoints, slice.endpoints) ? 'ports' : 'endpoints';
}
