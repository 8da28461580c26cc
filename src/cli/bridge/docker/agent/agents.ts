// Pairs the local server with agents on other machines, and connects to them.
//
// Invariant: an agent is identified only by the certificate that it presented during pairing.

import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { request } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { TLSSocket } from 'node:tls';
import { WebSocket } from 'ws';
import type { Clock } from '../../../../base/env/clock.ts';
import type { Handler } from '../../../../base/env/network.ts';
import { messageOf } from '../../../../base/lib/errors.ts';
import { HttpClientLink, HttpServerLink } from '../../../../base/lib/http/http-link.ts';
import { type Socket, SocketLink } from '../../../../base/lib/http/socket-link.ts';
import { stateDirectory } from '../../files/state-directory.ts';
import { sameSecret } from '../../site/browser-auth.ts';
import { closeOnMissedHeartbeat } from './heartbeat.ts';
import { type KnownPeers, proofOf, readKnownPeers, writeKnownPeers } from './pairing.ts';

const scheme = 'tls://';

/** Whether a --docker value names an agent, such as "tls://192.168.1.7:4174". */
export const isAgent = (address: string): boolean => address.startsWith(scheme);

export const defaultAgentPort = 4174;

/** The file that lists this user's paired agents. */
export const agentsFile = (): string => join(stateDirectory(), 'agents.json');

/** Normalizes an agent's address. Throws if it is invalid. */
export function agentAddress(given: string): string {
  const url = URL.canParse(given) && isAgent(given) ? given : `tls://${given}`;
  const { hostname, port, pathname } = URL.canParse(url) ? new URL(url) : { hostname: '', port: '', pathname: '' };
  const hasPath = pathname !== '' && pathname !== '/';
  if (hostname === '' || hasPath)
    throw new Error(`${JSON.stringify(given)} is not a valid agent address, such as 192.168.1.7`);
  return `tls://${hostname}:${port || defaultAgentPort}`;
}

/** PEM certificates of agents, by their addresses. */
type Known = Record<string, string>;

/** The addresses of the paired agents. */
export function pairedAgents(file: string): string[] {
  try {
    return Object.keys((JSON.parse(readFileSync(file, 'utf8')) as KnownPeers<Known>).known);
  } catch {
    // The file is missing, or its error is reported when it is used.
    return [];
  }
}

export const unpairedAgentMessage = (address: string): string =>
  `the agent at ${address} is not paired: run drydock pair ${address.slice(scheme.length)}`;

/** Connection timeout. */
const timeoutMs = 10_000;
const maxMessageBytes = 2 ** 28;

const pemOf = (der: Buffer) => new X509Certificate(der).toString();

/** Pairs with an agent permanently. Rejects if the code is wrong. */
export async function pairWithAgent(file: string, address: string, code: string, clock: Clock): Promise<void> {
  const own = await readKnownPeers<Known>(file, {}, clock.now());
  const server = new X509Certificate(own.certificate).fingerprint256;
  const certificate = await new Promise<string>((resolve, reject) => {
    const failed = (error: Error) => reject(new Error(`cannot connect to an agent at ${address}: ${messageOf(error)}`));
    // The pairing proofs authenticate the agent.
    const options = {
      cert: own.certificate,
      key: own.key,
      rejectUnauthorized: false,
      timeout: timeoutMs,
      agent: false,
    };
    const outgoing = request(`${address.replace('tls:', 'https:')}/pair`, { ...options, method: 'POST' });
    outgoing.once('error', failed).once('timeout', () => outgoing.destroy(new Error('i/o timeout')));
    outgoing.once('socket', (socket) =>
      socket.once('secureConnect', () => {
        const { raw, fingerprint256: agent } = (socket as TLSSocket).getPeerCertificate();
        const certificates = { agent, server };
        outgoing.once('response', (response) => {
          text(response).then((body) => {
            if (response.statusCode !== 200) reject(new Error(`the agent at ${address} responded: ${body.trim()}`));
            else if (sameSecret(body, proofOf('agent', code, certificates))) resolve(pemOf(raw));
            else reject(new Error(`the server at ${address} does not know the code`));
          }, failed);
        });
        outgoing.end(proofOf('server', code, certificates));
      }),
    );
  });
  writeKnownPeers(file, { ...own, known: { ...own.known, [address]: certificate } });
}

export interface AgentConnection {
  link: HttpClientLink;
  /** Resolves when the connection closes. */
  closed: Promise<void>;
  close(): void;
}

/** Connects to an agent, whose pods will reach `apiServer`. Rejects if it is unpaired or unreachable. */
export async function connectToAgent(
  file: string,
  address: string,
  apiServer: Handler,
  clock: Clock,
): Promise<AgentConnection> {
  const own = await readKnownPeers<Known>(file, {}, clock.now());
  const api = await connect(own, address, 'api');
  const apiClosed = endOf(api);
  new HttpServerLink(new SocketLink(api as unknown as Socket), apiServer);
  const host = await connect(own, address, 'host').catch((error) => {
    api.terminate();
    throw error;
  });
  const close = () => {
    api.terminate();
    host.close();
  };
  closeOnMissedHeartbeat(host, clock);
  // Force a reconnect if pods can no longer reach the API server.
  void apiClosed.then(close);
  const closed = endOf(host);
  void closed.then(close);
  return { link: new HttpClientLink(new SocketLink(host as unknown as Socket)), closed, close };
}

const endOf = (socket: WebSocket) => new Promise<void>((resolve) => socket.once('close', () => resolve()));

function connect(own: KnownPeers<Known>, address: string, endpoint: 'api' | 'host'): Promise<WebSocket> {
  const ca = own.known[address];
  if (!ca) return Promise.reject(new Error(unpairedAgentMessage(address)));
  const socket = new WebSocket(`${address.replace('tls:', 'wss:')}/${endpoint}`, {
    ca,
    cert: own.certificate,
    key: own.key,
    // The agent is identified by its certificate, not by a host name.
    checkServerIdentity: (() => undefined) as never,
    handshakeTimeout: timeoutMs,
    maxPayload: maxMessageBytes,
  });
  return new Promise((resolve, reject) => {
    socket.once('open', () => resolve(socket));
    const fail = (why: string) => reject(new Error(`the agent at ${address} cannot be reached: ${why}`));
    socket.once('unexpected-response', (_, { statusCode }) => {
      fail(
        statusCode === 403
          ? `it is no longer paired with this machine: run drydock pair ${address.slice(scheme.length)}`
          : `Unexpected server response: ${statusCode}`,
      );
      socket.terminate();
    });
    socket.on('error', (error) => {
      const { code = '' } = error as NodeJS.ErrnoException;
      const isCertificateError = /CERT|SIGNATURE/.test(code);
      fail(isCertificateError ? 'its certificate differs from that of the paired agent' : messageOf(error));
    });
  });
}
