// The endpoint of `drydock up` for pages (the other end is src/cluster/browser/docker-link.ts).
//
// Invariant: only one sandbox gets the nodes and kubectl's requests: the first to connect, or a later one that claims
// them. The kubelets of any other would remove the pods that they do not know.

import type { WebSocket } from 'ws';
import { type DockerClusterChannel, type DockerClusterInfo, tabFrozen } from '../../cluster/config/docker-cluster.ts';
import { dockerSlotOf } from '../../cluster/sandbox/kinds.ts';
import { type Clock, sleep } from '../../env/clock.ts';
import type { Handler } from '../../env/network.ts';
import { since } from '../../lib/async/date-steps.ts';
import { messageOf } from '../../lib/errors.ts';
import { type DockerHostsOptions, serveDockerHost } from '../docker/docker-hosts.ts';
import { BrowserAuth } from '../site/browser-auth.ts';
import type { Keys } from '../site/keys.ts';
import type { PageEndpoint } from '../site/kubectl-bridge.ts';
import { TabProxy } from '../site/tab-proxy.ts';
import { labelPrefix } from './state.ts';

export interface UpEndpointOptions {
  cluster: DockerClusterInfo;
  keys: Keys;
  /** The page's URL. */
  site: string;
  clock: Clock;
  docker: Pick<DockerHostsOptions, 'sockets' | 'settings' | 'log'>;
  /** Resolves when the kubelets may use the engine. */
  nodesPrepared: Promise<void>;
  /** Stores the ID of the cluster's sandbox. If it throws, the sandbox is refused. */
  onSandbox(sandbox: string): void;
  /** Called when the invitation has been used, and so has changed. */
  onInvitation(): void;
  /** Called once per pause, if a client's write waits for its end. */
  onHeldWrite(): void;
}

const socketPath = /^\/bridge\/up\/(?<cluster>\w+)\/(?<sandbox>[\w-]{1,64})\/(?<channel>api|claim|docker|other|held)$/;
/** A standard WebSocket close code. */
const policyViolation = 1008;
/** How long after the start, or after the tab has gone, a request waits for the page to load. */
const pageLoadMs = 8000;
const pollMs = 50;
/** A close reason is limited to 123 bytes, and a character has up to three. */
const maxCloseReasonLength = 41;

export class UpEndpoint implements PageEndpoint {
  readonly proxy: TabProxy;
  /** Opens the cluster's sandbox in an authorized browser. */
  readonly url: string;
  readonly #options: UpEndpointOptions;
  readonly #auth: BrowserAuth;
  /** The connections of the cluster's sandbox. */
  readonly #connections = new Set<WebSocket>();
  #sandbox: string | undefined;
  /** The number of tabs that show another sandbox. */
  #otherTabs = 0;
  #absence: { reason: 'starting' | 'closed' | 'frozen'; from: number };

  constructor(options: UpEndpointOptions) {
    const { cluster, keys, site, clock } = options;
    this.#options = options;
    this.#sandbox = cluster.sandbox;
    this.#absence = { reason: 'starting', from: clock.now() };
    this.url = `${site}?cluster=${dockerSlotOf(cluster.id)}`;
    this.proxy = new TabProxy(keys, () => this.#whyUnavailable());
    this.#auth = new BrowserAuth({
      clock,
      browsers: keys.browsers,
      remember(browsers) {
        keys.browsers = browsers;
        options.onInvitation();
      },
    });
  }

  invitation(): string {
    return `${this.url}#bridge=${this.#auth.invitation}`;
  }

  /** What has happened to the tab and how to continue, for when there is none. */
  #whyUnavailable(): string {
    const { reason } = this.#absence;
    if (reason === 'frozen') return 'the browser has frozen the tab that runs this cluster. To continue, show that tab';
    if (reason === 'starting')
      return 'this cluster runs in a browser tab, which has not connected yet. Open the link that drydock up printed';
    if (this.#otherTabs > 0)
      return `the browser shows another sandbox, so this cluster is stopped. To return to it, open ${this.url}`;
    return `the browser tab that runs this cluster is closed. To continue, open ${this.url}`;
  }

  /** Serves kubectl. A request waits for a page that may be loading or reloading. */
  readonly forClients: Handler = async (request) => {
    const { clock } = this.#options;
    const mayBeLoading = () => this.#absence.reason !== 'frozen' && since(clock, this.#absence.from) < pageLoadMs;
    while (!this.proxy.isAttached && mayBeLoading()) await sleep(clock, pollMs, request.signal);
    return this.proxy.forClients(request);
  };

  readonly route: PageEndpoint['route'] = async (request) => {
    if (new URL(request.url).pathname !== '/bridge/up') return this.#auth.route(request);
    return Response.json({ ...this.#options.cluster, sandbox: this.#sandbox } satisfies DockerClusterInfo);
  };

  readonly upgrade: PageEndpoint['upgrade'] = (message, socket, head) => {
    const { cluster, sandbox = '', channel } = socketPath.exec(message.url ?? '')?.groups ?? {};
    // Refused before its key is read: a page deletes a rejected key, and this one may be for a plain `drydock`.
    if (cluster !== this.#options.cluster.id) return void socket.destroy();
    this.#auth.upgrade(message, socket, head, (webSocket) => {
      try {
        this.#accept(webSocket, sandbox, channel as DockerClusterChannel);
      } catch (error) {
        webSocket.close(policyViolation, messageOf(error).slice(0, maxCloseReasonLength));
      }
    });
  };

  #accept(socket: WebSocket, sandbox: string, channel: DockerClusterChannel): void {
    if (channel === 'other') {
      this.#otherTabs++;
      socket.on('close', () => this.#otherTabs--);
      socket.send('welcome');
      return;
    }
    if (sandbox !== this.#sandbox) {
      if (this.#sandbox !== undefined && channel !== 'claim') throw new Error('another sandbox has these nodes');
      this.#options.onSandbox(sandbox);
      this.#sandbox = sandbox;
      for (const connection of this.#connections) connection.close(policyViolation, 'another sandbox took the nodes');
    }
    if (channel === 'held') {
      this.#options.onHeldWrite();
      socket.close();
      return;
    }
    this.#connections.add(socket);
    socket.on('close', () => this.#connections.delete(socket));
    if (channel === 'docker') void this.#serveNode(socket);
    else this.#serveApi(socket);
  }

  #serveApi(socket: WebSocket): void {
    socket.send('welcome');
    socket.on('close', (code) => {
      this.#absence = { reason: code === tabFrozen ? 'frozen' : 'closed', from: this.#options.clock.now() };
    });
    this.proxy.attach(socket);
  }

  async #serveNode(socket: WebSocket): Promise<void> {
    const { docker, clock, nodesPrepared } = this.#options;
    await nodesPrepared;
    if (socket.readyState !== socket.OPEN) return;
    socket.send('welcome');
    serveDockerHost(socket, { ...docker, cluster: labelPrefix, clock, apiServer: this.proxy.forPods });
  }

  async close(): Promise<void> {
    this.#auth.close();
  }
}
