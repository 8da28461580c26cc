// Keeps no state: every reconcile lists the pods from the API server, which sorts them by name.

import { controller, type KubeObject } from 'drydock';

const isActive = (pod: KubeObject) =>
  !pod.metadata.deletionTimestamp && pod.status.phase !== 'Failed' && pod.status.phase !== 'Succeeded';
const isReady = (pod: KubeObject) =>
  pod.status.conditions?.some((each: KubeObject) => each.type === 'Ready' && each.status === 'True');

controller({
  name: 'replicaset',
  watches: 'ReplicaSet',
  owns: ['Pod'],
  async reconcile(set, api) {
    if (!set) return;
    const { name, uid } = set.metadata;
    const all = await api.list('Pod');
    const own = all.filter((pod) => pod.metadata.ownerReferences?.some((owner: KubeObject) => owner.uid === uid));
    const pods = own.filter(isActive);
    const { metadata, spec } = set.spec.template;
    const draft = { apiVersion: 'v1', kind: 'Pod', metadata: { ...metadata, generateName: `${name}-` }, spec };
    for (let count = pods.length; count < set.spec.replicas; count++) await api.create(draft, { owner: set });
    for (const pod of pods.slice(set.spec.replicas)) await api.delete(pod);
    const status = { ...set.status, replicas: pods.length, readyReplicas: pods.filter(isReady).length };
    await api.updateStatus({ ...set, status });
  },
});
