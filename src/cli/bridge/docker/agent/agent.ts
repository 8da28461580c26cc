// The server of `drydock agent`: offers this machine's Docker Engine as a node to a page served by another machine.
// Kubelet calls and Ethernet frames are handled as for a local page (../docker-hosts.ts).
//
// Invariants: it exposes one TLS port, to paired certificates only; a command is run only after it is logged.

import { X509Certificate } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { WebSocketServer } from 'ws';
import type { Clock } from '../../../../base/env/clock.ts';
import { HttpClientLink, toFetchArguments } from '../../../../base/lib/http/http-link.ts';
import { type Socket, SocketLink } from '../../../../base/lib/http/socket-link.ts';
import { failure } from '../../gateway/cluster-stream.ts';
import { createHttpsServer } from '../../gateway/https-server.ts';
import { sameSecret } from '../../site/browser-auth.ts';
import { type DockerHostsOptions, serveDockerHost } from '../docker-hosts.ts';
import { closeOnMissedHeartbeat } from './heartbeat.ts';
import { newCode, proofOf, readKnownPeers, writeKnownPeers } from './pairing.ts';

export interface AgentOptions {
  /** The engine's unix socket. */
  socketPath: string;
  /** They come from this machine's command line, never from a paired one. */
  settings?: DockerHostsOptions['settings'];
  host: string;
  /** 0: any free one. */
  port: number;
  /** Stores the certificate and the fingerprints of paired servers. */
  keysFile: string;
  log: DockerHostsOptions['log'];
  clock: Clock;
  print: (text: string) => void;
}

export interface RunningAgent {
  port: number;
  /** The one-time pairing code. */
  code: string;
  close(): Promise<void>;
}

const maxProofLength = 100;
const maxMessageBytes = 2 ** 28;

/** Resolves when listening. Rejects with the system error if the port or address is unavailable. */
export async function openAgentServer(options: AgentOptions): Promise<RunningAgent> {
  const { clock, keysFile, print } = options;
  const own = await readKnownPeers<string[]>(keysFile, [], clock.now());
  const fingerprint = new X509Certificate(own.certificate).fingerprint256;
  const code = newCode();
  let codeIsValid = true;
  const sockets = new WebSocketServer({ noServer: true, maxPayload: maxMessageBytes });
  /** Links to pages' API servers, by local server fingerprint. All links of one server lead to the same page. */
  const apis = new Map<string, HttpClientLink[]>();
  const apisOf = (client: string) => (apis.get(client) ?? []).filter(({ closed }) => !closed);

  /** The fingerprint of the client's certificate, or '' if it presented none. */
  const clientOf = (message: IncomingMessage) =>
    (message.socket as TLSSocket).getPeerCertificate().fingerprint256 ?? '';

  async function pair(message: IncomingMessage, out: ServerResponse): Promise<void> {
    let proof = '';
    for await (const piece of message) if (proof.length < maxProofLength) proof += piece;
    const certificates = { agent: fingerprint, server: clientOf(message) };
    if (!codeIsValid || certificates.server === '' || !sameSecret(proof, proofOf('server', code, certificates))) {
      out.writeHead(403).end('the code is invalid or already used: restart drydock agent for a new one\n');
      return;
    }
    const known = [...own.known, certificates.server];
    writeKnownPeers(keysFile, { ...own, known });
    own.known = known;
    codeIsValid = false;
    print('Paired with Drydock on another machine. Its commands are recorded in the log.');
    out.end(proofOf('agent', code, certificates));
  }

  const server = createHttpsServer(
    { cert: own.certificate, key: own.key, requestCert: true, rejectUnauthorized: false, minVersion: 'TLSv1.3' },
    (message, out) => {
      if (message.method === 'POST' && message.url === '/pair') pair(message, out).catch(() => out.destroy());
      else out.writeHead(404).end();
    },
  );
  server.on('upgrade', (message, socket, head) => {
    socket.on('error', () => socket.destroy());
    const client = clientOf(message);
    if (!own.known.includes(client)) {
      socket.end('HTTP/1.1 403 Forbidden\r\nConnection: close\r\n\r\n');
      return;
    }
    sockets.handleUpgrade(message, socket, head, (webSocket) => {
      webSocket.on('error', () => webSocket.terminate());
      closeOnMissedHeartbeat(webSocket, clock);
      if (message.url === '/api') {
        const api = new HttpClientLink(new SocketLink(webSocket as unknown as Socket));
        apis.set(client, [...apisOf(client), api]);
        return;
      }
      serveDockerHost(webSocket, {
        sockets: [options.socketPath],
        settings: options.settings,
        log: options.log,
        cluster: 'agent',
        clock,
        async apiServer(request) {
          const api = apisOf(client).at(-1);
          if (!api) return failure(503, 'ServiceUnavailable', 'the page is closed');
          const { url, init } = await toFetchArguments(request);
          return api.fetch(url, init);
        },
      });
    });
  });
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.listen(options.port, options.host, resolve);
  });
  return {
    port: (server.address() as AddressInfo).port,
    code,
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        for (const each of sockets.clients) each.terminate();
        server.closeAllConnections();
      }),
  };
}
