// Read-only cluster queries shared by the checks of several lessons.

import { isCutOff } from '../../src/cluster/cuts.ts';
import type { CoreV1Event, EndpointSlice, ObjectMeta, Pod, Service } from '../../src/kubernetes/api/generated/types.ts';
import { type Check, hasOnlyHollowNodes, isKill, type Look, labelled } from '../../src/lessons/check.ts';

/** Whether the object has the condition with status "True". */
export const has = (
  object: { status?: { conditions?: { type: string; status: string }[] } } | undefined,
  condition: string,
): boolean => object?.status?.conditions?.some(({ type, status }) => type === condition && status === 'True') ?? false;

/** The pods with this `app` label, except terminating ones. */
export const podsOf = (look: Look, app: string, namespace = 'default'): Promise<Pod[]> =>
  labelled<Pod>(look, `/api/v1/namespaces/${namespace}/pods`, { app });

/** A pod, unless it is terminating. */
export async function podNamed(look: Look, name: string, namespace = 'default'): Promise<Pod | undefined> {
  const pod = await look.get<Pod>(`/api/v1/namespaces/${namespace}/pods/${name}`);
  return pod?.metadata.deletionTimestamp ? undefined : pod;
}

/** An object's Events. Matching by UID excludes an earlier object of the same name. */
export async function eventsOf(look: Look, object: { metadata: ObjectMeta } | undefined): Promise<CoreV1Event[]> {
  const { uid, namespace } = object?.metadata ?? {};
  if (uid === undefined) return [];
  const all = await look.list<CoreV1Event>(`/api/v1/namespaces/${namespace}/events`);
  return all.filter(({ involvedObject }) => involvedObject.uid === uid);
}

/** A container's log, or '' if it is unavailable. */
export async function logOf(look: Look, pod: string, container?: string, namespace = 'default'): Promise<string> {
  const query = container ? `?container=${container}` : '';
  const response = await look.fetch(`/api/v1/namespaces/${namespace}/pods/${pod}/log${query}`);
  const text = await response.text();
  return response.ok ? text : '';
}

/** The number of ready endpoints of a Service in the default namespace. */
export async function readyEndpoints(look: Look, name: string): Promise<number> {
  const slices = await labelled<EndpointSlice>(look, '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices', {
    'kubernetes.io/service-name': name,
  });
  const endpoints = slices.flatMap((slice) => slice.endpoints ?? []);
  return endpoints.filter(({ conditions }) => conditions?.ready !== false).length;
}

/** "1 pod", "3 pods". */
export const count = (number: number, noun: string): string => `${number} ${noun}${number === 1 ? '' : 's'}`;

/** The names of the running processes with this role. */
export const running = (look: Look, role: string): string[] =>
  look.cluster
    .processes()
    .filter((each) => each.role === role && each.state === 'running')
    .map(({ name }) => name);

/** No majority of the etcd members is running and connected. */
export const lostQuorum: Check = async (look) => {
  const members = look.cluster.processes().filter(({ role }) => role === 'etcd');
  const connected = running(look, 'etcd').filter((name) => !isCutOff(look.cluster.faults.cuts, name));
  if (connected.length <= members.length / 2) return true;
  return `${connected.length} etcd members are running and connected, which is still a quorum.`;
};

/** Whether a process with this name prefix has been killed since the lesson started. */
export const wasKilled = (look: Look, prefix: string): boolean =>
  look.trace
    .events({ gates: ['process'], afterSeq: look.began })
    .some((event) => event.component.startsWith(prefix) && isKill(event));

/** The learner's writes to pods in the default namespace since the lesson started, oldest first. */
export function ownPodWrites(look: Look) {
  const events = look.trace.events({
    gates: ['committed'],
    subject: { kind: 'Pod', namespace: 'default' },
    afterSeq: look.began,
  });
  const writes = [];
  for (const { subject, detail } of events) {
    const { user, verb } = detail;
    if (user === 'kubernetes-admin') writes.push({ name: subject?.name, verb });
  }
  return writes;
}

/** Stops at the first check that fails. */
export const all =
  (...parts: Check[]): Check =>
  async (look) => {
    for (const part of parts) {
      const verdict = await part(look);
      if (verdict !== true) return verdict;
    }
    return true;
  };

/** Whether the cluster has hollow nodes. Unlike `hasOnlyHollowNodes`, this is also true while a node is off. */
export const isHollow = (look: Look) => look.cluster.processes().some(({ runtime }) => runtime === 'hollow');

/** Wraps a check that needs Linux nodes. If all nodes are hollow, it passes without running. */
export const onLinux =
  (check: Check): Check =>
  async (look) =>
    hasOnlyHollowNodes(look.cluster) || check(look);

/** A Service forwards a port to the ready pods of the Deployment with the same name. */
export const forwards =
  (name: string, port: number, targetPort: number): Check =>
  async (look) => {
    const service = await look.get<Service>(`/api/v1/namespaces/default/services/${name}`);
    const exposed = service?.spec?.ports?.find((each) => each.port === port);
    if (!exposed) return `The Service ${name} has no port ${port}.`;
    const slices = await labelled<EndpointSlice>(look, '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices', {
      'kubernetes.io/service-name': name,
    });
    const slice = slices.find(({ endpoints }) =>
      endpoints?.some(({ conditions, targetRef }) => conditions?.ready && targetRef?.name?.startsWith(`${name}-`)),
    );
    if (!slice) return `The Service ${name} selects no ready pod of the Deployment ${name}.`;
    return (
      slice.ports?.some((each) => (each.name ?? '') === (exposed.name ?? '') && each.port === targetPort) ||
      `The Service ${name} forwards to port ${exposed.targetPort}. Set its targetPort to ${targetPort}.`
    );
  };

/** Sends a GET request to port 80 of a Service, through the API server's proxy. */
export async function requestService(
  look: Look,
  { namespace = 'default', name }: Service['metadata'],
  path: string,
  headers: Record<string, string>,
): Promise<{ status: number; text: string }> {
  const response = await look.fetch(`/api/v1/namespaces/${namespace}/services/${name}:80/proxy${path}`, { headers });
  return { status: response.status, text: (await response.text()).trim() };
}
