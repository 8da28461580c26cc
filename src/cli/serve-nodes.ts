// Waits until the cluster of `drydock serve` can run pods.

import { setTimeout as sleep } from 'node:timers/promises';
import type { Node } from '../api/generated/types.ts';
import type { Headless } from '../bridge/headless/headless.ts';
import { allNodes } from '../cluster/config/config.ts';
import { monotonic } from '../lib/async/date-steps.ts';

const pollMs = 25;
const timeoutMs = 120_000;

/** Resolves when every node is Ready, or `signal` is aborted. Rejects with the reason of a node that takes too long. */
export async function waitForNodes(cluster: Headless, startedAt: number, signal: AbortSignal): Promise<void> {
  const deadline = monotonic(cluster.clock) + timeoutMs;
  for (const { name } of allNodes(cluster.config))
    while (!signal.aborted) {
      const response = await cluster.fetch(`/api/v1/nodes/${name}`);
      const { status } = (await response.json()) as Node;
      const ready = response.ok ? status?.conditions?.find(({ type }) => type === 'Ready') : undefined;
      // A data directory has the status from the previous run.
      const isCurrent = Date.parse(ready?.lastHeartbeatTime ?? '') >= Math.floor(startedAt / 1000) * 1000;
      if (isCurrent && ready?.status === 'True') break;
      if (monotonic(cluster.clock) > deadline)
        throw new Error(
          `node ${name} did not become Ready: ${(isCurrent && ready?.message) || 'it has not reported its status'}`,
        );
      await sleep(pollMs);
    }
}

/** Pods are refused until it exists. Resolves early if `signal` is aborted. */
export async function waitForServiceAccount(cluster: Headless, signal: AbortSignal): Promise<void> {
  const deadline = monotonic(cluster.clock) + timeoutMs;
  while (!signal.aborted) {
    const response = await cluster.fetch('/api/v1/namespaces/default/serviceaccounts/default');
    await response.body?.cancel();
    if (response.ok) return;
    if (monotonic(cluster.clock) > deadline) throw new Error('the default ServiceAccount was not created');
    await sleep(pollMs);
  }
}
