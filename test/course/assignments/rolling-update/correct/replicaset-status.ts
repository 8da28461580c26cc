// On live reads, scales the new ReplicaSet up, and then the old ones down, going by their status.

import { controller, type KubeObject } from 'drydock';

const resolve = (value: number | string, replicas: number, round: (exact: number) => number) =>
  typeof value === 'number' ? value : round((Number.parseInt(value, 10) * replicas) / 100);

function hash(template: unknown): string {
  let sum = 0;
  for (const character of JSON.stringify(template)) sum = (sum * 31 + character.charCodeAt(0)) >>> 0;
  return sum.toString(36);
}

const available = (set: KubeObject) => Math.min(set.spec.replicas, set.status.availableReplicas ?? 0);

controller({
  name: 'rollout',
  watches: 'Deployment',
  owns: ['ReplicaSet'],
  async reconcile(deployment, api) {
    if (!deployment) return;
    const { replicas, selector, template, strategy } = deployment.spec;
    const { uid } = deployment.metadata;
    const most = replicas + resolve(strategy.rollingUpdate.maxSurge, replicas, Math.ceil);
    const least = replicas - resolve(strategy.rollingUpdate.maxUnavailable, replicas, Math.floor);
    const scale = (set: KubeObject, to: number) => api.update({ ...set, spec: { ...set.spec, replicas: to } });
    const name = `${deployment.metadata.name}-${hash(template)}`;
    const all = await api.list('ReplicaSet');
    const sets = all.filter((set) => set.metadata.ownerReferences?.some((owner: KubeObject) => owner.uid === uid));
    const current = sets.find((set) => set.metadata.name === name);
    const total = sets.reduce((sum, set) => sum + set.spec.replicas, 0);
    const target = Math.min(replicas, (current?.spec.replicas ?? 0) + Math.max(0, most - total));
    if (!current) {
      const spec = { replicas: target, selector, template };
      await api.create({ apiVersion: 'apps/v1', kind: 'ReplicaSet', metadata: { name }, spec }, { owner: deployment });
      return;
    }
    if (target > current.spec.replicas) await scale(current, target);
    let spare = Math.max(0, sets.reduce((sum, set) => sum + available(set), 0) - least);
    for (const old of sets.filter((set) => set !== current)) {
      const removed = Math.min(spare, available(old));
      const keep = available(old) - removed;
      if (keep < old.spec.replicas) await scale(old, keep);
      spare -= removed;
    }
  },
});
