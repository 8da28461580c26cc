import { observationsOf } from '../../src/base/trace/fields.ts';
import { intentOf } from '../../src/base/trace/intents.ts';
import type { ReplicaSet } from '../../src/kubernetes/api/generated/types.ts';
import { type Check, isKill, isReady, type Look } from '../../src/lessons/check.ts';
import { count, eventsOf, podNamed, podsOf, running } from '../_helpers/queries.ts';

const replicaSet = (look: Look) => look.get<ReplicaSet>('/apis/apps/v1/namespaces/default/replicasets/worker');
const noReplicaSet = 'There is no ReplicaSet named worker. Press Reset to restore it.';

/** Milliseconds by which a reconcile may precede the trace record of the write that caused it. */
const traceSkew = 100;

/** The number of pods that the controller observed each time it replaced a deleted one. */
function observedCounts(look: Look): number[] {
  const deletion = look.trace
    .events({ gates: ['committed'], subject: { kind: 'Pod', namespace: 'default' }, afterSeq: look.began })
    .find(({ detail }) => detail.verb === 'delete');
  if (!deletion) return [];
  const reconciles = look.trace.events({
    gates: ['reconcile'],
    subject: { kind: 'ReplicaSet', name: 'worker' },
    afterSeq: look.began,
  });
  return reconciles.flatMap((reconcile) => {
    if (reconcile.time < deletion.time - traceSkew) return [];
    const { replicas, wanted } = observationsOf(reconcile);
    if (typeof replicas !== 'number' || typeof wanted !== 'number') return [];
    return replicas < wanted ? [replicas] : [];
  });
}

/** Whether there was a time since the lesson began in which no controller manager ran. */
function hadOutage(look: Look): boolean {
  const names = look.cluster
    .processes()
    .flatMap(({ name, role }) => (role === 'kube-controller-manager' ? [name] : []));
  const transitions = look.trace
    .events({ gates: ['process'], afterSeq: look.began })
    .filter((event) => names.includes(event.component) && intentOf(event, 'killed', 'running'));
  const runningNow = running(look, 'kube-controller-manager');
  // a process whose first event is a start was stopped when the lesson began
  const stopped = new Set(
    names.filter((name) => {
      const first = transitions.find(({ component }) => component === name);
      return first ? !isKill(first) : !runningNow.includes(name);
    }),
  );
  if (names.length > 0 && stopped.size === names.length) return true;
  return transitions.some((event) => {
    if (isKill(event)) stopped.add(event.component);
    else stopped.delete(event.component);
    return stopped.size === names.length;
  });
}

export const checks: Record<string, Check> = {
  'five-rowing': async (look) => {
    const set = await replicaSet(look);
    if (!set) return noReplicaSet;
    if (set.spec?.replicas !== 5) return `spec.replicas is ${set.spec?.replicas}, not 5.`;
    const ready = set.status?.readyReplicas ?? 0;
    return ready === 5 || `${ready} of 5 replicas are ready.`;
  },

  saw: async (look) => {
    if (!(await replicaSet(look))) return noReplicaSet;
    const observed = observedCounts(look);
    if (observed.length === 0) return 'The controller has not replaced a pod yet. Delete one.';
    const answer = Number.parseInt(look.answer ?? '', 10);
    if (Number.isNaN(answer)) return 'Enter the number in digits.';
    return (
      observed.includes(answer) ||
      `The controller did not observe ${count(answer, 'pod')}. Enter the current count from the timeline, not the desired one.`
    );
  },

  'surplus-gone': async (look) => {
    const deleted = (await eventsOf(look, await replicaSet(look))).some(
      ({ reason, message }) => reason === 'SuccessfulDelete' && message?.endsWith(' extra-worker'),
    );
    if (deleted) return true;
    const pod = await podNamed(look, 'extra-worker');
    if (!pod) return 'There is no pod named extra-worker yet.';
    return pod.metadata.labels?.['app'] === 'worker'
      ? 'The pod matches the selector. If the controller deleted another pod instead, delete this one and create it again.'
      : 'The pod does not have the label app=worker. Delete it and create it with the label.';
  },

  asleep: async (look) => {
    const [name] = running(look, 'kube-controller-manager');
    if (name) return `${name} is still running. Select it and press Kill.`;
    if ((await replicaSet(look))?.spec?.replicas !== 4) return 'Scale the ReplicaSet to 4.';
    const { length } = await podsOf(look, 'worker');
    return length < 4 || `${length} worker pods exist. Delete pods until 3 remain.`;
  },

  awake: async (look) => {
    if (!hadOutage(look)) return 'Kill both controller managers first.';
    if (running(look, 'kube-controller-manager').length === 0)
      return 'Both controller managers are stopped. Start one.';
    if ((await replicaSet(look))?.spec?.replicas !== 4) return 'Scale the ReplicaSet to 4.';
    const pods = await podsOf(look, 'worker');
    const ready = pods.filter(isReady).length;
    return (
      (ready === 4 && pods.length === 4) ||
      `${ready} of 4 pods are ready. A controller manager takes about 15 seconds to become active.`
    );
  },

  'set-free': async (look) => {
    const orphans = (await podsOf(look, 'worker')).filter(
      (pod) => isReady(pod) && !pod.metadata.ownerReferences?.length,
    );
    const set = await replicaSet(look);
    if (set?.metadata.deletionTimestamp && running(look, 'kube-controller-manager').length === 0)
      return 'The deletion is waiting for the garbage collector. Start a controller manager.';
    if (set) return 'The ReplicaSet still exists. Before you delete it, find the option that keeps its pods.';
    return (
      orphans.length >= 4 ||
      `The ReplicaSet left ${count(orphans.length, 'orphaned pod')}, not 4. Deletion cascades by default. Recreate the ReplicaSet or press Reset.`
    );
  },
};
