import { expect, test } from 'vitest';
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
    /^stuck: .*the Deployment `web` and the Deployment `worker`.*too broad.*add `part: web`/,
  ],
  ['a worker with the same image', deployment('worker', 'web:1', { listeners: [] }), /^stuck: .*too broad/],
  ['another server on the same port', deployment('admin', 'httpd', serving), /^warning: .*`admin`.*different images/],
  ['a canary', deployment('canary', 'web:2', serving), /^ok: .*the Deployment `web` and the Deployment `canary`/],
  ['a canary with its own image', deployment('canary', 'next', serving, { track: 'canary' }), /^ok:/],
  ['a canary that is starting', deployment('canary', 'web:2', starting), /^waiting:/],
  ['a starting pod that declares the port', deployment('canary', 'next', declaring), /^waiting:/],
  ['a rollout to another image', deployment('web', 'next', serving, {}, 'web-2'), /^ok:/],
  [
    'a rollout to another port',
    deployment('web', 'web:2', { listeners: [tcp(81)] }, {}, 'web-2'),
    /^stuck: (?!.*too broad).*Make it listen on port 80/,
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
