import { expect, test } from 'vitest';
import { addonStateKey } from '../../kubernetes/api/addon-state.ts';
import type { Pod } from '../../kubernetes/api/generated/types.ts';
import { conclude } from '../causes/render.ts';
import { examplePath } from '../packet-path/example.ts';
import type { Hop } from '../packet-path/model.ts';
import { type Fixture, fakeCluster, object, pod, service, tcp } from '../testing/fake-cluster.ts';
import { explainRequest } from './explain-request.ts';
import { observedIn } from './from-pod.ts';
import type { Exchange } from './model.ts';

async function explainGet(outcome: Partial<Exchange>, ...others: Fixture[]) {
  const client = pod('client') as Pod;
  const reader = fakeCluster([client, ...service('web'), pod('web', { listeners: [tcp(80)] }), ...others]);
  const sent = { method: 'GET', url: 'http://web/', authority: 'web', target: tcp(80, 'web'), time: reader.now };
  return conclude(await explainRequest(reader, [{ ...sent, steps: [], notes: [], ...outcome }], client, 'shop'));
}

test.each<[Hop['phase'], object]>([
  ['dns', {}],
  ['request', { address: '10.96.0.7' }],
  ['reply', { address: '10.96.0.7', connected: true }],
  ['reply', { address: '10.96.0.7', connected: true, status: 200 }],
])('a drop between nodes is the cause: %s %j', async (phase, progress) => {
  const hops: Hop[] = [{ phase, kind: 'router', label: '', description: 'The link is down.', failure: 'dropped' }];
  const client = { lookups: [], conntrack: [], connected: false, timedOut: true, error: 'timed out', ...progress };
  expect(await explainGet(observedIn({ ...examplePath, hops, client }))).toMatchObject({
    state: 'failed',
    sentence: expect.stringContaining('The link is down.'),
    fix: { command: 'kubectl get nodes -o wide' },
  });
});

test('a refused connection to pods whose sockets are unknown suggests the targetPort', async () => {
  const ports = [{ port: 80, targetPort: 9090 }];
  const reader = fakeCluster([...service('web', { ports }), pod('web')]);
  const exchange: Exchange = {
    method: 'GET',
    url: 'http://web/',
    authority: 'web',
    target: tcp(80, 'web'),
    time: reader.now,
    peer: { kind: 'Service', namespace: 'shop', name: 'web' },
    failure: { layer: 'connect', message: 'connection refused' },
    steps: [],
    notes: [],
  };
  const { findings } = await explainRequest(reader, [exchange], undefined, 'shop');
  expect(findings).toMatchObject([{ type: 'targetPortMayBeClosed', basis: 'inferred', port: 9090 }]);
});

const response = { status: 200 };

test('a success has a warning only if other endpoints would refuse it', async () => {
  const other = (port: number) => pod('other', { metadata: { labels: { app: 'web' } }, listeners: [tcp(port)] });
  expect(await explainGet({ response }, other(5432))).toMatchObject({ warning: true, about: { kind: 'Service' } });
  expect((await explainGet({ response }, other(80))).warning).toBeUndefined();
});

test("a success whose path was discarded has the Ingress's warning and advice", async () => {
  const log =
    '10.0.0.1 "GET /shop/a.css HTTP/1.1" 200 5 10.244.1.2:80 [shop/site/web] 120 0.1 http://web "/" "0.1" "-" "a1"';
  const labels = { 'app.kubernetes.io/component': 'controller' };
  const annotations = { 'nginx.ingress.kubernetes.io/rewrite-target': '/' };
  const data = { 'ingress-nginx': '{"state":"enabled","generation":1}' };
  const why = await explainGet(
    { response, requestId: 'a1' },
    pod('nginx', { metadata: { namespace: 'ingress-nginx', labels }, log }),
    object('Ingress', 'site', { spec: { rules: [{ http: { paths: [{ path: '/shop' }] } }] } }, { annotations }),
    object('ConfigMap', addonStateKey.name, { data }, addonStateKey),
  );
  expect(why).toMatchObject({ state: 'ok', warning: true, about: { kind: 'Ingress' } });
  expect(why.fix?.text).toContain('capture the rest of the path: /shop(/|$)(.*) with the target /$2.');
});

test.each([
  ['web', 'no ingress controller has claimed it'],
  ['certificates', 'the Secret `absent`'],
])('of the faults of an Ingress for the Service %s, that of its backend explains no handshake', async (name, cause) => {
  const paths = [{ backend: { service: { name, port: { number: 80 } } } }];
  const spec = { rules: [{ host: 'web', http: { paths } }], tls: [{ secretName: 'absent' }] };
  const data = { 'ingress-nginx': '{"state":"enabled","generation":1}' };
  const { sentence } = await explainGet(
    { url: 'https://web/', failure: { layer: 'tls', message: 'unrecognized name' } },
    object('Ingress', 'site', { spec }),
    object('ConfigMap', addonStateKey.name, { data }, addonStateKey),
  );
  expect(sentence).toContain(cause);
  expect(sentence).not.toContain('no Service');
});

test("an Ingress's missing TLS Secret does not explain a request that matched no rule", async () => {
  const log = '10.0.0.1 "GET / HTTP/1.1" 404 5 - [] 120 0.1 http://web "/" "-" "-" "a1"';
  const labels = { 'app.kubernetes.io/component': 'controller' };
  const paths = [{ path: '/shop', backend: { service: { name: 'web', port: { number: 80 } } } }];
  const spec = { rules: [{ host: 'web', http: { paths } }], tls: [{ secretName: 'absent' }] };
  const data = { 'ingress-nginx': '{"state":"enabled","generation":1}' };
  const { sentence } = await explainGet(
    { response: { status: 404 }, requestId: 'a1' },
    pod('nginx', { metadata: { namespace: 'ingress-nginx', labels }, log }),
    object('Ingress', 'site', { spec }),
    object('ConfigMap', addonStateKey.name, { data }, addonStateKey),
  );
  expect(sentence).toContain('`/shop`');
  expect(sentence).not.toContain('absent');
});
