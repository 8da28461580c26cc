// Waits until the cluster of `drydock up` can be used, and explains a wait that takes long.

import { type Clock, sleep, timeoutSignal } from '../../../base/env/clock.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import type { Node, Pod } from '../../../kubernetes/api/generated/types.ts';
import { apiPath } from '../../../kubernetes/api/paths.ts';
import { DockerApiError, type DockerClient } from '../../../nodes/docker/client/client.ts';
import { waitForDefaultObjects } from '../docker/default-objects.ts';

export interface ReadinessOptions {
  api: Pick<Cluster, 'fetch'>;
  nodeNames: readonly string[];
  docker: Pick<DockerClient, 'json'>;
  clock: Clock;
  signal: AbortSignal;
  /** Receives each new reason for the wait, once that has taken long. */
  onSlow?(obstacle: Obstacle): void;
}

export type Obstacle = { kind: 'api' } | { kind: 'node'; nodeName: string; message: string };

const pollMs = 50;
const slowPollMs = 1000;
const slowAfterMs = 20_000;
const startTimeoutMs = 300_000;
const requestTimeoutMs = 5000;
/** The nodes that `drydock up` can have. Others were registered by the user. */
const ownNodeName = /^node-[1-8]$/;

/** Also deletes the Node objects of an earlier run's surplus nodes. Resolves with warnings. */
export async function waitUntilReady(options: ReadinessOptions): Promise<string[]> {
  const { api, nodeNames, clock, signal } = options;
  if ((await waitForNodes(options, startTimeoutMs)).length > 0)
    throw new Error(`the nodes did not become Ready within ${startTimeoutMs / 60_000} minutes`);
  for (const { metadata } of await listNodes(api, signal)) {
    const name = metadata?.name ?? '';
    if (ownNodeName.test(name) && !nodeNames.includes(name)) await deleteNode(api, name, signal);
  }
  const warning = await waitForDefaultObjects(api, clock, signal);
  return warning ? [warning] : [];
}

/** Resolves with the obstacles that remain after `timeoutMs`. Rejects only if `signal` aborts. */
export async function waitForNodes(options: ReadinessOptions, timeoutMs: number): Promise<Obstacle[]> {
  const { clock, signal, onSlow } = options;
  const started = monotonic(clock);
  const reported = new Set<string>();
  for (;;) {
    const obstacles = await findObstacles(options).catch((): Obstacle[] => [{ kind: 'api' }]);
    const elapsed = monotonic(clock) - started;
    if (obstacles.length === 0 || elapsed > timeoutMs) return obstacles;
    const isSlow = elapsed > slowAfterMs;
    for (const obstacle of isSlow ? obstacles : []) {
      const key = JSON.stringify(obstacle);
      if (!reported.has(key)) onSlow?.(obstacle);
      reported.add(key);
    }
    await sleep(clock, isSlow ? slowPollMs : pollMs, signal);
  }
}

async function listNodes(api: ReadinessOptions['api'], signal: AbortSignal): Promise<Node[]> {
  const response = await api.fetch('/api/v1/nodes', { signal });
  const { items, message } = (await response.json()) as { items: Node[]; message?: string };
  if (!response.ok) throw new Error(message);
  return items;
}

async function findObstacles({ api, nodeNames, docker, clock }: ReadinessOptions): Promise<Obstacle[]> {
  const { signal, cancel } = timeoutSignal(clock, requestTimeoutMs);
  const nodes = await listNodes(api, signal).finally(cancel);
  const obstacles: Obstacle[] = [];
  for (const nodeName of nodeNames) {
    const node = nodes.find(({ metadata }) => metadata?.name === nodeName);
    const message = whyNotReady(node) ?? (await whyNotConnected(docker, nodeName));
    if (message) obstacles.push({ kind: 'node', nodeName, message });
  }
  return obstacles;
}

/** The garbage collector would take a minute to delete its pods, which meanwhile stay in their Services. */
async function deleteNode(api: ReadinessOptions['api'], name: string, signal: AbortSignal): Promise<void> {
  const remove = async (path: string) => (await api.fetch(path, { method: 'DELETE', signal })).text();
  await remove(apiPath`/api/v1/nodes/${name}`);
  const query = new URLSearchParams({ fieldSelector: `spec.nodeName=${name}` });
  const { items } = (await (await api.fetch(`/api/v1/pods?${query}`, { signal })).json()) as { items: Pod[] };
  for (const { metadata } of items) {
    const path = apiPath`/api/v1/namespaces/${metadata.namespace ?? ''}/pods/${metadata.name}`;
    await remove(`${path}?gracePeriodSeconds=0`);
  }
}

const notConnected = 'its kubelet is not running';

/** Until a kubelet has started its agent in the node's container, the Node's status is that of an earlier run. */
async function whyNotConnected(docker: ReadinessOptions['docker'], nodeName: string): Promise<string | undefined> {
  try {
    const { ExecIDs } = await docker.json<{ ExecIDs: string[] | null }>('GET', `/containers/drydock-${nodeName}/json`);
    return ExecIDs?.length ? undefined : notConnected;
  } catch (error) {
    return error instanceof DockerApiError && error.status === 404 ? notConnected : messageOf(error);
  }
}

function whyNotReady(node: Node | undefined): string | undefined {
  const ready = node?.status?.conditions?.find(({ type }) => type === 'Ready');
  return ready?.status === 'True' ? undefined : ready?.message || notConnected;
}
