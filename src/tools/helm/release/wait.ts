// Waits, up to --timeout, for objects to become ready, for hooks to finish and for deletions to complete.

import { sleep } from '../../../base/env/clock.ts';
import { qualifiedKind } from '../../../base/lib/qualified-kind.ts';
import { at, type KubeObject } from '../../kubectl/object.ts';
import { deadline } from '../../kubectl/resource/watching.ts';
import type { Context } from '../context.ts';
import { liveObject, type Target } from './resources.ts';

/** Returns what is still outstanding, if anything. Throws if the object has failed. */
type Check = (live: KubeObject) => string | false | undefined;

const pollMilliseconds = 500;

const condition = (object: KubeObject, type: string) =>
  (object.status?.['conditions'] as { type: string; status: string; reason?: string }[] | undefined)?.find(
    (each) => each.type === type,
  );
const holds = (object: KubeObject, type: string) => condition(object, type)?.status === 'True';
const count = (object: KubeObject, field: string) => Number(object.status?.[field] ?? 0);
const replicas = (object: KubeObject) => Number(object.spec?.['replicas'] ?? 1);

/** Describes the first status field that is below `wanted`, if any. `fields` maps labels to field names. */
function below(object: KubeObject, wanted: number, fields: Record<string, string>) {
  for (const [label, field] of Object.entries(fields)) {
    if (count(object, field) < wanted) return `${label}: ${count(object, field)}/${wanted}`;
  }
  return undefined;
}

function surplus(object: KubeObject) {
  const extra = count(object, 'replicas') - replicas(object);
  return extra > 0 && `Pending termination: ${extra}`;
}

const allReady: Check = (live) => below(live, replicas(live), { Ready: 'readyReplicas' }) || surplus(live);
const updatesOnDelete = (live: KubeObject) => at(live.spec, 'updateStrategy', 'type') === 'OnDelete';

const finished: Check = (live) => {
  const { kind, metadata, status } = live;
  if (kind === 'Job' && holds(live, 'Failed'))
    throw new Error(`job ${metadata.name} failed: ${condition(live, 'Failed')?.reason}`);
  if (kind === 'Pod' && status?.['phase'] === 'Failed') throw new Error(`pod ${metadata.name} failed`);
  if (kind === 'Job') return !holds(live, 'Complete') && 'Job in progress';
  return kind === 'Pod' && status?.['phase'] !== 'Succeeded' && 'Pod in progress';
};

const readiness: Record<string, Check> = {
  Deployment: (live) =>
    below(live, replicas(live), { Replicas: 'replicas', Updated: 'updatedReplicas' }) ||
    surplus(live) ||
    below(live, replicas(live), { Available: 'availableReplicas' }),
  StatefulSet(live) {
    const partition = Number(at(live.spec, 'updateStrategy', 'rollingUpdate', 'partition') ?? 0);
    return (
      !updatesOnDelete(live) &&
      (allReady(live) || below(live, replicas(live) - partition, { Updated: 'updatedReplicas' }))
    );
  },
  DaemonSet: (live) =>
    count(live, 'observedGeneration') === 0
      ? 'Missing .status.observedGeneration'
      : below(live, count(live, 'desiredNumberScheduled'), {
          Updated: 'updatedNumberScheduled',
          Available: 'numberAvailable',
        }),
  ReplicaSet: allReady,
  ReplicationController: allReady,
  Pod: (live) => !holds(live, 'Ready') && finished(live),
  PersistentVolumeClaim: ({ status }) => status?.['phase'] !== 'Bound' && 'PVC is not Bound',
  CustomResourceDefinition: (live) => !holds(live, 'Established') && 'CRD is not established',
};

const ready: Check = (live) => {
  const observed = live.status?.['observedGeneration'];
  if (observed !== undefined && observed !== live.metadata.generation)
    return `${live.kind} generation is ${live.metadata.generation}, but latest observed generation is ${observed}`;
  const check = readiness[live.kind];
  if (check) return check(live);
  return condition(live, 'Ready') && !holds(live, 'Ready') && 'Ready condition is not True';
};

async function waitFor(context: Context, targets: Target[], check: Check, ifMissing?: string): Promise<void> {
  const { kube, io, flags } = context;
  const pending = new Map<Target, { live?: KubeObject | undefined; problem?: string }>(
    targets.map((target) => [target, {}]),
  );
  const limit = deadline(kube, flags.duration('timeout'), () =>
    [...pending.values()].flatMap(({ live }) => (live && !live.metadata.deletionTimestamp ? live : [])),
  );
  try {
    for (;;) {
      for (const target of pending.keys()) {
        const live = await liveObject(context, target);
        const message = live ? check(live) : ifMissing;
        const name = `${target.resource.kind}/${target.namespace}/${target.name}`;
        const problem = `resource ${name} not ready. status: InProgress, message: ${message}`;
        if (message) pending.set(target, { live, problem });
        else pending.delete(target);
      }
      if (pending.size === 0) return;
      if (limit.expired()) {
        const problems = [...pending.values()].map(({ problem }) => problem);
        throw new Error([...problems, 'context deadline exceeded'].join('\n'));
      }
      await sleep(io.clock, pollMilliseconds, io.signal);
    }
  } catch (error) {
    const keyOf = ({ object, namespace, name }: Target) => ({ kind: qualifiedKind(object), namespace, name });
    io.onWaitFailure?.([...pending.keys()].map(keyOf));
    throw error;
  } finally {
    limit.cancel();
  }
}

export function waitUntilReady(context: Context, targets: Target[]): Promise<void> {
  const check: Check = (live) =>
    live.kind === 'Job' ? context.flags.bool('wait-for-jobs') && finished(live) : ready(live);
  return waitFor(context, targets, check, 'Resource not found');
}

/** A Job that is gone counts as finished: ttlSecondsAfterFinished may have deleted it. */
export const waitUntilFinished = (context: Context, targets: Target[]) => waitFor(context, targets, finished);
export const waitUntilDeleted = (context: Context, targets: Target[]) =>
  waitFor(context, targets, () => 'Resource scheduled for deletion');
