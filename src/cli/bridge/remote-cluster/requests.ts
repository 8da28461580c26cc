// Sends requests to the cluster of a kubeconfig, with its user's credentials.
//
// Invariant: a request with its own token is sent without those credentials.

import { type Agent, Agent as HttpAgent, request as httpRequest } from 'node:http';
import { Agent as HttpsAgent, request as httpsRequest } from 'node:https';
import type { Clock } from '../../../base/env/clock.ts';
import type { Handler } from '../../../base/env/network.ts';
import { channelStreamType } from '../../../base/lib/http/channel-stream.ts';
import { toFetchArguments } from '../../../base/lib/http/http-link.ts';
import { failure } from '../gateway/cluster-stream.ts';
import { responseOf } from '../outbound/node-response.ts';
import { toGoTlsError } from '../outbound/tls-client.ts';
import { type Credentials, CredentialsError } from './exec-plugin.ts';
import type { ClusterAccess } from './kubeconfig.ts';
import { credentialsFor, headersFor, targetOf } from './outgoing.ts';
import { openRemoteStream } from './streams.ts';

/** Connection timeout. */
const timeoutMs = 10_000;

export interface ClusterRequests {
  handle: Handler;
  close(): void;
}

/** Whether a request opens a stream to a container (exec, attach). */
export function isStreamRequest(request: Request): boolean {
  return request.headers.get('content-type')?.startsWith(channelStreamType) ?? false;
}

export function openRequests(access: ClusterAccess, clock: Clock): ClusterRequests {
  const secure = access.server.protocol === 'https:';
  // An agent pools connections and TLS sessions by client certificate, so identities never share one.
  const agent: Agent = secure
    ? new HttpsAgent({ keepAlive: true, minVersion: 'TLSv1.2', ...access.trust })
    : new HttpAgent({ keepAlive: true });

  const send = async (request: Request, credentials: Credentials): Promise<Response> => {
    const { url, init } = await toFetchArguments(request);
    const body = init.body as Uint8Array | undefined;
    return new Promise((resolve, reject) => {
      const outgoing = (secure ? httpsRequest : httpRequest)(targetOf(access, url), {
        ...credentials,
        method: request.method,
        headers: {
          ...headersFor(access, request.headers, credentials),
          ...(body && { 'content-length': String(body.length) }),
        },
        agent,
        signal: request.signal,
      });
      outgoing.once('socket', (socket) => {
        if (!socket.connecting) return;
        const cancel = clock.after(timeoutMs, () => outgoing.destroy(new Error('i/o timeout')));
        socket.once(secure ? 'secureConnect' : 'connect', cancel).once('close', cancel);
      });
      outgoing.once('error', reject).once('response', (message) => resolve(responseOf(message)));
      outgoing.end(body);
    });
  };

  return {
    async handle(request) {
      try {
        const credentials = await credentialsFor(access, request.headers);
        request.signal.throwIfAborted();
        const response = await (isStreamRequest(request)
          ? openRemoteStream(access, request, credentials)
          : send(request, credentials));
        if (response.status === 401) access.plugin?.invalidate(credentials);
        return response;
      } catch (error) {
        if (request.signal.aborted) throw error;
        if (error instanceof CredentialsError) return failure(503, 'ServiceUnavailable', error.message);
        const why = `${access.server.origin} is not responding: ${toGoTlsError(error as Error)}`;
        return failure(503, 'ServiceUnavailable', why);
      }
    },
    close() {
      agent.destroy();
    },
  };
}
