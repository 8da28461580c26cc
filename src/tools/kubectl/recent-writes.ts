// A real kubectl takes longer to start than a controller takes to react, and scripts rely on it: they read a
// certificate right after approving it. Ours starts at once, so it first waits for the first reconcile of what was just
// written.
//
// Invariant: no command waits longer than `reactionTimeoutMs` after the write, so a stopped controller blocks nothing.

import { sleep, timeoutSignal } from '../../base/env/clock.ts';
import { monotonic } from '../../base/lib/async/date-steps.ts';
import { apiPath } from '../../kubernetes/api/paths.ts';
import type { KubectlIo } from './io.ts';
import { at, type KubeObject } from './object.ts';
import { pathOf, type Resource } from './rest/discovery.ts';

const builtInGroup = /^\w*(\.k8s\.io)?$/;

export interface RecentWrite {
  resource: Resource;
  /** The server's response to the write: the object, or its subresource. */
  object: KubeObject;
  time: number;
}

const reactionTimeoutMs = 3000;
const pollIntervalMs = 20;
/** Controllers work in order, so the last writes of a large manifest stand for the earlier ones. */
const maxWrites = 20;

/** Reads a path; undefined if there is nothing. */
type Get = (path: string) => Promise<KubeObject | undefined>;

const hasCondition = (object: KubeObject, ...types: string[]) =>
  ((at(object, 'status', 'conditions') ?? []) as { type: string }[]).some(({ type }) => types.includes(type));
const isObserved = (object: KubeObject) =>
  at(object, 'status', 'observedGeneration') === at(object, 'metadata', 'generation');

/** By kind: truthy once the controller has reacted, or if it has nothing to do. */
const reconciled: Record<string, (object: KubeObject, get: Get) => unknown> = {
  CertificateSigningRequest: (csr) =>
    !hasCondition(csr, 'Approved') ||
    !String(at(csr, 'spec', 'signerName')).startsWith('kubernetes.io/') ||
    hasCondition(csr, 'Failed') ||
    at(csr, 'status', 'certificate'),
  CustomResourceDefinition: (crd) => hasCondition(crd, 'Established'),
  DaemonSet: isObserved,
  Deployment: (deployment) =>
    isObserved(deployment) &&
    (at(deployment, 'status', 'replicas') ||
      at(deployment, 'spec', 'replicas') === 0 ||
      at(deployment, 'spec', 'paused') ||
      hasCondition(deployment, 'ReplicaFailure')),
  Job: (job) => at(job, 'status', 'startTime') || at(job, 'spec', 'suspend') || at(job, 'spec', 'managedBy'),
  Namespace: async ({ metadata: { name } }, get) =>
    (await get(apiPath`/api/v1/namespaces/${name}/serviceaccounts/default`)) &&
    get(apiPath`/api/v1/namespaces/${name}/configmaps/kube-root-ca.crt`),
  PersistentVolume: (volume) => at(volume, 'status', 'phase') !== 'Pending',
  Pod: (pod) =>
    at(pod, 'spec', 'nodeName') ||
    hasCondition(pod, 'PodScheduled') ||
    at(pod, 'spec', 'schedulerName') !== 'default-scheduler',
  PodDisruptionBudget: isObserved,
  ReplicaSet: isObserved,
  ReplicationController: isObserved,
  ResourceQuota: (quota) => JSON.stringify(at(quota, 'status', 'hard')) === JSON.stringify(at(quota, 'spec', 'hard')),
  Secret: (secret) => at(secret, 'type') !== 'kubernetes.io/service-account-token' || at(secret, 'data', 'token'),
  Service: (service, get) =>
    !at(service, 'spec', 'selector') ||
    at(service, 'spec', 'type') === 'ExternalName' ||
    get(apiPath`/api/v1/namespaces/${service.metadata.namespace}/endpoints/${service.metadata.name}`),
  StatefulSet: isObserved,
};

export function recordWrite({ recentWrites, clock }: KubectlIo, resource: Resource, object: KubeObject): void {
  const isBuiltIn = builtInGroup.test(resource.group);
  if (!recentWrites || !isBuiltIn || !reconciled[resource.kind] || at(object, 'metadata', 'deletionTimestamp')) return;
  recentWrites.push({ resource, object, time: monotonic(clock) });
  if (recentWrites.length > maxWrites) recentWrites.shift();
}

/** Never rejects: if the API server fails, the command that follows reports it. */
export async function waitForControllers(io: KubectlIo): Promise<void> {
  const writes = io.recentWrites ?? [];
  // Each write stays in the list while it is awaited, because the commands of a pipeline start together.
  await Promise.all(
    writes.map(async (write) => {
      await waitFor(write, io).catch(() => {});
      if (writes.includes(write)) writes.splice(writes.indexOf(write), 1);
    }),
  );
}

async function waitFor({ resource, object, time }: RecentWrite, io: KubectlIo): Promise<void> {
  const remaining = time + reactionTimeoutMs - monotonic(io.clock);
  if (remaining <= 0) return;
  const timeout = timeoutSignal(io.clock, remaining);
  const signal = io.signal ? AbortSignal.any([io.signal, timeout.signal]) : timeout.signal;
  const get: Get = async (wanted) => {
    const response = await io.fetch(wanted, { signal });
    const body = (await response.json()) as KubeObject;
    return response.ok ? body : undefined;
  };
  try {
    const path = pathOf(resource, object.metadata.namespace ?? '', object.metadata.name);
    let current = object.kind === resource.kind ? object : await get(path);
    for (let polls = 0; current && !signal.aborted; polls++) {
      if (await reconciled[resource.kind]?.(current, get)) break;
      if (polls > 0) await sleep(io.clock, polls * pollIntervalMs, signal);
      current = await get(path);
    }
  } finally {
    timeout.cancel();
  }
}
