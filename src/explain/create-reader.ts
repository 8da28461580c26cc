// Creates a ClusterReader on an API server. It reads each input at most once, so that a diagnosis is consistent.

import { loadModule } from '../base/env/load-module.ts';
import type { Instant } from '../base/lib/async/date-steps.ts';
import { attempt } from '../base/lib/errors.ts';
import { splitKind } from '../base/lib/qualified-kind.ts';
import { addonStateKey, addonStatePath } from '../kubernetes/api/addon-state.ts';
import { isDockerNode } from '../kubernetes/api/docker-nodes.ts';
import type { ConfigMap, Node, Pod } from '../kubernetes/api/generated/types.ts';
import { isEmulatedNode } from '../kubernetes/api/helpers/emulated-node.ts';
import { isReady } from '../kubernetes/api/helpers/readiness.ts';
import { collectionPath } from '../kubernetes/api/paths.ts';
import { resources } from '../kubernetes/api/resources.ts';
import { customKindPath } from '../kubernetes/client/discovery/custom-kinds.ts';
import { type ClusterReader, find, type KubeObject, keyOf, type Process } from './cluster-reader.ts';
import type { ObjectKey } from './explanation.ts';
import { apiOutageOf } from './faults/outages.ts';
import { type FaultState, isUnreachable, noFaults } from './faults/state.ts';
import { rules } from './rules/registry.ts';

type Fetch = (path: string, init?: RequestInit) => Promise<Response>;

export interface ClusterReaderOptions {
  /** Takes paths: fetch('/api/v1/pods'). */
  fetch: Fetch;
  /** Cluster milliseconds. */
  now: number;
  steps?: Instant['steps'];
  slowedAt?: number | undefined;
  processes?: readonly Process[];
  /** With it, no request is sent that the faults would only leave to time out. */
  faults?: FaultState | undefined;
  hostOf?: ClusterReader['hostOf'];
  servicesOf?: ClusterReader['servicesOf'];
  underlay?: ClusterReader['underlay'];
  /** Reads a path that a kubelet serves about a pod, for hosts that add a timeout or a cache. */
  readNode?: (path: string, pod: Pod) => Promise<string | undefined>;
  /** All objects of a kind, if the host already watches them. */
  known?: (kind: string) => readonly KubeObject[] | undefined;
}

function builtInPath(kind: string, namespace: string | undefined): string | undefined {
  const resource = resources.find((each) => each.kind === kind && each.verbs.includes('list'));
  return resource && collectionPath(resource, namespace);
}

/** The text at a path that `readNode` gets, which may be behind a forwarded port. */
export async function readNodePath(fetch: Fetch, path: string, signal?: AbortSignal): Promise<string | undefined> {
  // pod-port.ts defines the form of such a path.
  const isPortForward = path.includes('#');
  const forwarder = isPortForward ? await loadModule(() => import('./pod-port.ts')) : undefined;
  const response = await (forwarder ? forwarder.fetchForwarded(fetch, path, signal) : fetch(path, { signal }));
  return response.ok ? response.text() : undefined;
}

export function createClusterReader({
  fetch,
  now,
  steps,
  slowedAt,
  processes = [],
  faults,
  hostOf,
  servicesOf,
  underlay,
  known,
  readNode = (path) => readNodePath(fetch, path),
}: ClusterReaderOptions): ClusterReader {
  const lists = new Map<string, Promise<readonly KubeObject[]>>();
  const unread = new Set<string>();
  const silentNodes = new Set<string>();
  const uninspectedNodes = new Set<string>();
  const responses = new Map<string, Promise<unknown>>();
  const isApiDown = faults && apiOutageOf({ processes, faults });
  const get = async (path: string): Promise<unknown> => {
    if (isApiDown) throw new Error('the API server is unavailable');
    const response = await fetch(path);
    if (response.status === 404) return undefined;
    if (!response.ok) throw new Error(`${path}: ${response.status}`);
    return response.json();
  };
  const getOnce = async (path: string) => {
    if (!responses.has(path)) responses.set(path, get(path));
    return responses.get(path);
  };
  const pathOf = async (kind: string, namespace: string | undefined) =>
    builtInPath(kind, namespace) ?? (await customKindPath(getOnce, kind, namespace));
  const read = async (kind: string, namespace: string | undefined): Promise<readonly KubeObject[]> => {
    const watched = known?.(kind);
    if (watched) return namespace ? watched.filter(({ metadata }) => metadata.namespace === namespace) : watched;
    const path = await pathOf(kind, namespace);
    const list = path === undefined ? undefined : ((await getOnce(path)) as { items?: KubeObject[] } | undefined);
    return (list?.items ?? []).map((item) => ({ ...item, kind: splitKind(kind).kind }));
  };
  const texts = new Map<string, Promise<string | undefined>>();
  const readOnce = (path: string, pod: Pod) => {
    if (isApiDown || (faults && isUnreachable({ processes, faults }, pod.spec.nodeName))) return undefined;
    if (!texts.has(path)) {
      texts.set(
        path,
        readNode(path, pod).catch((error) => {
          if (error?.name === 'TimeoutError' && pod.spec.nodeName) silentNodes.add(pod.spec.nodeName);
          return undefined;
        }),
      );
    }
    return texts.get(path);
  };
  const inspect = async <T>(pod: Pod, path: string, { onDockerNodes = false } = {}): Promise<T | undefined> => {
    const node = await find<Node>(reader, { kind: 'Node', name: pod.spec.nodeName ?? '' });
    if (!node) return undefined;
    const isSupported = isEmulatedNode(node) || (onDockerNodes && isDockerNode(node));
    if (!isSupported && isDockerNode(node) && pod.status?.phase === 'Running') uninspectedNodes.add(node.metadata.name);
    if (!isSupported || !isReady(node)) return undefined;
    const text = await readOnce(`/api/v1/nodes/${node.metadata.name}/proxy/inspect/${path}`, pod);
    return text ? attempt(() => JSON.parse(text) as T) : undefined;
  };
  /** A list of at most one object; undefined if etcd has compacted the revision. */
  const versionAt = async <T>({ kind, namespace, name }: ObjectKey, revision: number): Promise<T[] | undefined> => {
    const path = await pathOf(kind, namespace).catch(() => undefined);
    if (!path || !revision) return undefined;
    const query = new URLSearchParams({
      fieldSelector: `metadata.name=${name}`,
      resourceVersion: String(revision),
      resourceVersionMatch: 'Exact',
    });
    return (await reader.get<{ items?: T[] }>(`${path}?${query}`))?.items;
  };
  const reader: ClusterReader = {
    rules,
    now,
    instant: { date: now, steps },
    slowedAt,
    processes,
    faults: faults ?? noFaults,
    hostOf,
    servicesOf,
    underlay,
    unread,
    silentNodes,
    uninspectedNodes,
    async addonState() {
      if (known?.('ConfigMap')) return find<ConfigMap>(reader, { kind: 'ConfigMap', ...addonStateKey });
      return (await getOnce(addonStatePath).catch(() => undefined)) as ConfigMap | undefined;
    },
    list<T extends KubeObject>(kind: string, namespace?: string) {
      const key = `${kind} ${namespace ?? ''}`;
      let list = lists.get(key);
      if (!list) {
        list = read(kind, namespace).catch(() => {
          unread.add(kind);
          return [];
        });
        lists.set(key, list);
      }
      return list as Promise<readonly T[]>;
    },
    async previousVersion<T extends KubeObject>(object: T) {
      const { uid, resourceVersion } = object.metadata;
      const [previous] = (await versionAt<T>(keyOf(object), Number(resourceVersion) - 1)) ?? [];
      return previous && previous.metadata.uid === uid
        ? { ...previous, apiVersion: object.apiVersion, kind: object.kind }
        : undefined;
    },
    async lastVersion<T extends KubeObject>(key: ObjectKey, from: number, to: number) {
      let last: T | undefined;
      let [low, high] = [from, to];
      // A binary search, in which a compacted revision counts as too early.
      while (low <= high) {
        const middle = Math.floor((low + high) / 2);
        const items = await versionAt<T>(key, middle);
        const live = items?.find(({ metadata }) => !metadata.deletionTimestamp);
        last = live ?? last;
        if (live || !items) low = middle + 1;
        else high = middle - 1;
      }
      return last && { ...last, kind: splitKind(key.kind).kind };
    },
    readProxied: async (path, pod) => readOnce(path, pod),
    get: <T>(path: string) => getOnce(path).catch(() => undefined) as Promise<T | undefined>,
    async head(path, accept) {
      const response = await fetch(path, { method: 'HEAD', headers: { accept } }).catch(() => undefined);
      return response?.ok ? response.headers : undefined;
    },
    inspect: (pod) => inspect(pod, `${pod.metadata.namespace}/${pod.metadata.name}`, { onDockerNodes: true }),
    storage: (pod) => inspect(pod, `${pod.metadata.namespace}/${pod.metadata.name}/storage`),
    files: (pod) => inspect(pod, `${pod.metadata.namespace}/${pod.metadata.name}/files`),
    access: (pod, container, path) =>
      inspect(pod, `${pod.metadata.namespace}/${pod.metadata.name}/access/${container}${path}`),
    connections: (pod) => inspect(pod, `${pod.metadata.namespace}/${pod.metadata.name}/connections`),
    nodeConnections: (pod) => inspect(pod, 'connections'),
    localImages: (pod) => inspect(pod, 'images'),
  };
  return reader;
}
