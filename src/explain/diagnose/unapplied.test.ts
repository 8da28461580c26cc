import { expect, test } from 'vitest';
import { toBytes } from '../../base/lib/encoding/bytes.ts';
import { notableLines } from '../../kubernetes/cri/inspection.ts';
import { missedRule } from '../addons/proxies/missed-rules.ts';
import { conclude } from '../causes/render.ts';
import type { ProxiedRequest } from '../evidence/proxied-request.ts';
import { explainRequest } from '../request/explain-request.ts';
import {
  diagnose,
  diagnosisOf,
  fakeCluster,
  object,
  type PodOptions,
  pod,
  service,
  tcp,
} from '../testing/fake-cluster.ts';
import { recordBuild } from './pods/build-sources.ts';

const at = (time: number) => new Date(time).toISOString();
const image = (tag: string, id: string, created = 0) => ({ name: `docker.io/library/app:${tag}`, id, created });
/** It runs the image with the ID `old`. */
const web = (options: PodOptions = {}, argv = ['node', 'app.js']) =>
  pod('web', {
    listeners: [tcp(80)],
    containers: [{ name: 'main', argv, imageArgv: [], uid: 0, image: { id: 'old' } }],
    metadata: { creationTimestamp: at(10_000) },
    ...options,
  });

test('a rebuilt image shows on the pod, the Service and the URL', async () => {
  const stale = web({ images: [image('latest', 'new')] });
  expect(await diagnose([stale])).toMatch(/^warning: .*`app` was rebuilt/);
  expect(await diagnose([...service('web'), stale])).toMatch(/^warning: .*`app` was rebuilt/);
  const exchange = {
    ...{ method: 'GET', url: 'http://web/', authority: 'web', target: { address: 'web', port: 80 }, time: 0 },
    ...{ steps: [], notes: [], peer: { kind: 'Service', namespace: 'shop', name: 'web' }, response: { status: 200 } },
  };
  const why = await explainRequest(fakeCluster([...service('web'), stale]), [exchange], undefined, 'shop');
  expect(conclude(why)).toMatchObject({
    warning: true,
    sentence: expect.stringContaining('was rebuilt'),
  });
  expect(await diagnose([web({ images: [image('latest', 'old')] })])).toMatch(/^ok:/);
});

test('a later build under another tag is named, unless it was prepared or is in use', async () => {
  const built = (time: number) => web({ images: [image('latest', 'old'), image('2', 'new', time)] });
  expect(await diagnose([built(20_000)])).toMatch(/^warning: .*kubectl set image pod\/web -n shop main=app:2$/);
  expect(await diagnose([built(5000)])).toMatch(/^ok:/);
  expect(await diagnose([built(20_000), pod('canary', { container: { image: 'app:2' } })])).toMatch(/^ok:/);
  const initContainers = [{ name: 'migrate', image: 'app:2' }];
  expect(await diagnose([built(20_000), pod('job', { spec: { initContainers } })])).toMatch(/^ok:/);
});

test('a source file that was edited after the build is named', async () => {
  let content = 'first';
  const files = new Map([['/app/app.js', toBytes(content)]]);
  await recordBuild('/app', { imageId: 'old', command: 'docker build', files, read: async () => toBytes(content) });
  const running = web({ images: [image('latest', 'old')] });
  expect(await diagnose([running])).toMatch(/^ok:/);
  content = 'second';
  expect(await diagnose([running])).toMatch(/^warning: .*\/app\/app.js was edited.*docker build$/);
  content = 'first';
});

test.each([
  [{ waiting: { reason: 'ImagePullBackOff', message: 'not found' } }, 'has been built or loaded since'],
  [{ waiting: { reason: 'ErrImageNeverPull', message: 'not present' } }, 'has been built or loaded since'],
  [{ terminated: { exitCode: 1, reason: 'OOMKilled' } }, 'the next restart uses the new one'],
])('a build ends the failure %j', async (state, change) => {
  const text = await diagnose([web({ state, images: [image('latest', 'new')] })]);
  expect(text).toMatch(/^waiting: .*kubectl replace --force/);
  expect(text).toContain(change);
});

const nginx = ['/docker-entrypoint.sh', 'nginx'];
const python = ['python', 'app.py'];

test.each<[string, string[], string, boolean, { source?: string; log?: string }?]>([
  ['a server', nginx, 'app.conf', true],
  ['a server that reloaded', nginx, 'app.conf', false, { log: `${at(60_000)} Reloading` }],
  ['a server whose reload may have left the log', nginx, 'app.conf', false, { log: `${at(60_000)} GET\n`.repeat(200) }],
  ["a server's content", nginx, 'data.json', false],
  ['a read at startup', python, 'a.json', true, { source: 'with open("/cfg/a.json") as f:\n  a = f.read()' }],
  ['a read of another file', python, 'a.json', false, { source: 'version = open("VERSION").read()' }],
  ['a read in a handler', python, 'a.json', false, { source: 'def index():\n  return open("/cfg/a.json").read()' }],
  ['a read in a callback', ['node', 'a.js'], 'a.json', false, { source: 'app.get("/", () => fs.readFileSync(path))' }],
  ['an unknown program', ['/server'], 'a.json', false],
  ['a loop', ['sh', '-c', 'while cat /cfg/*; do sleep 1; done'], 'app.conf', false],
])('whether a changed file is a warning for %s', async (_, argv, key, warns, { source = '', log = '' } = {}) => {
  const config = object('ConfigMap', 'cfg', { data: { [key]: '' } }, { creationTimestamp: at(50_000) });
  const mounted = {
    spec: { volumes: [{ name: 'cfg', configMap: { name: 'cfg' } }] },
    container: { volumeMounts: [{ name: 'cfg', mountPath: '/cfg' }] },
    files: [{ name: 'main', paths: [], complete: true, lines: notableLines('/app/app.py', source) }],
    log,
  };
  expect(await diagnose([web(mounted, argv), config])).toMatch(
    warns ? /^warning: .*logged no reload/ : /^ok: .*until it restarts/,
  );
});

test.each([
  [{ app: 'wep' }, 'shop', /^warning: .*has no effect.*"matchLabels":\{"app":"web"\}/],
  [{ run: 'web' }, 'shop', /^warning: .*has `app=web`/],
  [{ app: 'web' }, 'default', /^warning: .*that pod is in shop/],
  [{ app: 'db' }, 'shop', /^ok:/],
  [{ app: 'web2' }, 'shop', /^ok:/],
  [{ app: 'web' }, 'staging', /^ok:/],
])('a policy for %j in %s that selects nothing', async (matchLabels, namespace, expected) => {
  const policy = object('NetworkPolicy', 'deny', { spec: { podSelector: { matchLabels } } }, { namespace });
  expect(await diagnose([web(), policy])).toMatch(expected);
});

const request = (path: string, fieldPath: string) =>
  ({
    ...{ time: 1000, host: 'web', path, flags: [], proxy: { namespace: 'shop', pod: 'web' } },
    route: { kind: '', namespace: 'shop', name: 'web', fieldPath },
  }) as unknown as ProxiedRequest;

test.each([
  [{ uri: { exact: '/api' } }, ['/api/users'], 'exact'],
  [{ uri: { prefix: '/api/*' } }, ['/api/users'], 'wildcard'],
  [{ uri: { regex: '/api/*' } }, ['/api/users'], 'wildcard'],
  [{ uri: { regex: '/api/.*' } }, ['/api'], undefined],
  [{ uri: { prefix: '/api' } }, ['/API/users'], 'case'],
  [{ headers: { user: { exact: 'ann' } } }, ['/'], undefined],
  [{ uri: { exact: '/api' } }, ['/', '/apiary', '/shop'], undefined],
])('the rule %j, when %j went elsewhere', (match, paths, expected) => {
  const route = object('VirtualService', 'web', { spec: { http: [{ match: [match] }, {}] } });
  const missed = paths.map((path) => request(path, 'spec.http[1]'));
  expect(missedRule(route, missed)).toEqual(expected && expect.objectContaining({ miss: expected }));
  expect(missedRule(route, [...missed, request('/api', 'spec.http[0].match[0]')])).toBeUndefined();
});

test('an exact rule beside a prefix rule for the same path is no mistake', () => {
  const http = [{ match: [{ uri: { exact: '/api' } }] }, { match: [{ uri: { prefix: '/api/' } }] }];
  const route = object('VirtualService', 'web', { spec: { http } });
  expect(missedRule(route, [request('/api/users', 'spec.http[1].match[0]')])).toBeUndefined();
});

test('a failing pod that its StatefulSet does not replace is the cause, and its new image is not called unused', async () => {
  const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'web', uid: 'set', controller: true }];
  const template = { spec: { containers: [{ name: 'main', image: 'app:2' }] } };
  const why = await diagnosisOf([
    web({
      metadata: { ownerReferences },
      state: { terminated: { exitCode: 137, reason: 'OOMKilled' } },
      images: [image('latest', 'old'), image('2', 'new', 20_000)],
    }),
    object('StatefulSet', 'web', { spec: { template } }, { uid: 'set', generation: 2, creationTimestamp: at(10_000) }),
  ]);
  expect(why?.cause?.text).toMatch(/^The pod is outdated/);
  expect(why?.fix?.command).toBe('kubectl delete pod web -n shop');
  const change = { path: 'spec.template.spec.containers[main].image', before: 'app', after: 'app:2' };
  expect(why?.cause?.evidence[0]).toMatchObject(change);
  expect(JSON.stringify(why)).not.toContain('later build');
});
