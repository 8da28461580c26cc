import type {
  PersistentVolume,
  PersistentVolumeClaim,
  PodSpec,
  ReplicaSet,
} from '../../src/kubernetes/api/generated/types.ts';
import { parseQuantity } from '../../src/kubernetes/api/quantity.ts';
import { type Check, isReady, type Look } from '../../src/lessons/check.ts';
import { count, eventsOf, podsOf } from '../_helpers/queries.ts';

const pvcNamed = (look: Look, name: string) =>
  look.get<PersistentVolumeClaim>(`/api/v1/namespaces/default/persistentvolumeclaims/${name}`);

const usesPvc = (spec: PodSpec | undefined, pvc: string) =>
  spec?.volumes?.some(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName === pvc);

const podsUsing = async (look: Look, app: string, pvc: string) =>
  (await podsOf(look, app)).filter(({ spec }) => usesPvc(spec, pvc));

/** The names of a Deployment's past and present pods that use the PVC, from the Events of its ReplicaSets. */
async function createdPods(look: Look, deployment: string, pvc: string): Promise<string[]> {
  const replicaSets = await look.list<ReplicaSet>('/apis/apps/v1/namespaces/default/replicasets');
  const owned = replicaSets.filter(
    ({ metadata, spec }) =>
      metadata.ownerReferences?.some(({ name }) => name === deployment) && usesPvc(spec?.template?.spec, pvc),
  );
  const events = await Promise.all(owned.map((replicaSet) => eventsOf(look, replicaSet)));
  return events.flat().flatMap(({ message }) => /Created pod: (\S+)/.exec(message ?? '')?.[1] ?? []);
}

export const checks: Record<string, Check> = {
  claimed: async (look) => {
    const pvc = await pvcNamed(look, 'journal-data');
    if (!pvc) return 'There is no PVC named journal-data. Apply volumes-pvc.yaml.';
    const pods = await podsUsing(look, 'journal', 'journal-data');
    if (pods.length === 0)
      return 'No journal pod uses the PVC. If volumes-journal.yaml still uses an emptyDir, change and apply it.';
    return pods.some(isReady) || `The PVC is ${pvc.status?.phase}. The container starts once the volume is mounted.`;
  },

  remembered: async (look) => {
    const current = (await podsOf(look, 'journal')).find(isReady)?.metadata.name;
    if (!current) return 'No journal pod is ready.';
    const created = await createdPods(look, 'journal', 'journal-data');
    return created.some((name) => name !== current) || `${current} is the first pod to use this PVC. Delete it.`;
  },

  'left-word': async (look) => {
    if (!(await look.get('/apis/apps/v1/namespaces/default/deployments/db')))
      return 'There is no Deployment named db. Apply volumes-db.yaml.';
    // An earlier version of the lesson ran Redis, whose client prints strings in quotes.
    const name = (look.answer ?? '').replace(/^pod\/|"/g, '');
    if (!(await createdPods(look, 'db', 'db-data')).includes(name))
      return `No pod named ${name} has used the PVC db-data.`;
    const pods = await podsUsing(look, 'db', 'db-data');
    if (pods.some(({ metadata }) => metadata.name === name))
      return `${name} is still running. Delete it, and read the value from its replacement.`;
    return pods.some(isReady) || 'The replacement pod is not ready yet.';
  },

  held: async (look) => {
    const pvc = await pvcNamed(look, 'journal-data');
    if (!pvc)
      return 'There is no PVC named journal-data. Apply volumes-pvc.yaml, and start a journal pod before you delete it.';
    if (!pvc.metadata.deletionTimestamp) return 'The PVC journal-data has not been deleted yet.';
    return (await podsUsing(look, 'journal', 'journal-data')).length > 0 || 'No pod uses the PVC any more.';
  },

  kept: async (look) => {
    const pvc = await pvcNamed(look, 'db-data');
    const volumes = await look.list<PersistentVolume>('/api/v1/persistentvolumes');
    if (pvc) {
      const volume = volumes.find(({ metadata }) => metadata.name === pvc.spec?.volumeName);
      if (!volume) return 'The PVC db-data is not bound yet.';
      const state = pvc.metadata.deletionTimestamp
        ? `is terminating, and used by ${count((await podsOf(look, 'db')).length, 'pod')}`
        : 'still exists';
      return `The PVC db-data ${state}. Its PV has the reclaim policy ${volume.spec?.persistentVolumeReclaimPolicy}.`;
    }
    const retained = volumes.filter(
      ({ spec }) => spec?.claimRef?.name === 'db-data' && spec.persistentVolumeReclaimPolicy === 'Retain',
    );
    if (retained.length === 0)
      return 'The PVC is deleted and there is no retained PV. Apply volumes-db.yaml again, and change the PV first.';
    return retained.some(({ status }) => status?.phase === 'Released') || 'The PV is not released yet.';
  },

  'shared-claim': async (look) => {
    const pvc = await pvcNamed(look, 'uploads');
    if (!pvc) return 'There is no PVC named uploads.';
    const { accessModes = [], resources } = pvc.spec ?? {};
    const again = 'Delete the PVC, and create it again.';
    if (!accessModes.includes('ReadWriteMany'))
      return `${accessModes.join(' and ')} does not let pods on several nodes write. ${again}`;
    const size = resources?.requests?.['storage'] ?? '0';
    if (parseQuantity(size).nanos < parseQuantity('200Mi').nanos) return `${size} is less than 200Mi. ${again}`;
    if (pvc.status?.phase === 'Bound') return true;
    return 'The PVC is not bound yet. If that lasts, compare its class with kubectl get storageclass.';
  },
};
