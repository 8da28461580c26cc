import type { Deployment, Pod, ReplicaSet } from '../../src/kubernetes/api/generated/types.ts';
import { type Check, isReady, type Look } from '../../src/lessons/check.ts';
import { count, eventsOf } from '../_helpers/queries.ts';

const deploymentPath = '/apis/apps/v1/namespaces/default/deployments/greeter';
const noDeployment =
  'There is no Deployment named greeter in the namespace default. Open greeter.yaml and press Apply.';

async function replicaSets(look: Look): Promise<ReplicaSet[]> {
  const deployment = await look.get<Deployment>(deploymentPath);
  if (!deployment) return [];
  const all = await look.list<ReplicaSet>('/apis/apps/v1/namespaces/default/replicasets');
  return all.filter((set) => set.metadata.ownerReferences?.some((owner) => owner.uid === deployment.metadata.uid));
}

async function pods(look: Look): Promise<Pod[]> {
  const uids = (await replicaSets(look)).map((set) => set.metadata.uid);
  const all = await look.list<Pod>('/api/v1/namespaces/default/pods');
  return all.filter(
    (pod) => !pod.metadata.deletionTimestamp && pod.metadata.ownerReferences?.some((owner) => uids.includes(owner.uid)),
  );
}

export const checks: Record<string, Check> = {
  'deployment-stored': async (look) => ((await look.get(deploymentPath)) ? true : noDeployment),

  'replicaset-found': async (look) => {
    const sets = await replicaSets(look);
    if (sets.length === 0) return 'The Deployment greeter has no ReplicaSet yet.';
    const name = look.answer?.split('/').at(-1);
    return (
      sets.some(({ metadata }) => metadata.name === name) ||
      `The Deployment owns no ReplicaSet named ${name}. Run kubectl get replicasets.`
    );
  },

  'pod-placed': async (look) => {
    const owned = await pods(look);
    if (owned.length === 0) return 'The Deployment greeter has no pods yet.';
    if (owned.some((pod) => pod.spec.nodeName)) return true;
    const deployment = await look.get<Deployment>(deploymentPath);
    const cpu = deployment?.spec?.template.spec?.containers[0]?.resources?.requests?.['cpu'];
    return `No greeter pod is scheduled yet. The pod template requests ${cpu ?? 'no'} CPUs.`;
  },

  'process-named': async (look) => {
    if (!(await pods(look)).some(isReady)) return 'No greeter pod is ready yet.';
    return (
      /^(\S*\/)?nginx(:|$)/i.test(look.answer ?? '') ||
      `PID 1 is not ${look.answer}. Read /proc/1/comm in the container.`
    );
  },

  'pod-replaced': async (look) => {
    if (!(await look.get(deploymentPath))) return noDeployment;
    const current = (await replicaSets(look)).find(
      (set) => (set.spec?.replicas ?? 0) > 0 && (set.status?.readyReplicas ?? 0) > 0,
    );
    if (!current) return 'No greeter pod is ready yet.';
    const created = (await eventsOf(look, current)).flatMap(
      ({ message = '' }) => /Created pod: (\S+)/.exec(message)?.[1] ?? [],
    );
    // Listed after the Events: an earlier list could still show the deleted pod as ready.
    const owned = (await pods(look)).filter(({ metadata }) =>
      metadata.ownerReferences?.some(({ uid }) => uid === current.metadata.uid),
    );
    if (created.every((name) => owned.some(({ metadata }) => metadata.name === name)))
      return 'All pods that the current ReplicaSet created still exist. Delete one.';
    return owned.filter(isReady).length >= (current.spec?.replicas ?? 1) || 'The replacement pod is not ready yet.';
  },

  'three-ready': async (look) => {
    const deployment = await look.get<Deployment>(deploymentPath);
    if (!deployment) return noDeployment;
    const desired = deployment.spec?.replicas ?? 0;
    if (desired < 3) return `The Deployment specifies ${count(desired, 'replica')}, not 3.`;
    const ready = (await pods(look)).filter(isReady).length;
    return ready >= 3 || `${ready} of 3 replicas are ready.`;
  },

  winter: async (look) => {
    const deployment = await look.get<Deployment>(deploymentPath);
    if (!deployment) return noDeployment;
    const desired = deployment.spec?.replicas ?? 1;
    if (desired > 0) return `The Deployment still specifies ${count(desired, 'replica')}.`;
    const remaining = (await pods(look)).length;
    return remaining === 0 || `Waiting for ${count(remaining, 'pod')} to be deleted.`;
  },
};
