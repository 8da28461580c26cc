// Scenario: a StatefulSet with a PVC per pod, and a single pod whose volume is provisioned where it is scheduled and
// moves with it.
//
// Invariants: no volume is attached to two nodes or bound to two PVCs.

import type { Item, Scenario } from './cluster-world.ts';

const core = '/api/v1/namespaces/default';
const apps = '/apis/apps/v1/namespaces/default';
const storage = '/apis/storage.k8s.io/v1';

const claimSpec = (storageClassName: string) => ({
  accessModes: ['ReadWriteOnce'],
  resources: { requests: { storage: '1Gi' } },
  storageClassName,
});
const containers = (image: string) => [
  { name: 'main', image, command: ['sleep', '86400'], volumeMounts: [{ name: 'data', mountPath: '/data' }] },
];
const workload = (kind: string, name: string, spec: object, podSpec: object = {}) => ({
  apiVersion: 'apps/v1',
  kind,
  metadata: { name, namespace: 'default' },
  spec: {
    selector: { matchLabels: { app: name } },
    template: {
      metadata: { labels: { app: name } },
      spec: { terminationGracePeriodSeconds: 1, containers: containers('busybox:1.36'), ...podSpec },
    },
    ...spec,
  },
});

export const volumeScenario: Scenario = {
  async user({ create, merge, remove, wait }) {
    const later = { provisioner: 'disk.csi.drydock.dev', volumeBindingMode: 'WaitForFirstConsumer' };
    await create(`${storage}/storageclasses`, { metadata: { name: 'later' }, ...later }, 'create StorageClass later');
    const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'moving' } }];
    const keeper = workload('Deployment', 'keeper', { replicas: 1, strategy: { type: 'Recreate' } }, { volumes });
    await create(`${apps}/deployments`, keeper, 'create Deployment keeper');
    await create(
      `${core}/persistentvolumeclaims`,
      { metadata: { name: 'moving' }, spec: claimSpec('later') },
      'create its claim',
    );
    const volumeClaimTemplates = [{ metadata: { name: 'data' }, spec: claimSpec('standard') }];
    const db = workload('StatefulSet', 'db', { replicas: 3, serviceName: 'db', volumeClaimTemplates });
    await create(`${apps}/statefulsets`, db, 'create StatefulSet db');
    await wait(12_000);
    const next = { spec: { template: { spec: { containers: containers('busybox:1.37') } } } };
    await merge(`${apps}/deployments/keeper`, next, 'roll keeper out');
    await merge(`${apps}/statefulsets/db`, { spec: { replicas: 2 } }, 'scale db to 2');
    await wait(8000);
    await remove(`${core}/pods/db-0`, 'delete db-0');
    await remove(`${core}/persistentvolumeclaims/data-db-2`, 'delete the claim that is left over');
    await wait(8000);
  },

  expected: {
    pods: ['db-0', 'db-1', 'keeper'],
    claims: ['data-db-0 Bound 1Gi', 'data-db-1 Bound 1Gi', 'moving Bound 1Gi'],
    // The third pod's volume was deleted with its PVC.
    volumes: ['default/data-db-0 Bound', 'default/data-db-1 Bound', 'default/moving Bound'],
    attached: 3,
  },

  async state(read) {
    const items = async (path: string): Promise<Item[]> => (await read(path)).items;
    const pods = (await items(`${core}/pods`)).filter(
      ({ metadata, status }) => status?.phase === 'Running' && !metadata.deletionTimestamp,
    );
    const claims = await items(`${core}/persistentvolumeclaims`);
    const volumes = await items('/api/v1/persistentvolumes');
    return {
      pods: pods.map(({ metadata }) => (metadata.labels.app === 'keeper' ? 'keeper' : metadata.name)).sort(),
      claims: claims
        .map(({ metadata, status }) => `${metadata.name} ${status?.phase} ${status?.capacity?.storage}`)
        .sort(),
      volumes: volumes
        .map(({ spec, status }) => `${spec.claimRef?.namespace}/${spec.claimRef?.name} ${status?.phase}`)
        .sort(),
      attached: (await items(`${storage}/volumeattachments`)).length,
    };
  },

  async violations(read) {
    const attachments: Item[] = (await read(`${storage}/volumeattachments`)).items;
    const claims: Item[] = (await read(`${core}/persistentvolumeclaims`)).items;
    return [
      ...twice(attachments.map(({ spec }) => spec.source.persistentVolumeName)).map(
        (name) => `${name} is attached twice`,
      ),
      ...twice(claims.flatMap(({ spec }) => spec.volumeName ?? [])).map((name) => `${name} serves two claims`),
    ];
  },
};

const twice = (names: readonly string[]): string[] => names.filter((name, at) => names.indexOf(name) !== at);
