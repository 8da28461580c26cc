// An API client that authenticates as its pod, rereading the mounted token as the kubelet rotates it.

import { every } from '../base/env/clock.ts';
import type { Env } from '../base/env/env.ts';
import { heartbeatClock } from '../base/env/heartbeat.ts';
import { RestClient } from '../kubernetes/client/index.ts';
import type { ContainerHost } from '../kubernetes/cri/hosted-container.ts';

const tokenPath = '/var/run/secrets/kubernetes.io/serviceaccount/token';
const rereadIntervalMs = 60_000;

export async function podClient(
  env: Env,
  host: Pick<ContainerHost, 'read' | 'signal'>,
  server: string,
  userAgent: string,
): Promise<RestClient> {
  let token = await host.read(tokenPath);
  async function reread(): Promise<void> {
    token = (await host.read(tokenPath)) ?? token;
  }
  function send(input: Parameters<typeof env.network.fetch>[0], init: RequestInit | undefined): Promise<Response> {
    const headers = new Headers(init?.headers);
    if (token) headers.set('Authorization', `Bearer ${token.trim()}`);
    return env.network.fetch(input, { ...init, headers });
  }
  const stop = every(heartbeatClock(env.clock), rereadIntervalMs, () => void reread());
  host.signal.addEventListener('abort', stop, { once: true });
  return new RestClient({
    async fetch(input, init) {
      const sent = token;
      const response = await send(input, init);
      if (response.status !== 401) return response;
      // The token may have expired in time that was skipped.
      await reread();
      return token === sent ? response : send(input, init);
    },
    server,
    userAgent,
    clock: env.clock,
  });
}
