// The page's end of the kubectl bridge (the other end is src/cli/bridge/site/).
//
// Invariants: it connects only with a key (local-server.ts); a rejected key is deleted; the API server authenticates
// every incoming request; it takes the kubectl context from another sandbox only when the user asks for that.

import { type Clock, every, sleep } from '../../base/env/clock.ts';
import { apiPath } from '../../kubernetes/api/paths.ts';
import type { BridgeClient, Cluster, ClusterBridge } from '../cluster.ts';
import { type BridgeWelcome, type ContextClaim, contextMoved, revoked } from '../config/bridge-protocol.ts';
import { type NodeConfig, type WorkerNode, workerNodes } from '../config/config.ts';
import type { LocalServer } from '../config/plan.ts';
import { currentSandbox } from '../storage/sandboxes/list.ts';
import { takesFreeContext } from '../storage/sandboxes/trust.ts';
import { Visitors } from '../visitors.ts';
import { BridgeRequests } from './bridge-requests.ts';
import { connectToServer, unknownKey } from './local-server.ts';
import { localServer, ownKey } from './server-access.ts';

/** A standard WebSocket close code. */
const normalClosure = 1000;
const minBackoffMs = 1000;
const maxBackoffMs = 30_000;
/** Interval between retries of unreachable hosts, in ms. */
const retryInterval = 30_000;

/** Cluster operations that the bridge needs besides API requests. */
interface BridgedCluster {
  /** The key with which the API server accepts a forwarded client certificate. */
  frontKey: string | undefined;
  /** Called when external clients become active or idle. */
  used(inUse: boolean): void;
  /** Retries a failed process. */
  retry(process: string): void;
  addNode(node: NodeConfig): void;
  removeNode(): void;
}

export class PageBridge implements ClusterBridge {
  open = false;
  context: BridgeWelcome['context'];
  #engines: readonly string[] = [];
  readonly #cluster: Cluster;
  readonly #clock: Clock;
  readonly #subscribers = new Set<() => void>();
  readonly #visitors: Visitors;
  readonly #requests: BridgeRequests;
  readonly #change: BridgedCluster;
  readonly #ending = new AbortController();
  #socket: WebSocket | undefined;
  #backoff = 0;
  #wantsContext = false;
  /** Only the last node can be removed, so none may be added meanwhile. */
  #removing = false;

  /** `clock`: the wall clock. */
  constructor(cluster: Cluster, clock: Clock, change: BridgedCluster) {
    this.#cluster = cluster;
    this.#clock = clock;
    this.#change = change;
    this.#visitors = new Visitors(clock);
    this.#requests = new BridgeRequests(cluster, change.frontKey, this.#visitors);
    this.#visitors.subscribe(() => {
      change.used(this.visitors.length > 0);
      this.#notify();
    });
    const { signal } = this.#ending;
    const newKey = () => {
      this.#backoff = 0;
      this.#connect();
    };
    signal.addEventListener('abort', ownKey.watch(newKey));
    signal.addEventListener(
      'abort',
      every(clock, retryInterval, () => this.open && this.#retryExternal()),
    );
    this.#connect();
  }

  get visitors(): readonly BridgeClient[] {
    return this.#visitors.all;
  }

  subscribe(callback: () => void): () => void {
    this.#subscribers.add(callback);
    return () => this.#subscribers.delete(callback);
  }

  takeContext(): void {
    this.#wantsContext = true;
    this.#socket?.close(contextMoved);
  }

  cut(): void {
    void ownKey.write(undefined);
    this.#socket?.close(revoked);
  }

  get engines(): readonly string[] {
    if (this.#removing) return [];
    const taken = this.#cluster.config.nodes.map(({ engine }) => engine);
    return this.#engines.filter((engine) => !taken.includes(engine));
  }

  addEngine(engine: string): void {
    if (this.#cluster.config.racks) throw new Error('a Docker host cannot join a cluster with racks');
    this.#change.addNode({ role: 'worker', runtime: 'docker', engine });
    this.#notify();
  }

  get removable(): string | undefined {
    if (this.#removing) return undefined;
    const last = workerNodes(this.#cluster.config).at(-1);
    return last?.runtime === 'docker' && this.#cluster.config.nodes.at(-1)?.engine ? last.name : undefined;
  }

  async removeEngine(force = false): Promise<void> {
    const server = localServer();
    if (!server || this.removable === undefined) return;
    this.#removing = true;
    this.#notify();
    try {
      const node = workerNodes(this.#cluster.config).at(-1) as WorkerNode;
      this.#cluster.faults.kill(node.name);
      await clearHost(node, server).catch((error) => {
        if (force) return;
        // It stays a node and is retried as before.
        this.#cluster.faults.start(node.name);
        throw error;
      });
      this.#change.removeNode();
      await this.#cluster.fetch(apiPath`/api/v1/nodes/${node.name}`, { method: 'DELETE' });
    } finally {
      this.#removing = false;
      this.#notify();
    }
  }

  /** Retries unreachable Docker hosts and the external etcd. */
  #retryExternal(): void {
    const { config } = this.#cluster;
    const hosts = workerNodes(config).filter(({ runtime }) => runtime === 'docker');
    for (const { name, role, state } of this.#cluster.processes()) {
      const isExternalEtcd = config.etcd && role === 'etcd';
      const isDockerHost = hosts.some((host) => host.name === name);
      if (state === 'failed' && (isExternalEtcd || isDockerHost)) this.#change.retry(name);
    }
  }

  end(): void {
    this.#ending.abort();
    this.#visitors.close();
    this.#socket?.close(normalClosure);
  }

  #claim(): ContextClaim {
    if (this.#wantsContext) return 'now';
    return takesFreeContext(currentSandbox) ? 'if-free' : 'never';
  }

  #connect(): void {
    const server = localServer();
    if (this.#socket || !server || this.#ending.signal.aborted) return;
    const query = new URLSearchParams({ title: currentSandbox.title, claim: this.#claim() });
    this.#wantsContext = false;
    const socket = connectToServer(server.key, `${server.url}?${query}`);
    this.#socket = socket;
    const onClose = ({ code }: { code: number }) => this.#closed(code);
    socket.onclose = onClose;
    socket.onmessage = ({ data }) => {
      this.#requests.serve(socket);
      socket.addEventListener('close', onClose);
      this.#backoff = 0;
      this.open = true;
      const { docker, context }: BridgeWelcome = JSON.parse(data);
      this.#engines = docker;
      this.context = context;
      this.#notify();
      this.#retryExternal();
    };
  }

  #closed(code: number): void {
    this.#socket = undefined;
    this.open = false;
    this.#visitors.forget();
    this.#notify();
    if (code === unknownKey) void ownKey.write(undefined);
    if (this.#ending.signal.aborted) return;
    if (code === contextMoved) return void this.#connect();
    // The server may be restarting, or gone permanently.
    this.#backoff = Math.min(maxBackoffMs, this.#backoff * 2 + minBackoffMs);
    sleep(this.#clock, this.#backoff, this.#ending.signal).then(
      () => this.#connect(),
      () => {},
    );
  }

  #notify(): void {
    for (const subscriber of this.#subscribers) subscriber();
  }
}

async function clearHost({ engine, name }: WorkerNode, server: LocalServer): Promise<void> {
  const { connectDockerHost } = await import('../processes/docker/connection.ts');
  const { link } = await connectDockerHost(server, { engine, nodeName: name });
  const response = await link.fetch('http://docker/clear', { method: 'POST' });
  const body = await response.text();
  link.close();
  if (!response.ok) throw new Error(body);
}
