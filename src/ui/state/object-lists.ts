// The lists of API objects that the page watches.

import { awaitsInit } from '../../cluster/availability.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type {
  CoreV1Event,
  Deployment,
  EndpointSlice,
  Lease,
  Namespace,
  Node,
  Pod,
  ReplicaSet,
  Service,
} from '../../kubernetes/api/generated/types.ts';
import { type Connection, lacksLink } from './connection.svelte.ts';
import type { KubeObject } from './kube.ts';
import { LiveList } from './live-list.svelte.ts';
import { createSecondaryLists } from './secondary-lists.ts';

type ListReader = Pick<LiveList<KubeObject>, 'state' | 'all' | 'get' | 'now' | 'loaded' | 'subscribe'>;

const isRenewal = (before: KubeObject, after: KubeObject) =>
  (before as Lease).spec?.holderIdentity === (after as Lease).spec?.holderIdentity;

export class ObjectLists {
  readonly namespaces = new LiveList<Namespace>('/api/v1/namespaces', 'v1', 'Namespace');
  readonly nodes = new LiveList<Node>('/api/v1/nodes', 'v1', 'Node');
  readonly pods = new LiveList<Pod>('/api/v1/pods', 'v1', 'Pod');
  readonly services = new LiveList<Service>('/api/v1/services', 'v1', 'Service');
  readonly events = new LiveList<CoreV1Event>('/api/v1/events', 'v1', 'Event');
  readonly deployments = new LiveList<Deployment>('/apis/apps/v1/deployments', 'apps/v1', 'Deployment');
  readonly replicaSets = new LiveList<ReplicaSet>('/apis/apps/v1/replicasets', 'apps/v1', 'ReplicaSet');
  readonly leases = new LiveList<Lease>(
    '/apis/coordination.k8s.io/v1/namespaces/kube-system/leases',
    'coordination.k8s.io/v1',
    'Lease',
    isRenewal,
  );
  readonly endpointSlices = new LiveList<EndpointSlice>(
    '/apis/discovery.k8s.io/v1/endpointslices',
    'discovery.k8s.io/v1',
    'EndpointSlice',
  );
  /** Lists of further kinds, by kind. */
  readonly secondary = createSecondaryLists();
  readonly #connection: Connection;

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  /** All lists that the page follows. */
  get all() {
    return [
      this.namespaces,
      this.nodes,
      this.pods,
      this.services,
      this.events,
      this.deployments,
      this.replicaSets,
      this.leases,
      this.endpointSlices,
      ...Object.values(this.secondary),
    ];
  }

  /** The list that the page follows of a kind, if it does. */
  ofKind(kind: string): ListReader | undefined {
    const lists: Record<string, ListReader | undefined> = {
      Namespace: this.namespaces,
      Node: this.nodes,
      Pod: this.pods,
      Service: this.services,
      Event: this.events,
      Deployment: this.deployments,
      ReplicaSet: this.replicaSets,
      EndpointSlice: this.endpointSlices,
      ...this.secondary,
    };
    return lists[kind];
  }

  /** The process that holds a component's Lease ("kube-scheduler"), or undefined. */
  holderOf(component: string): string | undefined {
    const identity = this.leases.get('kube-system', component)?.spec?.holderIdentity;
    return identity ? identity.split('_')[0] : undefined;
  }

  /** Whether the wait for the API server is over: it has responded, there is none, or a static pod may need repair. */
  get serving(): boolean {
    if (this.nodes.state === 'live' || this.nodes.state === 'broken' || this.#connection.awaitsInit) return true;
    return this.#connection.processesNow.some(({ name, state }) => state === 'killed' && this.#connection.nodeOf(name));
  }

  /** Watches a cluster until the returned function is called. Without an API server to reach, the lists are empty. */
  follow(cluster: Cluster): () => void {
    let close: (() => void) | undefined;
    const update = () => {
      if (!awaitsInit(cluster.processes()) && !lacksLink(cluster)) close ??= this.#open(cluster);
      else if (close) {
        close();
        close = undefined;
        for (const list of this.all) list.clear();
      }
    };
    update();
    const stopProcesses = cluster.onProcesses(update);
    const stopLink = cluster.dockerLink?.subscribe(update);
    return () => {
      stopProcesses();
      stopLink?.();
      close?.();
    };
  }

  #open(cluster: Cluster): () => void {
    const fetch: Cluster['fetch'] = (path, init) => cluster.fetch(path, init);
    const secondary = Object.values(this.secondary);
    for (const list of this.all) if (!secondary.includes(list as LiveList<KubeObject>)) list.open(fetch);
    const unsubscribe = this.pods.subscribe(() => {
      unsubscribe();
      for (const list of secondary) list.open(fetch);
    });
    return () => {
      unsubscribe();
      for (const list of this.all) list.close();
    };
  }
}
