import type { CustomResourceDefinition, ObjectMeta, Pod } from '../../src/kubernetes/api/generated/types.ts';
import { type Check, isReady, type Look, type Verdict } from '../../src/lessons/check.ts';
import { validates } from '../_helpers/crd.ts';
import { criterion, must } from '../_helpers/criteria.ts';
import { count, has } from '../_helpers/queries.ts';

interface WorkerPool {
  metadata: ObjectMeta;
  spec?: { replicas?: number };
  status?: { replicas?: number };
}

/** A check of the WorkerPool, given the pods that it owns and all pods. Terminating pods are left out. */
const onPool =
  (check: (pool: WorkerPool, owned: Pod[], all: Pod[]) => Verdict): Check =>
  async (look) => {
    const pool = await look.get<WorkerPool>('/apis/example.com/v1/namespaces/default/workerpools/transcoder');
    if (!pool)
      return 'The WorkerPool transcoder does not exist. Write it in workerpool-transcoder.yaml, and apply that.';
    const pods = await look.list<Pod>('/api/v1/namespaces/default/pods');
    const all = pods.filter(({ metadata }) => !metadata.deletionTimestamp);
    const owned = all.filter(({ metadata }) => metadata.ownerReferences?.some(({ uid }) => uid === pool.metadata.uid));
    return check(pool, owned, all);
  };

async function crdOf(look: Look, kind: string): Promise<CustomResourceDefinition | undefined> {
  const crds = await look.list<CustomResourceDefinition>('/apis/apiextensions.k8s.io/v1/customresourcedefinitions');
  return crds.find(({ spec }) => spec.names.kind === kind);
}

const queues = { apiVersion: 'example.com/v1', kind: 'Queue', plural: 'queues', namespace: 'default' };
const validSpecs = [{ capacity: 1 }, { capacity: 2, overflow: 'reject' }, { capacity: 1e9, overflow: 'drop-oldest' }];
const invalidSpecs = {
  'no capacity': { overflow: 'reject' },
  'a capacity of 0': { capacity: 0 },
  'a capacity of -1': { capacity: -1 },
  'a capacity of 1.5': { capacity: 1.5 },
  'text as its capacity': { capacity: 'many' },
  'a number as its overflow': { capacity: 1, overflow: 1 },
  'an empty overflow': { capacity: 1, overflow: '' },
  'the overflow rejected': { capacity: 1, overflow: 'rejected' },
  'the overflow no-drop-oldest': { capacity: 1, overflow: 'no-drop-oldest' },
};

export const checks: Record<string, Check> = {
  word: async (look) => {
    const crd = await crdOf(look, 'WorkerPool');
    if (!crd) return 'No CRD defines the kind WorkerPool. Apply workerpool-crd.yaml.';
    return has(crd, 'Established') || 'The CRD exists, but is not established yet.';
  },

  wish: onPool(
    ({ spec }) => spec?.replicas === 3 || `The WorkerPool specifies ${count(spec?.replicas ?? 0, 'replica')}.`,
  ),

  boats: onPool((_, owned, all) => {
    if (owned.length === 0)
      return all.some(({ metadata }) => metadata.labels?.['pool'] === 'transcoder')
        ? 'The pods with the label pool=transcoder have no owner reference to the WorkerPool.'
        : 'The WorkerPool has no pods. Open workerpool-controller.ts and press Run.';
    const ready = owned.filter(isReady).length;
    return ready >= 3 || `${ready} of 3 pods are ready.`;
  }),

  fewer: onPool(
    ({ spec }, { length }) =>
      (spec?.replicas === 1 && length === 1) ||
      `The WorkerPool specifies ${count(spec?.replicas ?? 0, 'replica')} and has ${count(length, 'pod')}.`,
  ),

  reported: onPool(({ status }, { length }) => {
    if (status?.replicas === undefined) return 'The WorkerPool has no status.replicas yet.';
    if (length === 0) return 'The WorkerPool has no pods. Scale it to at least one replica.';
    return (
      status.replicas === length ||
      `status.replicas is ${status.replicas}, but the WorkerPool has ${count(length, 'pod')}.`
    );
  }),

  'own-crd': criterion(async (look) => {
    const crd = await crdOf(look, 'Queue');
    must(crd, 'No CRD defines the kind Queue.');
    must(
      crd.metadata.name === 'queues.example.com' && crd.spec.scope === 'Namespaced',
      'Queue needs the plural queues, the group example.com and the scope Namespaced. Delete the CRD to change them.',
    );
    must(
      crd.spec.versions.some(({ name, served }) => name === 'v1' && served),
      'The CRD does not serve the version v1.',
    );
    must(has(crd, 'Established'), 'The CRD exists, but is not established yet.');
    await validates(look, queues, validSpecs, invalidSpecs);
  }),
};
