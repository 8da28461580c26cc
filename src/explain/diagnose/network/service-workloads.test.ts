import { expect, test } from 'vitest';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { diagnose, type Fixture, object, type PodOptions, pod, service, tcp } from '../../testing/fake-cluster.ts';

const ownedBy = (kind: string, name: string) => ({
  ownerReferences: [{ apiVersion: 'apps/v1', kind, name, uid: name, controller: true }],
});

function deployment(name: string, image: string, options: PodOptions, labels = {}, revision = `${name}-1`) {
  const metadata = { labels: { app: 'shop', part: name, ...labels }, ...ownedBy('ReplicaSet', revision) };
  const spec = { template: { spec: { containers: [{ name: 'main', image, ...options.container }] } } };
  return [
    object('Deployment', name, { spec }),
    object('ReplicaSet', revision, { spec }, ownedBy('Deployment', name)),
    pod(`${revision}-a`, { ...options, metadata, container: { image, ...options.container } }),
  ];
}

const serving = { listeners: [tcp(80)] };
const starting = { listeners: [], time: 5000 };
const declaring = { ...starting, container: { ports: [{ containerPort: 80 }] } };

test.each<[string, Fixture[], RegExp]>([
  [
    'a worker that has just started',
    deployment('worker', 'busybox', starting),
    /^stuck: .*the Deployment `web` and the Deployment `worker`.*only those pods have\. Otherwise/,
  ],
  ['a worker with the same image', deployment('worker', 'web:1', { listeners: [] }), /^stuck: .*only those pods have/],
  ['another server on the same port', deployment('admin', 'httpd', serving), /^warning: .*`admin`.*different images/],
  ['a canary', deployment('canary', 'web:2', serving), /^ok:/],
  ['a canary with its own image', deployment('canary', 'next', serving, { track: 'canary' }), /^ok:/],
  ['a canary that is starting', deployment('canary', 'web:2', starting), /^waiting:/],
  ['a starting pod that declares the port', deployment('canary', 'next', declaring), /^waiting:/],
  ['a rollout to another image', deployment('web', 'next', serving, {}, 'web-2'), /^ok:/],
  [
    'a rollout to another port',
    deployment('web', 'web:2', { listeners: [tcp(81)] }, {}, 'web-2'),
    /^stuck: (?!.*only those pods have).*make the program listen on 80/,
  ],
])('a Service that also selects %s', async (_, other, expected) => {
  expect(await diagnose([...service('shop'), ...deployment('web', 'web:1', serving), ...other])).toMatch(expected);
});

test.each([
  ['b', /^warning: .*separate PVCs \(`a` and `b`\)/],
  ['a', /^ok:/],
])('a Service for two workloads with one image, and the PVCs a and %s', async (claim, expected) => {
  const database = (name: string, claimName: string, revision?: string) => {
    const spec = { volumes: [{ name: 'data', persistentVolumeClaim: { claimName } }] };
    return deployment(name, 'redis', { ...serving, spec }, {}, revision);
  };
  const fixtures = [...service('shop'), ...database('one', 'a'), ...database('two', claim)];
  expect(await diagnose(fixtures)).toMatch(expected);
  const [, ...secondReplica] = database('one', 'a', 'one-2');
  expect(await diagnose([...fixtures, ...secondReplica])).toMatch(expected);
});

test('a selector replaces the addresses of applied Endpoints', async () => {
  const applied = JSON.stringify({ subsets: [{ addresses: [{ ip: '10.0.0.9' }] }] });
  const annotations = { 'kubectl.kubernetes.io/last-applied-configuration': applied };
  const fixtures = [...service('db'), object('Endpoints', 'db', {}, { annotations })];
  expect(await diagnose([...fixtures, pod('db', starting)])).toMatch(
    /^stuck: .*applied with 10.0.0.9.*selector `app=db`.*pods that match: db\..*remove the selector/,
  );
  expect(await diagnose(fixtures)).toMatch(/^stuck: .*pods that match: none/);
  expect(await diagnose([...fixtures, pod('db', serving)])).toMatch(/^ok: /);
});

test('a pod without a socket that has just crashed is not said to be starting', async () => {
  const crashed = pod('db', { ...starting, log: 'ValueError: bad port' });
  const terminated = { exitCode: 1, reason: 'Error', finishedAt: new Date(0).toISOString() };
  (crashed as Pod).status!.containerStatuses![0]!.lastState = { terminated };
  const text = await diagnose([...service('db'), crashed]);
  expect(text).toMatch(/restarted after a crash. It last exited with code 1.*bad port/);
  expect(text).not.toContain('starting');
});
