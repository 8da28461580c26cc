// The endpoint of `drydock up` for pages, which attach to its cluster as viewers (the other end is
// src/cluster/browser/docker-link.ts).

import type { WebSocket } from 'ws';
import { type Clock, every } from '../../../base/env/clock.ts';
import type { Handler } from '../../../base/env/network.ts';
import { HttpServerLink, textResponse } from '../../../base/lib/http/http-link.ts';
import { type Socket, SocketLink } from '../../../base/lib/http/socket-link.ts';
import type { DockerClusterInfo } from '../../../cluster/config/docker-cluster.ts';
import { ClusterControl } from '../../../cluster/link/cluster-control.ts';
import { serveCluster } from '../../../cluster/link/serve-cluster.ts';
import { dockerSlotOf } from '../../../cluster/sandbox/kinds.ts';
import type { WorkerPrograms } from '../../../cluster/user-code/user-programs.ts';
import { Visitors } from '../../../cluster/visitors.ts';
import { BrowserAuth } from '../site/browser-auth.ts';
import type { Keys } from '../site/keys.ts';
import type { PageEndpoint } from '../site/kubectl-bridge.ts';
import { ownUserAgent } from './running-api.ts';
import { type ProgramsCluster, threadPrograms } from './thread-programs.ts';

export interface UpEndpointOptions {
  /** The cluster's ID. */
  id: string;
  keys: Keys;
  /** The page's URL. */
  site: string;
  clock: Clock;
  /** The module of the `drydock` command, in which the threads of users' programs start. */
  entry: URL;
  /** Called when the invitation has been used, and so has changed. */
  onInvitation(): void;
  /** Resolves when its API server runs. It must record a trace. */
  cluster: Promise<ProgramsCluster>;
  /** Set while the objects are still in the sandbox with this ID, where release 0.7 stored them. */
  migration?: { sandbox: string; receive(request: Request): Promise<Response> };
}

/** A connection that leaves a ping unanswered until the next one is dead. Browsers answer even for a busy page. */
export const pingIntervalMs = 15_000;
/** The ms for which trace events are collected, because each update wakes the page. */
const traceBatchMs = 30;

export class UpEndpoint implements PageEndpoint {
  /** Opens the cluster's sandbox in an authorized browser. */
  readonly url: string;
  readonly #options: UpEndpointOptions;
  readonly #auth: BrowserAuth;
  readonly #visitors: Visitors;
  readonly #createHandler: Promise<() => Handler>;
  #served: { control: ClusterControl; programs: WorkerPrograms } | undefined;

  constructor(options: UpEndpointOptions) {
    const { id, keys, site, clock } = options;
    this.#options = options;
    this.url = `${site}?cluster=${dockerSlotOf(id)}`;
    this.#visitors = new Visitors(clock);
    this.#auth = new BrowserAuth({
      clock,
      browsers: keys.browsers,
      remember(browsers) {
        keys.browsers = browsers;
        options.onInvitation();
      },
    });
    this.#createHandler = options.cluster.then((cluster) => {
      const programs = threadPrograms(cluster, options.entry, clock);
      const control = new ClusterControl(cluster, { clock, programs, visitors: this.#visitors });
      this.#served = { control, programs };
      return serveCluster(cluster, { control, batch: (send) => clock.after(traceBatchMs, send) });
    });
  }

  /** How many tabs are attached. */
  get viewers(): number {
    return this.#served?.control.viewers ?? 0;
  }

  invitation(): string {
    return `${this.url}#bridge=${this.#auth.invitation}`;
  }

  /** Call with each request of a client outside the cluster. */
  noteRequest(request: Request): void {
    if (request.headers.get('user-agent') !== ownUserAgent) this.#visitors.note(request);
  }

  get #migration(): UpEndpointOptions['migration'] {
    return this.#served ? undefined : this.#options.migration;
  }

  readonly route: PageEndpoint['route'] = async (request) => {
    if (new URL(request.url).pathname !== '/bridge/up') return this.#auth.route(request);
    const info: DockerClusterInfo = { id: this.#options.id, awaitedSandbox: this.#migration?.sandbox };
    return Response.json(info);
  };

  readonly upgrade: PageEndpoint['upgrade'] = (message, socket, head) => {
    // Refused before its key is read: a page deletes a rejected key, and this one may be for a plain `drydock`.
    if (message.url !== `/bridge/up/${this.#options.id}`) return void socket.destroy();
    this.#auth.upgrade(message, socket, head, (webSocket) => this.#serve(webSocket));
  };

  #serve(socket: WebSocket): void {
    terminateIfDead(socket, this.#options.clock);
    socket.send('welcome');
    const handler = this.#createHandler.then((create) => create());
    new HttpServerLink(new SocketLink(socket as unknown as Socket), async (request) => {
      const isMigration = request.method === 'POST' && new URL(request.url).pathname === '/drydock/migrate';
      if (!isMigration) return (await handler)(request);
      // Another tab may have been faster.
      return this.#migration?.receive(request) ?? textResponse(200, 'the objects have been moved');
    });
  }

  async close(): Promise<void> {
    this.#auth.close();
    this.#visitors.close();
    this.#served?.programs.close();
  }
}

function terminateIfDead(socket: WebSocket, clock: Clock): void {
  let hasAnswered = true;
  socket.on('pong', () => {
    hasAnswered = true;
  });
  const cancel = every(clock, pingIntervalMs, () => {
    if (!hasAnswered) return socket.terminate();
    hasAnswered = false;
    socket.ping();
  });
  socket.on('close', cancel);
}
