// Counts ready pods itself, moves one pod for each reconcile, polls during a rollout, and deletes empty ReplicaSets.

import { controller, type KubeObject } from 'drydock';

const resolve = (value: number | string, replicas: number, round: (exact: number) => number) =>
  typeof value === 'number' ? value : round((Number.parseInt(value, 10) * replicas) / 100);

function hash(template: unknown): string {
  let sum = 0;
  for (const character of JSON.stringify(template)) sum = (sum * 31 + character.charCodeAt(0)) >>> 0;
  return sum.toString(36);
}

const ownedBy = (owner: KubeObject) => (object: KubeObject) =>
  object.metadata.ownerReferences?.some((each: KubeObject) => each.uid === owner.metadata.uid);

const isServing = (pod: KubeObject) =>
  !pod.metadata.deletionTimestamp &&
  pod.status.conditions?.some((each: KubeObject) => each.type === 'Ready' && each.status === 'True');

controller({
  name: 'rollout',
  watches: 'Deployment',
  async reconcile(deployment, api) {
    if (!deployment) return;
    const again = { afterSeconds: 2 };
    const { replicas, template, selector, strategy } = deployment.spec;
    const name = `${deployment.metadata.name}-${hash(template)}`;
    const sets = (await api.list('ReplicaSet')).filter(ownedBy(deployment));
    const current = sets.find((set) => set.metadata.name === name);
    if (!current) {
      const spec = { replicas: 0, selector, template };
      await api.create({ apiVersion: 'apps/v1', kind: 'ReplicaSet', metadata: { name }, spec }, { owner: deployment });
      return again;
    }
    const step = (set: KubeObject, by: number) =>
      api.update({ ...set, spec: { ...set.spec, replicas: set.spec.replicas + by } }).then(() => again);
    const total = sets.reduce((sum, set) => sum + set.spec.replicas, 0);
    const most = replicas + resolve(strategy.rollingUpdate.maxSurge, replicas, Math.ceil);
    if (current.spec.replicas < replicas && total < most) return step(current, 1);
    const old = sets.filter((set) => set !== current);
    if (old.length === 0) return;
    const pods = (await api.list('Pod')).filter(isServing);
    const serving = (set: KubeObject) => Math.min(set.spec.replicas, pods.filter(ownedBy(set)).length);
    const least = replicas - resolve(strategy.rollingUpdate.maxUnavailable, replicas, Math.floor);
    const spare = sets.reduce((sum, set) => sum + serving(set), 0) > least;
    const victim = old.find((set) => serving(set) < set.spec.replicas) ?? old.find((set) => spare && serving(set) > 0);
    if (victim) return step(victim, -1);
    const empty = old.find((set) => set.spec.replicas === 0);
    if (empty) await api.delete(empty, { preconditions: { resourceVersion: empty.metadata.resourceVersion } });
    return again;
  },
});
