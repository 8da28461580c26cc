// Lets a kubelet wait until every kube-proxy has written the rules for a terminating pod. Upstream needs no such thing,
// because its proxies take milliseconds; a node on a busy computer can take seconds.

import { sleep, timeoutSignal } from '../../base/env/clock.ts';
import type { Env } from '../../base/env/env.ts';
import type { EndpointSlice, Pod } from '../api/generated/types.ts';
import { nodes, type RestClient } from '../client/index.ts';
import { waitForProxiesAnnotation } from './annotations.ts';

/** kube-proxy responds with 200 to this path plus a pod's UID while its rules treat that pod as ready. */
export const readyPodPath = '/ready-pods/';

const healthzPort = 10256;
const pollIntervalMs = 50;
/** A proxy that does not respond within this time is stopped or partitioned, and is not waited for. */
const requestTimeoutMs = 1000;

/** UIDs of the pods that are ready endpoints and not terminating. */
export function readyPodsOf(slices: readonly EndpointSlice[]): string[] {
  return slices
    .flatMap(({ endpoints }) => endpoints ?? [])
    .filter(({ conditions }) => conditions?.ready !== false && !conditions?.terminating)
    .flatMap(({ targetRef }) => targetRef?.uid ?? []);
}

/** Resolves when no reachable proxy treats the pod as ready, or when `signal` aborts. */
export async function waitForProxies(env: Env, client: RestClient, pod: Pod, signal: AbortSignal): Promise<void> {
  const isReadyAt = async (node: string) => {
    const timeout = timeoutSignal(env.clock, requestTimeoutMs);
    const url = `http://${node}:${healthzPort}${readyPodPath}${pod.metadata.uid}`;
    return (await env.network.fetch(url, { signal: timeout.signal }).finally(timeout.cancel)).ok;
  };
  const { items } = await client.list(nodes, undefined, { resourceVersion: '0', signal }).catch(() => ({ items: [] }));
  if (items.some(({ metadata }) => metadata.annotations?.[waitForProxiesAnnotation] === 'false')) return;
  await Promise.allSettled(
    items.map(async ({ metadata }) => {
      while (!signal.aborted && (await isReadyAt(metadata.name as string)))
        await sleep(env.clock, pollIntervalMs, signal);
    }),
  );
}
