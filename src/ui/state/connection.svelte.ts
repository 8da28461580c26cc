// The cluster that the page shows, and the state of its processes, live or rewound.

import type { TraceEvent } from '../../base/trace/event.ts';
import { awaitsInit } from '../../cluster/availability.ts';
import type { Cluster, ProcessStatus } from '../../cluster/cluster.ts';
import { nodeOfProcess } from '../../cluster/config/config.ts';
import { dockerClusterOf } from '../../cluster/sandbox/kinds.ts';
import { currentSandbox } from '../../cluster/storage/index.ts';
import type { EtcdView } from './etcd-view.ts';

/** The cluster's state at a rewound time. */
export interface Past {
  /** Cluster milliseconds. */
  time: number;
  revision: number;
  processes: readonly ProcessStatus[];
  etcd: Readonly<Record<string, EtcdView>>;
  cutOff: ReadonlySet<string>;
  router?: Cluster['faults']['router'] | undefined;
  /** In a replay, the events that the caption describes. */
  frame?: readonly TraceEvent[] | undefined;
  /** Reads the cluster as it was. */
  fetch: Cluster['fetch'];
}

export const lacksLink = ({ dockerLink }: Cluster): boolean =>
  dockerLink !== undefined && dockerLink.state !== 'connected';

export class Connection {
  cluster = $state.raw<Cluster | undefined>();
  /** Why there is no cluster, when it could not be started. */
  failure = $state('');
  /** The cluster of `drydock up` is not connected, so its state is unknown. DockerLinkBanner says why. */
  isDetached = $state(dockerClusterOf(currentSandbox) !== undefined);
  /** Also true while detached. */
  readOnly = $state(this.isDetached);
  /** Whether the browser granted persistent storage; undefined if unknown. */
  persisted = $state<boolean | undefined>();
  /** The rewound state, or undefined when live. Fields named `...Now` are always live. */
  past = $state.raw<Past | undefined>();
  /** Set once all processes have finished their first start. */
  hasStarted = $state(false);
  processesNow = $state.raw<readonly ProcessStatus[]>([]);
  etcdNow = $state.raw<Readonly<Record<string, EtcdView>>>({});

  get processes(): readonly ProcessStatus[] {
    return this.past?.processes ?? this.processesNow;
  }

  get etcd(): Readonly<Record<string, EtcdView>> {
    return this.past?.etcd ?? this.etcdNow;
  }

  get awaitsInit(): boolean {
    return awaitsInit(this.processesNow);
  }

  /** With an external etcd, the cluster controls only its connections. */
  get usesExternalEtcd(): boolean {
    return this.cluster?.config.etcd !== undefined;
  }

  /** The member that reports being leader in the highest term. */
  get etcdLeader(): string | undefined {
    const leaders = Object.entries(this.etcd).filter(([, view]) => view.role === 'leader');
    const [newest] = leaders.sort(([, a], [, b]) => (b.term ?? 0) - (a.term ?? 0));
    return newest?.[0];
  }

  /** The node that runs a process as a static pod, in a kubeadm-style cluster. */
  nodeOf(process: string): string | undefined {
    return this.cluster && nodeOfProcess(this.cluster.config, process)?.name;
  }

  /** Reads from the API at the displayed time. */
  read(path: string, init?: RequestInit): Promise<Response> {
    if (!this.cluster) return Promise.reject(new Error('the cluster is still starting'));
    return this.past ? this.past.fetch(path, init) : this.cluster.fetch(path, init);
  }

  /** Restarts all failed processes. */
  startFailed(): void {
    for (const { name, state } of this.processesNow) if (state === 'failed') this.cluster?.faults.start(name);
  }

  /** Follows a cluster until the returned function is called. */
  follow(cluster: Cluster, onProcesses: () => void): () => void {
    this.cluster = cluster;
    this.failure = '';
    const readLink = () => {
      this.isDetached = lacksLink(cluster);
      this.readOnly = this.isDetached || Boolean(cluster.readOnly);
    };
    readLink();
    const stopLink = cluster.dockerLink?.subscribe(readLink);
    this.hasStarted = false;
    this.#setProcesses(cluster.processes());
    const stopProcesses = cluster.onProcesses((processes) => {
      this.#setProcesses(processes);
      onProcesses();
    });
    return () => {
      stopLink?.();
      stopProcesses();
      this.cluster = undefined;
    };
  }

  #setProcesses(processes: readonly ProcessStatus[]): void {
    this.processesNow = processes;
    this.hasStarted ||= processes.every(({ state }) => state !== 'starting');
  }
}
