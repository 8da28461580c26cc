// Maintains each Service's legacy Endpoints, for clients that predate EndpointSlices. Upstream:
// pkg/controller/endpoint.
// Invariants: at most 1000 addresses, with the over-capacity annotation if truncated; subsets are in canonical order,
// so equal sets of pods produce equal objects.

import { getOrInsert } from '../../../base/lib/maps.ts';
import type {
  CoreV1EndpointPort,
  EndpointAddress,
  EndpointSubset,
  Endpoints,
  Pod,
  Service,
} from '../../api/generated/types.ts';
import { semanticEqual } from '../../client/equality.ts';
import {
  endpoints as endpointsResource,
  ignoreNotFound,
  pods,
  type ReconcileContext,
  type ReconcileResult,
  referenceTo,
  services,
  splitKey,
  WorkQueue,
} from '../../client/index.ts';
import type { InitController } from '../shared/context.ts';
import { isPodReady } from '../shared/pods.ts';
import {
  belongsInEndpoints,
  findPort,
  hasSelector,
  hostnameUnder,
  podMembershipHandler,
  selectsPod,
} from '../shared/service-members.ts';
import { TriggerTimes, withTriggerTime } from '../shared/trigger-times.ts';

const managedByLabel = 'endpoints.kubernetes.io/managed-by';
const headlessLabel = 'service.kubernetes.io/headless';
const overCapacity = 'endpoints.kubernetes.io/over-capacity';
const maxAddresses = 1000;

export const initEndpointsController: InitController = (controllerContext) => {
  const { env, client, informers, config } = controllerContext;
  const queue = new WorkQueue({ clock: env.clock });
  const serviceInformer = informers.of(services);
  const podInformer = informers.of(pods);
  const endpointsInformer = informers.of(endpointsResource);
  const triggerTimes = new TriggerTimes();
  serviceInformer.addHandler({ onAnyEvent: queue.addObject });
  podInformer.addHandler(podMembershipHandler(serviceInformer.lister, queue));
  endpointsInformer.addHandler({ onDelete: queue.addObject });

  async function reconcile(key: string, context: ReconcileContext): Promise<ReconcileResult> {
    const { trace } = context;
    const service = serviceInformer.lister.getByKey(key);
    const current = endpointsInformer.lister.getByKey(key);
    if (!service) {
      triggerTimes.forget(key);
      if (!current || current.metadata.labels?.[managedByLabel] === undefined) return {};
      await context.plan({ subject: referenceTo(current), intent: { type: 'delete', kind: 'Endpoints', name: key } });
      await client.delete(endpointsResource, splitKey(key), {}, { trace }).catch(ignoreNotFound);
      return {};
    }
    if (!hasSelector(service)) return {};
    const members = podInformer.lister.list(service.metadata.namespace).filter((pod) => selectsPod(service, pod));
    const { subsets, truncated } = desiredSubsets(service, members);
    const wanted = desiredObject(service, current, subsets, truncated);
    wanted.metadata.annotations = withTriggerTime(wanted.metadata.annotations, triggerTimes.next(service, members));
    if (
      current &&
      semanticEqual(current.subsets ?? [], subsets) &&
      semanticEqual(current.metadata.labels ?? {}, wanted.metadata.labels) &&
      current.metadata.annotations?.[overCapacity] === wanted.metadata.annotations?.[overCapacity]
    ) {
      return { lookedAt: members.length };
    }
    const ready = subsets.reduce((sum, subset) => sum + (subset.addresses?.length ?? 0), 0);
    await context.plan({
      subject: referenceTo(service),
      saw: { pods: members.length, ready },
      intent: { type: current ? 'update' : 'create', kind: 'Endpoints', name: key },
    });
    if (current) await client.update(endpointsResource, wanted, { trace });
    else await client.create(endpointsResource, wanted, { trace });
    return { lookedAt: members.length };
  }

  return controllerContext.controller('endpoints-controller', {
    queue,
    reconcile,
    workers: config.workers,
    maxRetries: 15,
  });
};

function desiredObject(
  service: Service,
  current: Endpoints | undefined,
  subsets: EndpointSubset[],
  truncated: boolean,
): Endpoints {
  const { [headlessLabel]: _, ...labels } = service.metadata.labels ?? {};
  const { [overCapacity]: __, ...annotations } = current?.metadata.annotations ?? {};
  const { name, namespace } = service.metadata;
  return {
    apiVersion: 'v1',
    kind: 'Endpoints',
    metadata: {
      ...(current?.metadata ?? { name, namespace }),
      labels: {
        ...labels,
        [managedByLabel]: 'endpoint-controller',
        ...(service.spec?.clusterIP === 'None' ? { [headlessLabel]: '' } : {}),
      },
      annotations: { ...annotations, ...(truncated ? { [overCapacity]: 'truncated' } : {}) },
    },
    subsets,
  };
}

/** Pods with the same ports share a subset. */
function desiredSubsets(service: Service, pods: readonly Pod[]): { subsets: EndpointSubset[]; truncated: boolean } {
  const publishNotReady = service.spec?.publishNotReadyAddresses === true;
  const groups = new Map<
    string,
    { ports: CoreV1EndpointPort[]; ready: EndpointAddress[]; notReady: EndpointAddress[] }
  >();
  let left = maxAddresses;
  let truncated = false;
  const readyFirst = [...pods].sort((a, b) => Number(isPodReady(b)) - Number(isPodReady(a)));
  for (const pod of readyFirst) {
    if (!belongsInEndpoints(pod, publishNotReady)) continue;
    const ports = portsOf(service, pod);
    if (ports.length === 0 && (service.spec?.ports?.length ?? 0) > 0) continue;
    if (left <= 0) {
      truncated = true;
      break;
    }
    left--;
    const key = JSON.stringify(ports);
    const group = getOrInsert(groups, key, () => ({ ports, ready: [], notReady: [] }));
    const address = addressOf(service, pod);
    if (publishNotReady || isPodReady(pod)) group.ready.push(address);
    else group.notReady.push(address);
  }
  const byIp = (a: EndpointAddress, b: EndpointAddress) => (a.ip < b.ip ? -1 : 1);
  const subsets = [...groups]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, { ports, ready, notReady }]) => ({
      ...(ready.length > 0 ? { addresses: ready.sort(byIp) } : {}),
      ...(notReady.length > 0 ? { notReadyAddresses: notReady.sort(byIp) } : {}),
      ...(ports.length > 0 ? { ports } : {}),
    }));
  return { subsets, truncated };
}

function portsOf(service: Service, pod: Pod): CoreV1EndpointPort[] {
  const ports: CoreV1EndpointPort[] = [];
  for (const { name, protocol = 'TCP', port, targetPort, appProtocol } of service.spec?.ports ?? []) {
    const number = findPort(pod, targetPort, port, protocol);
    if (number === undefined) continue;
    ports.push({ ...(name ? { name } : {}), port: number, protocol, ...(appProtocol ? { appProtocol } : {}) });
  }
  return ports.sort((a, b) => ((a.name ?? '') < (b.name ?? '') ? -1 : 1));
}

function addressOf(service: Service, pod: Pod): EndpointAddress {
  const { namespace, name, uid } = pod.metadata;
  const hostname = hostnameUnder(pod, service);
  return {
    ip: pod.status?.podIP ?? pod.status?.podIPs?.[0]?.ip ?? '',
    ...(hostname ? { hostname } : {}),
    ...(pod.spec.nodeName ? { nodeName: pod.spec.nodeName } : {}),
    targetRef: { kind: 'Pod', namespace, name, uid },
  };
}
