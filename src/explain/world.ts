// What explanations may look at: the cluster's objects through its API, the last words of a container, and which processes run. Everything is read at most once
// per World, so that one answer speaks of one moment.

import type { CoreV1Event, ObjectMeta } from '../api/generated/types.ts';
import { resources } from '../api/resources.ts';
import type { ObjectKey } from './explanation.ts';

export interface KubeObject {
  apiVersion?: string;
  kind?: string;
  metadata: ObjectMeta;
}

export interface Process {
  name: string;
  role: string;
  state: string;
}

export interface World {
  /** Cluster milliseconds. */
  readonly now: number;
  /** The processes of the cluster, where they are known. */
  readonly processes: readonly Process[];
  /** All objects of a built-in kind, in a namespace if given. Empty if they cannot be read. */
  list<T extends KubeObject>(kind: string, namespace?: string): Promise<readonly T[]>;
  /** The kinds that were asked for and could not be read: of these, nothing is known to be missing. */
  readonly unread?: ReadonlySet<string>;
  /** The last line that a container said, of its running or (`previous`) its last ended process. */
  lastLine(namespace: string, pod: string, container: string, previous: boolean): Promise<string | undefined>;
}

type Fetch = (path: string, init?: RequestInit) => Promise<Response>;

export interface WorldParts {
  /** Takes paths: fetch('/api/v1/pods'). */
  fetch: Fetch;
  /** Cluster milliseconds. */
  now: number;
  processes?: readonly Process[];
  /** All objects of a kind, where somebody follows them anyway. */
  known?: (kind: string) => readonly KubeObject[] | undefined;
}

export function createWorld({ fetch, now, processes = [], known }: WorldParts): World {
  const lists = new Map<string, Promise<readonly KubeObject[]>>();
  const unread = new Set<string>();
  const read = async (kind: string, namespace: string | undefined): Promise<readonly KubeObject[]> => {
    const followed = known?.(kind);
    if (followed) return namespace ? followed.filter(({ metadata }) => metadata.namespace === namespace) : followed;
    const resource = resources.find((each) => each.kind === kind && each.verbs.includes('list'));
    if (!resource) return [];
    const { group, version, plural, namespaced } = resource;
    const base = group === '' ? `/api/${version}` : `/apis/${group}/${version}`;
    const scope = namespaced && namespace ? `/namespaces/${encodeURIComponent(namespace)}` : '';
    const response = await fetch(`${base}${scope}/${plural}`);
    if (response.status === 404) return [];
    if (!response.ok) throw new Error(`${plural}: ${response.status}`);
    const { items } = (await response.json()) as { items?: KubeObject[] };
    return (items ?? []).map((item) => ({ ...item, kind }));
  };
  return {
    now,
    processes,
    unread,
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
    async lastLine(namespace, pod, container, previous) {
      const query = `container=${encodeURIComponent(container)}&tailLines=5${previous ? '&previous=true' : ''}`;
      const path = `/api/v1/namespaces/${encodeURIComponent(namespace)}/pods/${encodeURIComponent(pod)}/log?${query}`;
      const response = await fetch(path).catch(() => undefined);
      if (!response?.ok) return undefined;
      const lines = (await response.text()).split('\n').map((line) => line.trim());
      return lines.filter(Boolean).at(-1)?.slice(0, 200);
    },
  };
}

/** One object, if it is there. */
export async function find<T extends KubeObject>(
  world: World,
  { kind, namespace, name }: ObjectKey,
): Promise<T | undefined> {
  return (await world.list<T>(kind, namespace)).find((each) => each.metadata.name === name);
}

/** When an Event was last seen, in cluster ms. */
export const timeOfEvent = ({ series, lastTimestamp, eventTime, metadata }: CoreV1Event): number =>
  Date.parse(series?.lastObservedTime ?? lastTimestamp ?? eventTime ?? metadata.creationTimestamp ?? '') || 0;

/** Events about an object, newest first. */
export async function eventsAbout(world: World, object: KubeObject): Promise<readonly CoreV1Event[]> {
  const events = await world.list<CoreV1Event>('Event', object.metadata.namespace ?? 'default');
  return events
    .filter(({ involvedObject: about }) =>
      about.uid ? about.uid === object.metadata.uid : about.name === object.metadata.name && about.kind === object.kind,
    )
    .sort((a, b) => timeOfEvent(b) - timeOfEvent(a));
}

export const keyOf = (object: KubeObject): ObjectKey => ({
  kind: object.kind ?? '',
  namespace: object.metadata.namespace,
  name: object.metadata.name,
});

/** Objects whose controller is `owner`. */
export const ownedBy = <T extends KubeObject>(objects: readonly T[], owner: KubeObject): T[] =>
  objects.filter((each) =>
    each.metadata.ownerReferences?.some(({ uid, controller }) => controller && uid === owner.metadata.uid),
  );
