// The arithmetic of upstream's Deployment controller, on live reads. It takes status.availableReplicas at face value, and
// limits a scale-down by the requested pods instead.

import { controller, type KubeObject } from 'drydock';

const resolve = (value: number | string, replicas: number, round: (exact: number) => number) =>
  typeof value === 'number' ? value : round((Number.parseInt(value, 10) * replicas) / 100);

function hash(template: unknown): string {
  let sum = 0;
  for (const character of JSON.stringify(template)) sum = (sum * 31 + character.charCodeAt(0)) >>> 0;
  return sum.toString(36);
}

const available = (set: KubeObject) => set.status.availableReplicas ?? 0;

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
    if (target > current.spec.replicas) return void (await scale(current, target));
    let removable = total - least - (current.spec.replicas - available(current));
    if (removable <= 0) return;
    const old = sets.filter((set) => set !== current && set.spec.replicas > 0);
    for (const [index, set] of old.entries()) {
      const unhealthy = Math.min(removable, set.spec.replicas - available(set));
      if (unhealthy < 0) return;
      if (unhealthy > 0) old[index] = await scale(set, set.spec.replicas - unhealthy);
      removable -= unhealthy;
    }
    let spare = [...old, current].reduce((sum, set) => sum + available(set), 0) - least;
    for (const set of old) {
      const removed = Math.min(spare, set.spec.replicas);
      if (removed <= 0) continue;
      await scale(set, set.spec.replicas - removed);
      spare -= removed;
    }
  },
});
