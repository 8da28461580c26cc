// An API client that authenticates as its pod, rereading the mounted token as the kubelet rotates it.

import { RestClient } from '../client/index.ts';
import type { ContainerHost } from '../cri/hosted-container.ts';
import { every } from '../env/clock.ts';
import type { Env } from '../env/env.ts';

const tokenPath = '/var/run/secrets/kubernetes.io/serviceaccount/token';
const rereadIntervalMs = 60_000;

export async function podClient(
  env: Env,
  host: Pick<ContainerHost, 'read' | 'signal'>,
  server: string,
  userAgent: string,
): Promise<RestClient> {
  let token = await host.read(tokenPath);
  const stop = every(env.clock, rereadIntervalMs, () => {
    void host.read(tokenPath).then((fresh) => {
      token = fresh ?? token;
    });
  });
  host.signal.addEventListener('abort', stop, { once: true });
  return new RestClient({
    fetch: (input, init) => {
      const headers = new Headers(init?.headers);
      if (token) headers.set('Authorization', `Bearer ${token.trim()}`);
      return env.network.fetch(input, { ...init, headers });
    },
    server,
    userAgent,
    clock: env.clock,
  });
}
