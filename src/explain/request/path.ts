// The objects and containers that a request passed, and what each container logged meanwhile.

import type { Pod } from '../../kubernetes/api/generated/types.ts';
import { type ClusterReader, find, keyOf } from '../cluster-reader.ts';
import type { ContainerView } from '../diagnose/containers/view.ts';
import { peersOf } from '../diagnose/network/dial.ts';
import { containersOf } from '../diagnose/pods/container-list.ts';
import { podContainer } from '../diagnose/pods/pod-container.ts';
import type { ObjectKey } from '../explanation.ts';
import type { LogLine, LogObservation } from '../observation.ts';
import { backendOf, type Context, serversOf } from './backend.ts';
import type { Exchange } from './model.ts';
import { linesDuring, logDuring } from './request-log.ts';

export interface PathContainer {
  view: ContainerView;
  /**
   * 'sidecar': another container of a server's pod. 'dependency': one of a pod that a server connects to.
   * 'upstream': a dependency to which the request itself was forwarded.
   */
  role: 'server' | 'sidecar' | 'dependency' | 'upstream' | 'proxy';
  /** All that it logged during the request. `log` has the part that is shown. */
  lines: readonly LogLine[];
  log: LogObservation;
}

const maxReplicas = 8;
const maxShownReplicas = 3;
const maxDependencies = 8;
/** Reaches the database behind the API behind a frontend. */
const maxDependencyDepth = 2;

export const idOf = ({ key, spec }: ContainerView) => `${key.namespace}/${key.name}/${spec.name}`;

async function read(views: readonly ContainerView[], role: PathContainer['role'], exchange: Exchange) {
  const containers = await Promise.all(
    views.map(async (view): Promise<PathContainer[]> => {
      const all = await view.log();
      if (!all) return [];
      const log = logDuring(view.key, view.spec.name, all, exchange);
      return [{ view, role, lines: linesDuring(all, exchange), log }];
    }),
  );
  return containers.flat();
}

/** Of the replicas of a container, those that logged, or else the first. */
function withoutSilentReplicas(containers: readonly PathContainer[]): PathContainer[] {
  const replicas = Map.groupBy(containers, ({ view: { key, spec } }) => `${key.namespace} ${spec.name} ${spec.image}`);
  return [...replicas.values()].flatMap((group) => {
    const logging = group.filter(({ lines }) => lines.length > 0);
    return logging.length > 0 ? logging.slice(0, maxShownReplicas) : group.slice(0, 1);
  });
}

/** A pod's started containers. If some declare a port, the others are taken for sidecars. */
function viewsOf(reader: ClusterReader, pod: Pod) {
  const started = containersOf(pod).filter(({ spec, status }) =>
    pod.spec.containers.includes(spec) ? !status.state?.waiting : status.state?.running,
  );
  const withPorts = pod.spec.containers.filter(({ ports }) => ports?.length);
  const serving = withPorts.length > 0 ? withPorts : pod.spec.containers.slice(0, 1);
  return started.map(({ spec }) => ({ view: podContainer(reader, pod, spec), isServer: serving.includes(spec) }));
}

async function proxiesOf({ reader, proxied }: Context): Promise<ContainerView[]> {
  const views: ContainerView[] = [];
  for (const { proxy } of proxied) {
    const pod = await find<Pod>(reader, { kind: 'Pod', namespace: proxy.namespace, name: proxy.pod });
    const spec = pod && containersOf(pod).find((each) => each.spec.name === proxy.container)?.spec;
    if (spec) views.push(podContainer(reader, pod, spec));
  }
  return views;
}

/** All started containers of the pods that the callers' pods connect to. */
async function dependenciesOf(reader: ClusterReader, callers: readonly PathContainer[]): Promise<ContainerView[]> {
  const pods = await Promise.all(callers.map(({ view }) => find<Pod>(reader, view.key)));
  const peers = await Promise.all([...new Set(pods)].map((pod) => (pod ? peersOf(reader, pod) : [])));
  const distinct = [...new Set(peers.flat())].slice(0, maxDependencies);
  return distinct.flatMap((pod) => viewsOf(reader, pod)).map(({ view }) => view);
}

/** The containers on a request's path whose logs can be read: servers first, proxies last. */
export async function containersOnPath(context: Context): Promise<PathContainer[]> {
  const { reader, exchange } = context;
  const seen = new Set<string>();
  const unseen = (views: readonly ContainerView[]) =>
    views.filter((each) => !seen.has(idOf(each)) && seen.add(idOf(each)));
  const readNew = async (views: readonly ContainerView[], role: PathContainer['role']) =>
    withoutSilentReplicas(await read(unseen(views), role, exchange));

  const proxies = await readNew(await proxiesOf(context), 'proxy');
  const inPods = (await serversOf(context)).slice(0, maxReplicas).flatMap((pod) => viewsOf(reader, pod));
  const viewsWhere = (isServer: boolean) => inPods.filter((each) => each.isServer === isServer).map(({ view }) => view);
  const found = [...(await readNew(viewsWhere(true), 'server')), ...(await readNew(viewsWhere(false), 'sidecar'))];

  const hasReachedServer = exchange.response || exchange.failure?.layer === 'response';
  let callers = hasReachedServer ? [...found] : [];
  for (let depth = 0; depth < maxDependencyDepth; depth++) {
    const dependencies = await readNew(await dependenciesOf(reader, callers), 'dependency');
    found.push(...dependencies);
    callers = dependencies.filter(({ lines }) => lines.length > 0);
  }
  return [...found, ...proxies];
}

/** In the order in which the request passed them. */
export async function objectsOnPath(context: Context, containers: readonly PathContainer[]): Promise<ObjectKey[]> {
  const { caller, exchange, proxied } = context;
  const hops = proxied.flatMap(({ proxy, route, service }) => [
    { kind: 'Pod', namespace: proxy.namespace, name: proxy.pod },
    route,
    service,
  ]);
  const backend = await backendOf(context);
  const servers = (await serversOf(context)).slice(0, 1).map(keyOf);
  const hasServer = containers.some(({ role }) => role === 'server');
  const pods = [...(hasServer ? [] : servers), ...containers.map(({ view }) => view.key)];
  const keys = [caller && keyOf(caller), ...hops, backend, exchange.peer, ...pods].filter((key) => key !== undefined);
  const distinct = new Map<string, ObjectKey>();
  for (const { kind, namespace, name } of keys) distinct.set(`${kind} ${namespace} ${name}`, { kind, namespace, name });
  return [...distinct.values()];
}
