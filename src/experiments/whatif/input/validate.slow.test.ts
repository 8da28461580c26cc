// What needs a simulation: the API server's errors, and that the objects made from files really run.

import { expect, test } from 'vitest';
import { createSimulator } from '../experiment/create-simulator.ts';
import { manifestText, scenarioOfFile } from '../testing/files.ts';
import { barePod, claim, claimSpec, deployment, object, service, statefulSet } from '../testing/scenarios.ts';

const simulator = createSimulator();

async function errorsOf(objects: object[]): Promise<string[]> {
  const message = await scenarioOfFile(manifestText(objects), {}, simulator).then(
    () => '',
    (error: Error) => error.message,
  );
  return message.split('\n').filter((line) => line.includes('app.yaml'));
}

test('all errors come at once, with the name of their file', async () => {
  const nodePort = { type: 'NodePort', ports: [{ port: 80, nodePort: 30080 }] };
  const errors = await errorsOf([
    deployment('negative', { replicas: -1 }),
    deployment('typo', { spec: { replica: 2 } }),
    deployment('mistyped', { spec: { template: 'none' } }),
    { ...deployment('misspelt'), kind: 'Deploymnet' },
    object('policy/v1beta1', 'PodDisruptionBudget', 'removed'),
    object('extensions/v1beta1', 'Ingress', 'removed'),
    service('first', nodePort),
    service('second', nodePort),
    service('address', { clusterIP: 'none' }),
    { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'owned', ownerReferences: [null], finalizers: 'x' } },
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'number', namespace: 7 } },
    object('example.com/v1', 'Unknown', 'fine', { anything: true }),
  ]);
  const expected = [
    /\(Invalid\).*"negative" is invalid: spec.replicas: Invalid value: -1/,
    /\(BadRequest\).*unknown field "spec.replica"/,
    /cannot unmarshal string/,
    /no matches for kind "Deploymnet"/,
    /no matches for kind "PodDisruptionBudget" in version "policy\/v1beta1"/,
    /no matches for kind "Ingress" in version "extensions\/v1beta1"/,
    /"second" is invalid.*already allocated/,
    /"address" is invalid/,
    /Pod.*cannot unmarshal/,
    /cannot unmarshal number/,
  ];
  expect(errors).toEqual(expected.map((pattern) => expect.stringMatching(pattern)));
});

test('a custom resource is checked against a definition in the input', async () => {
  const openAPIV3Schema = { type: 'object', properties: { size: { type: 'integer' } } };
  const versions = [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema } }];
  const spec = { group: 'example.com', scope: 'Namespaced', names: { kind: 'Cache', plural: 'caches' }, versions };
  const errors = await errorsOf([
    object('example.com/v1', 'Cache', 'good', { size: 1 }),
    object('example.com/v1', 'Cache', 'bad', { size: 'large' }),
    object('apiextensions.k8s.io/v1', 'CustomResourceDefinition', 'caches.example.com', { spec }),
    object('example.com/v1', 'DefinedElsewhere', 'fine'),
  ]);
  expect(errors).toEqual([expect.stringMatching(/"bad" is invalid: size/)]);
});

test('placeholders and assumed storage let every pod become Ready', async () => {
  const using = (claimName: string) => ({ volumes: [{ name: 'data', persistentVolumeClaim: { claimName } }] });
  const volume = (name: string, source: object) =>
    object('v1', 'PersistentVolume', name, {
      spec: { capacity: { storage: '1Gi' }, accessModes: ['ReadWriteOnce'], ...source },
    });
  const storageClass = (name: string, provisioner: string) =>
    object('storage.k8s.io/v1', 'StorageClass', name, { provisioner, volumeBindingMode: 'WaitForFirstConsumer' });
  const env = [{ name: 'A', valueFrom: { secretKeyRef: { name: 'login', key: 'password' } } }];
  const snapshot = { apiGroup: 'snapshot.storage.k8s.io', kind: 'VolumeSnapshot', name: 'last' };
  const volumeClaimTemplates = [{ metadata: { name: 'data' }, spec: claimSpec({ storageClassName: 'gp3' }) }];
  const input = [
    barePod('bare', {
      pod: { serviceAccountName: 'a', priorityClassName: 'b', runtimeClassName: 'c' },
      container: { env },
    }),
    storageClass('gp3', 'ebs.csi.aws.com'),
    statefulSet('db', { replicas: 2, spec: { volumeClaimTemplates } }),
    claim('restored', { dataSource: snapshot }),
    deployment('restored', { pod: using('restored') }),
    claim('media', { storageClassName: 'efs', accessModes: ['ReadWriteMany'] }),
    deployment('media', { replicas: 3, pod: using('media') }),
    volume('exports', { nfs: { server: 'files', path: '/' } }),
    claim('exports', { volumeName: 'exports' }),
    deployment('exports', { replicas: 3, pod: using('exports') }),
    storageClass('local-path', 'rancher.io/local-path'),
    claim('local', { storageClassName: 'local-path' }),
    deployment('local', { pod: using('local') }),
  ];
  const scenario = await scenarioOfFile(input, {}, simulator);
  const storage = scenario.assumptions.filter(({ type }) => type !== 'dependencyExists');
  expect(storage.map(({ object, type }) => `${object.name} ${type}`)).toEqual([
    'db networkDisk',
    'restored networkDisk',
    'media sharedVolume',
    'exports sharedVolume',
  ]);
  await simulator.load(scenario);
  const outcomes = Object.entries(await simulator.experiment({ seed: 1 }, []));
  expect(outcomes.filter(([, { verdict }]) => verdict !== 'unaffected')).toEqual([]);
  expect(scenario.workloads).toHaveLength(6);
});
