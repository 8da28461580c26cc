// Connects the Docker cluster's sandbox to `drydock up` (the other end is src/bridge/up/endpoint.ts), and keeps its
// nodes as that command wants them.
//
// Invariant: it takes the nodes from another sandbox only when the user asks for that.

import { every, sleep } from '../../env/clock.ts';
import { realClock, ScaledClock } from '../../env/scaled-clock.ts';
import type { BridgeClient, DockerClusterLink } from '../cluster.ts';
import { shareableConfig, workerNodes } from '../config/config.ts';
import {
  type DockerClusterChannel,
  type DockerClusterInfo,
  dockerClusterConfig,
  tabFrozen,
} from '../config/docker-cluster.ts';
import type { LocalServer } from '../config/plan.ts';
import { configKey, storedConfig } from '../sandbox/stored-config.ts';
import { currentSandbox } from '../storage/sandboxes/list.ts';
import { readSetting, writeSetting } from '../storage/sandboxes/settings.ts';
import { BridgeRequests } from './bridge-requests.ts';
import { watchHeldWrites } from './held-writes.ts';
import { connectToServer, dockerClusterKey, serverAddress, unknownKey } from './local-server.ts';
import type { WorkerCluster } from './worker-cluster.ts';

/** Polls with HTTP, because browsers delay a WebSocket by seconds after failed attempts. */
const pollIntervalMs = 1000;
/** How often a node is restarted that failed, as when the engine is stopped. */
const retryIntervalMs = 5000;

/** The cluster that the local server runs. Undefined if the server is gone, or is not `drydock up`. */
export const fetchDockerCluster = (): Promise<DockerClusterInfo | undefined> =>
  fetch('./bridge/up', { cache: 'no-store' })
    .then((response) => (response.ok ? response.json() : undefined))
    .catch(() => undefined);

const addressFor = (cluster: string) => serverAddress(`/up/${cluster}/${currentSandbox.id}`);

export const connectToChannel = (cluster: string, channel: DockerClusterChannel, key: string): WebSocket =>
  connectToServer(key, `${addressFor(cluster)}/${channel}`);

export class DockerLink implements DockerClusterLink {
  state: DockerClusterLink['state'] = 'connecting';
  readonly #id: string;
  readonly #subscribers = new Set<() => void>();
  #requests: BridgeRequests | undefined;
  #wantsClaim = false;

  private constructor(id: string) {
    this.#id = id;
  }

  /** Stores the number of nodes that the server wants, so that the cluster starts with them. */
  static async open(id: string): Promise<DockerLink> {
    const info = await fetchDockerCluster();
    if (info?.id === id) storeNodes(info.nodes);
    return new DockerLink(id);
  }

  get visitors(): readonly BridgeClient[] {
    return this.#requests?.visitors ?? [];
  }

  subscribe(callback: () => void): () => void {
    this.#subscribers.add(callback);
    return () => this.#subscribers.delete(callback);
  }

  claim(): void {
    this.#wantsClaim = true;
    this.#setState('connecting');
  }

  /** How the nodes' processes connect. */
  localServer(): LocalServer | undefined {
    const key = dockerClusterKey.read();
    return key === null ? undefined : { url: addressFor(this.#id), key, cluster: this.#id };
  }

  /** Connects whenever the server allows it, until `signal` aborts. */
  serve(cluster: WorkerCluster, signal: AbortSignal): void {
    const clock = new ScaledClock();
    // Not on `clock`, which a hidden tab delays by up to a minute.
    const fetchApi = watchHeldWrites(cluster, realClock, () => this.#reportHeldWrite());
    const requests = new BridgeRequests({ fetch: fetchApi }, clock, cluster.plan.frontKey, () => this.#notify());
    this.#requests = requests;
    every(clock, retryIntervalMs, () => this.state === 'connected' && retryNodes(cluster));
    signal.addEventListener('abort', () => clock.close());
    const keepConnected = async () => {
      while (!signal.aborted) {
        await this.#connectOnce(cluster, requests, signal);
        // Not on `clock`, whose one timer is a chain of timeouts. A hidden tab runs such a chain only once a minute.
        await sleep(realClock, pollIntervalMs, signal).catch(() => {});
      }
    };
    void keepConnected();
  }

  /** Resolves when the connection has ended, or could not be made. */
  async #connectOnce(cluster: WorkerCluster, requests: BridgeRequests, signal: AbortSignal): Promise<void> {
    const info = await fetchDockerCluster();
    const key = dockerClusterKey.read();
    if (signal.aborted) return;
    if (!info) return this.#setState('stopped');
    if (info.id !== this.#id) return this.#setState('superseded');
    if (key === null) return this.#setState('unauthorized');
    const isElsewhere = info.sandbox !== undefined && info.sandbox !== currentSandbox.id;
    if (isElsewhere && !this.#wantsClaim) return this.#setState('elsewhere');

    const socket = connectToChannel(this.#id, this.#wantsClaim ? 'claim' : 'api', key);
    this.#wantsClaim = false;
    const connection = new AbortController();
    const whileConnected = { signal: connection.signal };
    signal.addEventListener('abort', () => socket.close(), whileConnected);
    // A frozen tab would leave kubectl waiting without a message.
    document.addEventListener('freeze', () => socket.close(tabFrozen), whileConnected);
    // The server's only text message accepts the key. Requests follow.
    socket.onmessage = () => {
      requests.serve(socket);
      resize(cluster, info.nodes);
      retryNodes(cluster);
      this.#setState('connected');
    };
    const { code } = await new Promise<CloseEvent>((resolve) => socket.addEventListener('close', resolve));
    connection.abort();
    requests.forgetVisitors();
    if (code === unknownKey && dockerClusterKey.read() === key) void dockerClusterKey.write(undefined);
    this.#setState('connecting');
  }

  #reportHeldWrite(): void {
    const key = dockerClusterKey.read();
    if (key !== null) connectToChannel(this.#id, 'held', key);
  }

  #setState(state: DockerClusterLink['state']): void {
    if (state === this.state) return;
    this.state = state;
    this.#notify();
  }

  #notify(): void {
    for (const subscriber of this.#subscribers) subscriber();
  }
}

/** A copy of the sandbox, or its file, starts with this configuration, and so with as many Linux nodes. */
function storeNodes(nodes: number): void {
  writeSetting(configKey, JSON.stringify(shareableConfig(dockerClusterConfig(nodes, storedConfig(readSetting)))));
}

/** The server deletes the Node objects of removed nodes. */
function resize(cluster: WorkerCluster, nodes: number): void {
  storeNodes(nodes);
  while (workerNodes(cluster.config).length > nodes) cluster.removeNode();
  for (const node of dockerClusterConfig(nodes).nodes.slice(cluster.config.nodes.length)) cluster.addNode(node);
}

function retryNodes(cluster: WorkerCluster): void {
  for (const { name } of workerNodes(cluster.config)) cluster.table.retry(name);
}
