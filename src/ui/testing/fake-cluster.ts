// A fake cluster for component tests and development: two nodes, and processes, faults and a clock that only record
// their state. Never shipped.

import type { ProcessFaults } from '../../base/env/process-faults.ts';
import type { Gate, TraceRecord } from '../../base/env/trace.ts';
import { Conductor } from '../../base/trace/conductor.ts';
import { TraceLog } from '../../base/trace/log.ts';
import type { Cluster, ProcessStatus } from '../../cluster/cluster.ts';
import { type ClusterConfig, defaultClusterConfig, processes as processesOf } from '../../cluster/config/config.ts';
import { Partitions } from '../../cluster/partitions.ts';
import { type Any, FakeApiServer, type Writer } from './fake-api-server.ts';
import { rollOut } from './fake-rollout.ts';

export class FakeCluster implements Cluster {
  readonly config: ClusterConfig;
  readOnly = false;
  readonly trace = new TraceLog();
  readonly conductor = new Conductor();
  readonly #api = new FakeApiServer({
    onCommitted: (record) => void this.gate('kube-apiserver-1', record),
    onApplied: (resource, object) => {
      if (resource === 'deployments') void this.roll(object);
    },
  });
  readonly objects = this.#api.objects;
  readonly #release = new Map<number, () => void>();
  #span = 1;
  #leader = 'etcd-1';
  #term = 2;
  #rate = 1;
  #processes: ProcessStatus[];
  #held: readonly Gate[] = [];
  readonly #cuts = new Partitions([], () => {});
  readonly #faults = new Map<string, ProcessFaults>();
  readonly #onProcesses = new Set<(processes: readonly ProcessStatus[]) => void>();
  readonly #onClock = new Set<() => void>();
  readonly delay: number;

  constructor(delay = 350, config = defaultClusterConfig) {
    this.config = config;
    this.delay = delay;
    this.#processes = processesOf(this.config).map(({ name, role }) => ({
      name,
      role,
      state: 'running',
      ...(role === 'node' ? { runtime: name === 'node-1' ? 'linux' : 'hollow' } : {}),
      ...(name === 'node-2' ? { message: 'hollow: the node image is not there' } : {}),
    }));
    this.conductor.attach('all', {
      hold: (gates) => {
        this.#held = gates;
      },
      release: (id) => this.#release.get(id)?.(),
    });
    for (const name of ['default', 'kube-system', 'kube-public', 'kube-node-lease'])
      this.put('namespaces', { metadata: { name }, status: { phase: 'Active' } });
    for (const [i, name] of ['node-1', 'node-2'].entries())
      this.put('nodes', {
        metadata: { name, labels: { 'kubernetes.io/hostname': name } },
        spec: { podCIDR: `10.244.${i + 1}.0/24` },
        status: {
          capacity: { cpu: '1', memory: '256Mi', pods: '32' },
          allocatable: { cpu: '1', memory: '256Mi', pods: '32' },
          addresses: [{ type: 'InternalIP', address: `172.18.0.${i + 2}` }],
          conditions: [
            { type: 'Ready', status: 'True', reason: 'KubeletReady', message: 'kubelet is posting ready status' },
          ],
          nodeInfo: {
            kernelVersion: '6.12.9',
            osImage: 'Debian GNU/Linux 12',
            containerRuntimeVersion: 'crun://1.8',
            kubeletVersion: 'v1.36.0',
          },
        },
      });
    for (const name of ['kube-controller-manager', 'kube-scheduler'])
      this.put('leases', { metadata: { name, namespace: 'kube-system' }, spec: { holderIdentity: `${name}-1_abc` } });
    this.put('services', {
      metadata: { name: 'kubernetes', namespace: 'default' },
      spec: { clusterIP: '10.96.0.1', ports: [{ name: 'https', port: 443 }] },
    });
  }

  now = () => Date.now();
  behind = 0;
  slowdown = 1;
  storage: Cluster['storage'];
  takeOver: NonNullable<Cluster['takeOver']> = async () => {};
  clock: Cluster['clock'] = (() => {
    const self = this;
    return {
      now: () => Date.now(),
      get rate() {
        return self.#rate;
      },
      get paused() {
        return self.conductor.state.paused;
      },
      get behind() {
        return self.behind;
      },
      get slowdown() {
        return self.slowdown;
      },
      setRate: (rate) => {
        self.#rate = rate;
        for (const each of self.#onClock) each();
      },
      fastForward: () => new Promise((resolve) => setTimeout(resolve, 1200)),
      subscribe: (callback) => {
        self.#onClock.add(callback);
        return () => self.#onClock.delete(callback);
      },
    };
  })();

  faults: Cluster['faults'] = {
    router: {},
    setRouter: (router) => void Object.assign(this.faults, { router }),
    cuts: this.#cuts.cuts,
    troubles: this.#faults,
    setRequests: () => Promise.reject(new Error('a fake cluster has no request faults')),
    setTrouble: (name, faults) => void this.#faults.set(name, faults),
    kill: (name) => {
      this.#set(name, 'killed');
      if (name === this.#leader) {
        this.#leader = name === 'etcd-2' ? 'etcd-3' : 'etcd-2';
        this.#term++;
      }
    },
    start: (name) => this.#set(name, 'running'),
    cut: (a, b) => this.#cuts.set(a, b, true),
    heal: (a, b) => this.#cuts.set(a, b, false),
  };

  /** Sets the message of a process that keeps running. */
  report(name: string, message: string): void {
    this.#set(name, 'running', message);
  }

  fail(name: string, message: string): void {
    this.#set(name, 'failed', message);
  }

  #set(name: string, state: ProcessStatus['state'], message?: string): void {
    const change = message === undefined ? { state } : { state, message };
    this.#processes = this.#processes.map((process) => (process.name === name ? { ...process, ...change } : process));
    for (const callback of this.#onProcesses) callback(this.#processes);
  }

  processes = () => this.#processes;
  onProcesses = (callback: (processes: readonly ProcessStatus[]) => void) => {
    this.#onProcesses.add(callback);
    callback(this.#processes);
    return () => this.#onProcesses.delete(callback);
  };

  async inspect(name: string) {
    if (!name.startsWith('etcd')) return undefined;
    return {
      role: name === this.#leader ? 'leader' : 'follower',
      term: this.#term,
      leader: this.#leader,
      commitIndex: this.#api.revision,
      appliedIndex: this.#api.revision,
      revision: this.#api.revision,
    };
  }

  nodeShell = () => Promise.reject(new Error('hollow nodes have no shell'));
  stop = async () => {};
  destroy = async () => {};

  /** Records an event and, while paused, waits for its gate. */
  async gate(component: string, record: TraceRecord & { spanId?: string }): Promise<string> {
    const spanId = record.spanId ?? String(this.#span++).padStart(16, '0');
    const event = { ...record, component, time: Date.now(), traceId: '1'.repeat(32), spanId };
    if (this.#held.includes(record.gate)) {
      const id = this.#span++;
      await new Promise<void>((resolve) => {
        this.#release.set(id, resolve);
        this.conductor.arrived('all', id, event);
      });
    }
    this.trace.append([event]);
    return spanId;
  }

  /** Stores an object and notifies watchers. Returns it as stored. */
  put(resource: string, object: Any, by?: Writer): Any {
    return this.#api.put(resource, object, by);
  }

  remove(resource: string, namespace: string, name: string): boolean {
    return this.#api.remove(resource, namespace, name);
  }

  async fetch(path: string, init: RequestInit = {}): Promise<Response> {
    return this.#api.respond(path, init);
  }

  /** Creates and starts the pods of a stored Deployment. */
  roll(deployment: Any): Promise<void> {
    return rollOut(deployment, { put: this.put.bind(this), gate: this.gate.bind(this), delayMs: this.delay });
  }
}
