// The API server as a command sees it: HTTPS on loopback, with a token for each of its processes.

import { randomBytes } from 'node:crypto';
import { realClock, wallNow } from '../../../base/env/scaled-clock.ts';
import type { User } from '../../../experiments/assignments/simulation/server.ts';
import { newUnauthorized } from '../../../kubernetes/api/status.ts';
import { parseBody } from '../../../kubernetes/apiserver/request/decode.ts';
import { loadProtobuf } from '../../../kubernetes/apiserver/request/protobuf/load.ts';
import { errorResponse, jsonType, protobufType } from '../../../kubernetes/apiserver/request/respond.ts';
import { type KeyPairPem, openAuthority } from '../../../kubernetes/controllers/certificates/authority.ts';
import { openHttpsGateway } from '../gateway/https-gateway.ts';
import { kubeconfig } from '../headless/kubeconfig.ts';

export interface Tls extends KeyPairPem {
  caBundle: string;
}

export type Send = (url: string, init: RequestInit & { method: string }) => Promise<Response>;

export interface Listener {
  /** Returns a kubeconfig whose requests go to `send`. If that rejects, the connection is dropped. */
  addClient(send: Send): string;
  close(): Promise<void>;
}

const host = '127.0.0.1';
const user: User = 'program';

export async function createTls(): Promise<Tls> {
  const authority = await openAuthority(wallNow());
  return { ...(await authority.issueServer(['localhost'], [host])), caBundle: authority.certificate };
}

/** Faults are placed by the content of requests and events, so all is JSON. Go's client decodes whatever it gets. */
async function asJson(request: Request): Promise<RequestInit & { method: string }> {
  const { 'content-length': _length, 'accept-encoding': _encoding, ...headers } = Object.fromEntries(request.headers);
  const accepted = (headers['accept'] ?? '').split(',').filter((type) => !type.includes(protobufType));
  headers['accept'] = accepted.join(',') || jsonType;
  headers['authorization'] = `Bearer ${user}`;
  const { method } = request;
  const bytes = new Uint8Array(await request.arrayBuffer());
  if (bytes.length === 0 || !headers['content-type']?.startsWith(protobufType))
    return { method, headers, body: await request.text() };
  await loadProtobuf();
  headers['content-type'] = jsonType;
  return { method, headers, body: JSON.stringify(parseBody(bytes, 'protobuf')) };
}

export async function openListener({ caBundle, ...keyPair }: Tls): Promise<Listener> {
  /** By the value of the Authorization header. */
  const clients = new Map<string | null, Send>();
  async function handler(request: Request): Promise<Response> {
    const send = clients.get(request.headers.get('authorization'));
    if (!send) return errorResponse(newUnauthorized());
    return asJson(request).then((init) => send(request.url, init), errorResponse);
  }
  const { port, close } = await openHttpsGateway({ host, port: 0, ...keyPair, clock: realClock, handler });
  return {
    addClient(send) {
      const token = randomBytes(16).toString('hex');
      clients.set(`Bearer ${token}`, send);
      return kubeconfig({ server: `https://${host}:${port}`, caBundle, user, token });
    },
    close,
  };
}
