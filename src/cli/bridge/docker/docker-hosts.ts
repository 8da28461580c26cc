// Docker Engines as nodes of the page's cluster. Each kubelet has its own WebSocket, which carries cri/wire calls and
// Ethernet frames.
//
// Invariants: only engines on the command line or behind paired agents are used, and only while the page is connected;
// containers keep running after it disconnects.

import type { WebSocket } from 'ws';
import type { Clock } from '../../../base/env/clock.ts';
import type { Handler } from '../../../base/env/network.ts';
import { HttpServerLink, textResponse } from '../../../base/lib/http/http-link.ts';
import { type Socket, SocketLink } from '../../../base/lib/http/socket-link.ts';
import { controlPrefix, serveControl } from '../../../kubernetes/cri/wire/docker-control.ts';
import { serveNode } from '../../../kubernetes/cri/wire/server.ts';
import { createDockerNode, type DockerNode } from '../../../nodes/docker/index.ts';
import type { DockerSettings } from '../../../nodes/docker/settings.ts';
import { packFrames, unpackFrames } from '../../../nodes/network/frames.ts';
import { type Gateway, openHttpsGateway } from '../gateway/https-gateway.ts';
import { type AgentConnection, connectToAgent, isAgent, unpairedAgentMessage } from './agent/agents.ts';
import { beforeExit } from './before-exit.ts';
import { joinGateway } from './docker-node.ts';
import { findLogin } from './engine/logins.ts';

export interface DockerHostsOptions {
  /** The engines' unix sockets, and addresses of agents on other machines. */
  sockets: readonly string[];
  settings?: DockerSettings | undefined;
  /** The file that stores the agents' certificates. */
  agents?: string;
  /** Called before each command is sent to the engine. */
  log: (nodeName: string) => (command: string) => void;
  /** Distinguishes this server's pages from those of other servers. */
  cluster: string;
  clock: Clock;
  /** The page's API server, for pods. */
  apiServer: Handler;
}

/** The JSON body of the page's first request, POST /open. */
interface OpenDockerHost {
  /** May be empty or missing if there is only one engine. */
  engine?: string;
  nodeName: string;
  /** Distinguishes the page's cluster from those of other browsers. */
  cluster: string;
  /** The API server's address and serving certificate, for pods. */
  address: string;
  port: number;
  certificate: string;
  key: string;
}

/** Frames for the page are dropped beyond this many queued bytes. */
const maxQueuedBytes = 4 * 1024 * 1024;
/** Time allowed, in ms, to end a disconnected page's attached processes, which the engine would leave running. */
const disconnectGracePeriod = 1000;

/** The limit on a WebSocket close reason. */
const maxCloseReasonBytes = 123;
/** A WebSocket close code. */
const goingAway = 1001;

/** Serves one node until its page disconnects. */
export function serveDockerHost(webSocket: WebSocket, options: DockerHostsOptions): void {
  let node: DockerNode | undefined;
  let gateway: Promise<Gateway> | undefined;
  let agent: AgentConnection | undefined;
  let calls: Handler = async () => textResponse(400, 'POST /open must be the first request');
  let framesToPage: ReadableStreamDefaultController<Uint8Array> | undefined;

  const open = async (wanted: OpenDockerHost): Promise<Response> => {
    const { engine = '', nodeName, address, port, certificate, key } = wanted;
    const { clock, sockets } = options;
    if (engine && !sockets.includes(engine))
      return textResponse(
        403,
        isAgent(engine) ? unpairedAgentMessage(engine) : `the server was not started with --docker=unix://${engine}`,
      );
    if (gateway || agent) return textResponse(409, 'this connection already serves a node');
    const cluster = `${options.cluster}-${wanted.cluster}`;
    if (isAgent(engine)) {
      const connection = await connectToAgent(options.agents ?? '', engine, options.apiServer, clock);
      if (webSocket.readyState !== webSocket.OPEN) {
        connection.close();
        throw new Error('the page disconnected');
      }
      agent = connection;
      void connection.closed.then(() =>
        webSocket.close(goingAway, `the agent at ${engine} disconnected`.slice(0, maxCloseReasonBytes)),
      );
      return agent.link.fetch('http://docker/open', {
        method: 'POST',
        body: JSON.stringify({ ...wanted, engine: '', cluster }),
      });
    }
    const common = { host: '127.0.0.1', port: 0, certificate, key, clock };
    gateway = openHttpsGateway({ ...common, handler: options.apiServer });
    const own = { host: common.host, port: (await gateway).port };
    node = createDockerNode(clock, {
      socketPath: engine || (sockets[0] as string),
      nodeName,
      cluster,
      settings: { ...options.settings, findLogin },
      log: options.log(nodeName),
      services: { apiServer: { address, port, take: (connection) => joinGateway(connection, own) } },
      onFrames(frames) {
        if (framesToPage && (framesToPage.desiredSize ?? 0) > 0) framesToPage.enqueue(packFrames(frames));
      },
    });
    await node.claim();
    calls = serveNode(node.runtime, node.os);
    return textResponse(200, 'open');
  };

  const ethernet = (request: Request): Response => {
    void readFrames(request.body as ReadableStream<Uint8Array>, (frames) => node?.receiveFrames(frames));
    const strategy = new ByteLengthQueuingStrategy({ highWaterMark: maxQueuedBytes });
    const start = (controller: ReadableStreamDefaultController<Uint8Array>) => {
      framesToPage = controller;
    };
    return new Response(new ReadableStream({ start, cancel: () => (framesToPage = undefined) }, strategy));
  };

  const link = new SocketLink(webSocket as unknown as Socket);
  new HttpServerLink(link, async (request) => {
    const { pathname } = new URL(request.url);
    try {
      if (pathname === '/open') return await open(await request.json());
      if (agent) return await forward(request, agent);
      if (pathname === '/ethernet') return ethernet(request);
      if (pathname === '/clear') {
        await node?.clear();
        return textResponse(200, 'cleared');
      }
      if (node && pathname.startsWith(controlPrefix)) return await serveControl(node.control)(request);
      return await calls(request);
    } catch (error) {
      return textResponse(500, error instanceof Error ? error.message : String(error));
    }
  });
  // Only the page could end its pause and its faults, so they must not outlast the connection.
  const clearFaults = async () => node?.clearFaults();
  const unregister = beforeExit(clearFaults);
  webSocket.on('close', () => {
    void clearFaults().then(unregister);
    framesToPage = undefined;
    agent?.close();
    options.clock.after(disconnectGracePeriod, () => node?.close());
    // The gateway may still be opening.
    gateway?.then((opened) => opened.close()).catch(() => {});
  });
}

/** Forwards a request, streaming both bodies. */
const forward = ({ url, method, headers, body, signal }: Request, { link }: AgentConnection): Promise<Response> =>
  link.fetch(url, { method, headers, body, signal });

/** Each chunk of the body is one batch of Ethernet frames. */
async function readFrames(body: ReadableStream<Uint8Array>, take: (frames: Uint8Array[]) => void): Promise<void> {
  try {
    for await (const batch of body) take(unpackFrames(batch));
  } catch {
    // The page disconnected.
  }
}
