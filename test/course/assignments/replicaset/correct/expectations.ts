// Reads the cache, and does not act again until it shows the pods that were created. Deletions need no expectations,
// because repeating them selects the same pods.

import { controller, type KubeObject } from 'drydock';

const isActive = (pod: KubeObject) =>
  !pod.metadata.deletionTimestamp && pod.status.phase !== 'Failed' && pod.status.phase !== 'Succeeded';
const isReady = (pod: KubeObject) =>
  pod.status.conditions?.some((each: KubeObject) => each.type === 'Ready' && each.status === 'True');

/** The pods that were created but not yet seen in the cache: the owner's UID by the pod's name. */
const expected = new Map<string, string | undefined>();

controller({
  name: 'replicaset',
  watches: 'ReplicaSet',
  owns: ['Pod'],
  async reconcile(set, api) {
    if (!set) return;
    const { name, uid } = set.metadata;
    const all = api.cached('Pod');
    const own = all.filter((pod) => pod.metadata.ownerReferences?.some((owner: KubeObject) => owner.uid === uid));
    for (const [pod, owner] of expected) {
      if (owner !== uid) continue;
      const isCached = own.some((each) => each.metadata.name === pod);
      if (!isCached && (await api.get('Pod', pod))) return;
      expected.delete(pod);
    }
    const pods = own.filter(isActive);
    const { metadata, spec } = set.spec.template;
    const draft = { apiVersion: 'v1', kind: 'Pod', metadata: { ...metadata, generateName: `${name}-` }, spec };
    for (let count = pods.length; count < set.spec.replicas; count++)
      expected.set((await api.create(draft, { owner: set })).metadata.name, uid);
    pods.sort((a, b) => a.metadata.name.localeCompare(b.metadata.name));
    for (const pod of pods.slice(set.spec.replicas)) await api.delete(pod);
    const status = { ...set.status, replicas: pods.length, readyReplicas: pods.filter(isReady).length };
    await api.updateStatus({ ...set, status });
  },
});
