// Our own tests of the behaviours that the GATEWAY-HTTP conformance profile checks, named after upstream's tests.
// The Gateway `edge` never changes; tests reconfigure `lab`, which keeps its proxy pod.

import { afterAll, beforeAll, beforeEach, expect, it, vi } from 'vitest';
import type { GatewayClass } from '../../../../src/addons/gateway-api/api.ts';
import { controllerName } from '../../../../src/addons/gateway-api/names.ts';
import { adminPort } from '../../../../src/addons/routing/proxy-container.ts';
import { exchangeHttp } from '../../../../src/base/lib/http/fetch-client.ts';
import { skipIf } from '../../../../src/base/lib/testing/skip.ts';
import { connectTls } from '../../../../src/base/lib/tls/index.ts';
import { issueCertificate } from '../../../../src/base/lib/tls/testing/certificates.ts';
import type { Pod } from '../../../../src/kubernetes/api/generated/types.ts';
import { noImage } from '../../../../src/nodes/machine/testing/image.ts';
import { type AddonCluster, startAddonCluster } from '../../support/index.ts';
import { needsLinux, tierNodes } from '../../support/tier.ts';
import {
  accepted,
  backend,
  echo,
  exact,
  expectGateway,
  expectRoute,
  expectTraffic,
  gateway,
  grant,
  http,
  https,
  object,
  outcome,
  pairs,
  prefix,
  route,
  send,
  service,
  summary,
  tlsSecret,
  to,
} from './fixtures.ts';

vi.setConfig({ testTimeout: 300_000, hookTimeout: 600_000 });

const { describe } = skipIf(tierNodes === 'linux' && noImage);
const shop = await issueCertificate('shop.test');
const blog = await issueCertificate('blog.test');
let c: AddonCluster;
let edge: string;
let lab: string;
let proxies: Pod[];

const onLab = (sectionName?: string, hostnames?: string[]) => ({
  parentRefs: [{ name: 'lab', namespace: 'default', sectionName }],
  hostnames,
});
const headers = (values: Record<string, string>) => ({ headers: pairs(values) });
const filter = (type: string, field: string) => (settings: object) => ({ type, [field]: settings });
const redirect = filter('RequestRedirect', 'requestRedirect');
const rewrite = filter('URLRewrite', 'urlRewrite');
const requestHeaders = filter('RequestHeaderModifier', 'requestHeaderModifier');
const received = async (line: string) => JSON.parse((await send(c, edge, line)).body);
const remoteCertificate = https({ name: 'shop', namespace: 'team' });
const fromGateways = { kind: 'Gateway' };
const fromRoutes = { kind: 'HTTPRoute' };

async function serves(rules: object[], expected: Record<string, string | number>, conditions: object = accepted) {
  await c.apply(route('app', rules));
  await expectRoute(c, 'app', conditions);
  await expectTraffic(c, edge, expected);
}

async function configure(listeners: object[], expected: object, more?: object) {
  await c.apply(gateway('lab', listeners, more));
  return expectGateway(c, 'lab', expected);
}

/** Verifies the server's certificate against `ca`. */
const expectHttps = (host: string, ca: string, expected: string | number, serverName = host) =>
  c.eventually(async () => {
    const connection = await connectTls(await c.dial(lab, 443), { now: c.now(), serverName, ca });
    const response = await exchangeHttp(connection, {
      method: 'GET',
      path: '/',
      headers: new Headers({ host }),
      body: new Uint8Array(),
    });
    const body = await response.text();
    expect(response.ok ? JSON.parse(body).pod : response.status).toBe(expected);
  });

/** Grants that are each wrong in one field. */
const nearMisses = (from: object, target: object) => [
  grant('misplaced', from, target),
  ...[{ group: 'other.test' }, { kind: 'TCPRoute' }, { namespace: 'other' }].map((wrong, i) =>
    grant(`team/from-${i}`, { ...from, ...wrong }, target),
  ),
  ...[{ group: 'other.test' }, { kind: 'ConfigMap' }, { name: 'other' }].map((wrong, i) =>
    grant(`team/to-${i}`, from, { ...target, ...wrong }),
  ),
];

beforeAll(async () => {
  c = await startAddonCluster({ addons: ['gateway-api'], nodes: tierNodes });
  await c.ok('kubectl create namespace team && kubectl label namespace team tier=web');
  await c.eventually(() => c.get('serviceaccount default -n team'));
  await c.apply([
    ...['red', 'green', 'blue', 'team/remote'].flatMap(echo),
    tlsSecret('shop', shop),
    tlsSecret('blog', blog),
    tlsSecret('team/shop', shop),
    gateway('edge', [http()]),
  ]);
  lab = (await configure([http()], { Programmed: 'True' })).address;
  edge = (await expectGateway(c, 'edge', { Programmed: 'True' })).address;
  proxies = (await c.get<{ items: Pod[] }>('pods -l gateway.networking.k8s.io/gateway-name')).items;
});

afterAll(() => c?.stop());

beforeEach(async () => {
  await c.ok('kubectl delete httproutes,referencegrants --all -A');
  for (const { status } of proxies)
    await c.eventually(async () => {
      const { body } = await c.request(status?.podIP ?? '', adminPort, { path: '/config_dump' });
      return body.includes('listeners') && !body.includes('HTTPRoute');
    });
});

describe('core: Gateway', () => {
  it('GatewayClassObservedGenerationBump', async () => {
    for (const generation of [1, 2]) {
      await c.apply(object('GatewayClass', 'second', { controllerName, description: `edit ${generation}` }));
      await c.eventually(async () =>
        expect(summary((await c.get<GatewayClass>('gc second')).status?.conditions, generation)).toEqual({
          Accepted: 'True',
        }),
      );
    }
  });

  it('GatewayObservedGenerationBump', async () => {
    const before = await configure([http()], { Programmed: 'True' });
    const after = await configure([http(), http({ name: 'shop', hostname: 'shop.test' })], {
      Programmed: 'True',
      shop: accepted,
    });
    expect(after.generation).toBe(before.generation + 1);
  });

  it('GatewayInvalidParametersRef', () =>
    configure(
      [http()],
      { Accepted: 'False InvalidParameters' },
      { infrastructure: { parametersRef: { group: 'other.test', kind: 'Tuning', name: 'fast' } } },
    ));

  it('GatewayInvalidRouteKind', async () => {
    for (const kinds of [[], ['HTTPRoute']])
      await configure([http({ allowedRoutes: { kinds: ['MailRoute', ...kinds].map((kind) => ({ kind })) } })], {
        http: { ResolvedRefs: 'False InvalidRouteKinds', kinds, attachedRoutes: 0 },
      });
  });

  it('GatewayInvalidTLSConfiguration', async () => {
    await c.apply([
      tlsSecret('garbage', { cert: 'x', key: 'y' }),
      tlsSecret('mismatch', { cert: shop.cert, key: blog.key }),
    ]);
    for (const reference of [
      { name: 'absent' },
      { name: 'shop', group: 'other.test' },
      { name: 'shop', kind: 'Vault' },
      { name: 'garbage' },
      { name: 'mismatch' },
    ])
      await configure([https(reference)], {
        https: { ResolvedRefs: 'False InvalidCertificateRef', Programmed: 'False Invalid', kinds: ['HTTPRoute'] },
      });
  });

  it('GatewayListenerUnsupportedProtocol', async () => {
    const listener = { name: 'mail', port: 25, protocol: 'SMTP' };
    const mail = { Accepted: 'False UnsupportedProtocol', kinds: [] };
    await configure([listener], { Accepted: 'False ListenersNotValid', mail });
    await configure([listener, http()], { Accepted: 'True ListenersNotValid', mail, http: accepted });
  });

  it('GatewayModifyListeners', async () => {
    const ready = { ...accepted, Programmed: 'True', attachedRoutes: 1 };
    await c.apply(route('app', [to('red')], onLab()));
    await configure([https({ name: 'shop' })], { names: ['https'], https: ready });
    await configure([https({ name: 'shop' }), http()], { https: ready, http: ready });
    await expectHttps('shop.test', shop.cert, 'red');
    await configure([http()], { names: ['http'], http: ready });
    await expectTraffic(c, lab, { '/': 'red' });
    expect(await c.ok('kubectl get service lab-drydock -o jsonpath={..port}')).toBe('80');
  });

  it.each([
    ['GatewaySecretMissingReferenceGrant', []],
    ['GatewaySecretInvalidReferenceGrant', nearMisses(fromGateways, { kind: 'Secret' })],
  ])('%s', async (_, grants) => {
    await c.apply([...grants, gateway('lab', [http()])]);
    await configure([remoteCertificate], { https: { ResolvedRefs: 'False RefNotPermitted' } });
  });

  it.each([
    ['GatewaySecretReferenceGrantAllInNamespace', undefined],
    ['GatewaySecretReferenceGrantSpecific', 'shop'],
  ])('%s', async (_, name) => {
    await configure([remoteCertificate], { https: { ResolvedRefs: 'False RefNotPermitted' } });
    await c.apply(grant('team/certificates', fromGateways, { kind: 'Secret', name }));
    await expectGateway(c, 'lab', { https: { ...accepted, Programmed: 'True' } });
    await expectHttps('shop.test', shop.cert, 404);
  });

  it('GatewayWithAttachedRoutes', async () => {
    await c.apply([
      route('one', [to('red')], onLab('http')),
      route('both', [to('absent')], onLab()),
      route('stray', [to('red')], onLab('http', ['blog.test'])),
    ]);
    await configure([http({ hostname: 'shop.test' }), https({ name: 'absent' })], {
      http: { ...accepted, attachedRoutes: 2 },
      https: { Programmed: 'False Invalid', attachedRoutes: 1 },
    });
    await expectRoute(c, 'stray', { Accepted: 'False NoMatchingListenerHostname' });
  });
});

describe('core: HTTPRoute', () => {
  it('HTTPRouteSimpleSameNamespace', () => serves([to('red')], { '/': 'red' }));

  it('HTTPRouteCrossNamespace', async () => {
    await c.apply(route('team/app', [to('team/remote')], onLab()));
    await configure(
      [http({ allowedRoutes: { namespaces: { from: 'Selector', selector: { matchLabels: { tier: 'web' } } } } })],
      { http: { attachedRoutes: 1 } },
    );
    await expectRoute(c, 'team/app', accepted);
    await expectTraffic(c, lab, { '/': 'remote' });
  });

  it('HTTPRouteExactPathMatching', () =>
    serves([to('red', exact('/cart')), to('blue', exact('/pay'))], {
      '/cart': 'red',
      '/pay?now': 'blue',
      '/': 404,
      '/cart/': 404,
      '/cart/1': 404,
      '/Pay': 404,
    }));

  it('HTTPRouteHeaderMatching', () =>
    serves(
      [
        to('red', headers({ plan: 'pro' })),
        to('green', headers({ plan: 'pro', zone: 'eu' })),
        to('blue', headers({ Zone: 'us' }), headers({ zone: 'ap' })),
      ],
      {
        '/ plan=pro': 'red',
        '/ plan=pro zone=eu': 'green',
        '/ plan=pro zone=us': 'red',
        '/ zone=us': 'blue',
        '/ zone=ap': 'blue',
        '/ zone=eu': 404,
        '/ plan=Pro': 404,
      },
    ));

  it('HTTPRouteMatching', () =>
    serves([to('red', prefix('/')), to('blue', prefix('/api'), headers({ beta: 'yes' }))], {
      '/': 'red',
      '/api': 'blue',
      '/api/': 'blue',
      '/api/x': 'blue',
      '/apis': 'red',
      '/x/api': 'red',
      '/ beta=yes': 'blue',
    }));

  it('HTTPRouteMatchingAcrossRoutes', async () => {
    await c.apply([
      route('a', [to('red')], { hostnames: ['shop.test', 'blog.test'] }),
      route('b', [to('blue', prefix('/api'), headers({ beta: 'yes' })), to('green')], { hostnames: ['shop.test'] }),
    ]);
    await expectTraffic(c, edge, {
      'shop.test/api': 'blue',
      'shop.test/': 'red',
      'shop.test/ beta=yes': 'blue',
      'blog.test/api': 'red',
    });
  });

  it('HTTPRoutePathMatchOrder', () =>
    serves([to('red', prefix('/a/')), to('green', prefix('/a/b')), to('blue', exact('/a'), exact('/a/b'))], {
      '/a': 'blue',
      '/a/b': 'blue',
      '/a/b/c': 'green',
      '/a/c': 'red',
    }));

  it('HTTPRouteListenerHostnameMatching', async () => {
    const hosts = Object.entries({ red: 'shop.test', green: '*.shop.test', blue: 'eu.shop.test' });
    await c.apply([
      gateway(
        'lab',
        hosts.map(([name, hostname]) => http({ name, hostname })),
      ),
      ...hosts.map(([name]) => route(name, [to(name)], onLab(name))),
    ]);
    await expectTraffic(c, lab, {
      'shop.test/': 'red',
      'us.shop.test/': 'green',
      'a.b.shop.test/': 'green',
      'eu.shop.test/': 'blue',
      'myshop.test/': 404,
    });
  });

  it('HTTPRouteHostnameIntersection', async () => {
    await c.apply([
      route('wide', [to('red', prefix('/wide'))], onLab(undefined, ['*.test'])),
      route('narrow', [to('blue', prefix('/narrow'))], onLab(undefined, ['me.blog.test', 'blog.test', 'other.test'])),
      route('disjoint', [to('green')], onLab(undefined, ['blog.test'])),
    ]);
    await configure([http({ name: 'shop', hostname: 'shop.test' }), http({ name: 'blogs', hostname: '*.blog.test' })], {
      shop: { attachedRoutes: 1 },
      blogs: { attachedRoutes: 2 },
    });
    await expectRoute(c, 'disjoint', { Accepted: 'False NoMatchingListenerHostname' });
    await expectTraffic(c, lab, {
      'shop.test:8000/wide': 'red',
      'me.blog.test/wide': 'red',
      'me.blog.test/narrow': 'blue',
      'you.blog.test/narrow': 404,
      'blog.test/narrow': 404,
      'other.test/wide': 404,
    });
  });

  it('HTTPRouteHTTPSListener', async () => {
    await c.apply([
      gateway('lab', [https({ name: 'shop' }), https({ name: 'blog' }, { name: 'blog', hostname: 'blog.test' })]),
      route('shop', [to('red')], onLab(undefined, ['shop.test'])),
      route('blog', [to('blue')], onLab('blog')),
    ]);
    await expectHttps('shop.test', shop.cert, 'red');
    await expectHttps('blog.test', blog.cert, 'blue');
    await expectHttps('other.test', shop.cert, 404, 'shop.test');
    await expectHttps('blog.test', shop.cert, 421, 'shop.test');
  });

  it.each([
    ['HTTPRouteInvalidBackendRefUnknownKind', backend('red', { group: 'other.test', kind: 'Bucket' }), 'InvalidKind'],
    ['HTTPRouteInvalidNonExistentBackendRef', backend('absent'), 'BackendNotFound'],
    ['HTTPRouteInvalidCrossNamespaceBackendRef', backend('team/remote'), 'RefNotPermitted'],
  ])('%s', (_, reference, reason) =>
    serves([{ backendRefs: [reference] }], { '/': 500 }, { Accepted: 'True', ResolvedRefs: `False ${reason}` }),
  );

  it.each([
    ['HTTPRouteInvalidCrossNamespaceParentRef', 'team/remote', undefined, 'NotAllowedByListeners'],
    ['HTTPRouteInvalidParentRefNotMatchingSectionName', 'blue', 'web', 'NoMatchingParent'],
  ])('%s', async (_, key, sectionName, reason) => {
    await c.apply(route(key, [to(key)], { parentRefs: [{ name: 'edge', namespace: 'default', sectionName }] }));
    await expectRoute(c, key, { Accepted: `False ${reason}`, ResolvedRefs: 'True' });
    await serves([to('red', exact('/valid'))], { '/valid': 'red', '/': 404 });
    await expectGateway(c, 'edge', { http: { attachedRoutes: 1 } });
  });

  it('HTTPRouteInvalidReferenceGrant', async () => {
    await c.apply(nearMisses(fromRoutes, { kind: 'Service' }));
    await serves([to('team/remote')], { '/': 500 }, { ResolvedRefs: 'False RefNotPermitted' });
  });

  it('HTTPRoutePartiallyInvalidViaInvalidReferenceGrant', async () => {
    await c.apply([
      service('team/private', { selector: { app: 'remote' } }),
      grant('team/routes', fromRoutes, { kind: 'Service', name: 'remote' }),
    ]);
    await serves(
      [to('team/remote'), to('team/private', prefix('/private'))],
      { '/': 'remote', '/private': 500 },
      { Accepted: 'True', ResolvedRefs: 'False RefNotPermitted' },
    );
  });

  it('HTTPRouteReferenceGrant', async () => {
    await c.apply(grant('team/routes', fromRoutes, { kind: 'Service' }));
    await serves([to('team/remote')], { '/': 'remote' });
    await c.ok('kubectl delete refgrant routes -n team');
    await expectTraffic(c, edge, { '/': 500 });
  });

  it('HTTPRouteMultipleGateways', async () => {
    await c.apply([
      gateway('lab', [http()]),
      route('both', [to('red', prefix('/both'))], { parentRefs: [{ name: 'edge' }, { name: 'lab' }] }),
      route('lab', [to('blue')], onLab()),
    ]);
    await expectRoute(c, 'both', accepted, accepted);
    await serves([to('green')], { '/both': 'red', '/': 'green' });
    await expectTraffic(c, lab, { '/both': 'red', '/': 'blue' });
  });

  it('HTTPRouteNoBackendRefs', () =>
    serves([to('red'), { matches: [exact('/a')] }, { matches: [exact('/b')], backendRefs: [] }], {
      '/': 'red',
      '/a': 500,
      '/b': 500,
    }));

  it('HTTPRouteObservedGenerationBump', async () => {
    for (const name of ['red', 'blue']) await serves([to(name)], { '/': name });
    expect((await expectRoute(c, 'app', accepted)).metadata.generation).toBe(2);
  });

  it('HTTPRouteRedirectHostAndStatus', async () => {
    await serves(
      [
        { filters: [redirect({ hostname: 'new.test' })] },
        { matches: [prefix('/old')], filters: [redirect({ hostname: 'new.test', statusCode: 301 })] },
      ],
      { '/': 302, '/old': 301 },
    );
    expect((await send(c, edge, '/old/page?q=1')).headers.location).toBe('http://new.test/old/page?q=1');
  });

  it('HTTPRouteRequestHeaderModifier', async () => {
    await serves(
      [
        {
          ...to('red'),
          filters: [requestHeaders({ set: pairs({ Plan: 'free' }), add: pairs({ Tag: 'b' }), remove: ['Debug'] })],
        },
      ],
      { '/': 'red' },
    );
    expect((await received('/')).headers).toMatchObject({ Plan: ['free'], Tag: ['b'] });
    const { Plan, Tag, Debug, Zone } = (await received('/ plan=pro tag=a debug=1 zone=eu')).headers;
    expect([Plan, Tag.join(), Debug, Zone]).toEqual([['free'], 'a,b', undefined, ['eu']]);
  });

  it('HTTPRouteServiceTypes', async () => {
    const { status } = await c.get<Pod>('pod blue');
    const slice = (name: string) => ({
      apiVersion: 'discovery.k8s.io/v1',
      kind: 'EndpointSlice',
      metadata: { name, labels: { 'kubernetes.io/service-name': name } },
      addressType: 'IPv4',
      ports: [{ name: 'http', port: 3000 }],
      endpoints: [{ addresses: [status?.podIP] }],
    });
    await c.apply([
      service('headless', { clusterIP: 'None', selector: { app: 'red' } }),
      service('manual', {}),
      service('both', { clusterIP: 'None' }),
      service('empty', {}),
      slice('manual'),
      slice('both'),
    ]);
    await serves(
      ['headless', 'manual', 'both', 'empty'].map((name) => to(name, exact(`/${name}`))),
      { '/headless': 'red', '/manual': 'blue', '/both': 'blue', '/empty': 503 },
    );
  });

  it('HTTPRouteWeight', async () => {
    await serves([{ backendRefs: [backend('red', { weight: 4 }), backend('blue'), backend('green', { weight: 0 })] }], {
      '/': 'red',
    });
    const pods = [];
    while (pods.length < 200)
      pods.push(...(await Promise.all(Array.from({ length: 10 }, () => outcome(c, edge, '/')))));
    expect(new Set(pods)).toEqual(new Set(['red', 'blue']));
    // Five standard deviations.
    expect(Math.abs(pods.filter((pod) => pod === 'red').length - 160)).toBeLessThan(29);
  });
});

describe('extended', () => {
  const replacePrefix = (replacePrefixMatch: string) => ({ path: { type: 'ReplacePrefixMatch', replacePrefixMatch } });

  it('ranks the method above headers, and headers above query parameters', () =>
    serves(
      [
        to('red', { queryParams: pairs({ q: 'a' }) }),
        to('green', headers({ beta: 'yes' })),
        to('blue', { method: 'POST' }),
      ],
      { '/?x=1&q=a': 'red', '/?q=a beta=yes': 'green', 'POST /?q=a beta=yes': 'blue', '/?Q=a': 404 },
    ));

  it('matches regular expressions, and drops only a rule with an invalid one', () => {
    const regex = (value: string) => ({ path: { type: 'RegularExpression', value } });
    return serves(
      [to('red'), to('blue', regex('/id/\\d+')), to('green', regex('('))],
      { '/id/7': 'blue', '/id/7x': 'red' },
      { ...accepted, PartiallyInvalid: 'True UnsupportedValue' },
    );
  });

  it('rewrites hosts and paths', async () => {
    const full = { hostname: 'inner.test', path: { type: 'ReplaceFullPath', replaceFullPath: '/index' } };
    await serves(
      [
        { ...to('red', prefix('/api')), filters: [rewrite(replacePrefix('/'))] },
        { ...to('red'), filters: [rewrite(full)] },
      ],
      { '/': 'red' },
    );
    expect([await received('/api'), await received('/api/users?id=1'), await received('/x')]).toMatchObject([
      { path: '/' },
      { path: '/users?id=1' },
      { path: '/index', host: 'inner.test' },
    ]);
  });

  it('redirects to another scheme, port or path', async () => {
    await serves(
      [
        { filters: [redirect({ scheme: 'https' })] },
        { matches: [prefix('/v1')], filters: [redirect({ port: 8080, statusCode: 308, ...replacePrefix('/v2') })] },
      ],
      { '/v1': 308 },
    );
    expect((await send(c, edge, 'shop.test/a')).headers.location).toBe('https://shop.test/a');
    expect((await send(c, edge, 'shop.test/v1/a')).headers.location).toBe('http://shop.test:8080/v2/a');
  });

  it('modifies response headers, and request headers per backend', async () => {
    const filters = [{ type: 'ResponseHeaderModifier', responseHeaderModifier: { set: pairs({ Zone: 'eu' }) } }];
    await serves(
      [{ filters, backendRefs: [backend('red', { filters: [requestHeaders({ set: pairs({ Track: 'stable' }) })] })] }],
      { '/': 'red' },
    );
    expect((await send(c, edge, '/')).headers.zone).toBe('eu');
    expect((await received('/')).headers.Track).toEqual(['stable']);
  });

  it('adds CORS headers for allowed origins', async () => {
    await serves([{ ...to('red'), filters: [{ type: 'CORS', cors: { allowOrigins: ['https://*.shop.test'] } }] }], {
      '/': 'red',
    });
    const allowed = async (origin: string) =>
      (await send(c, edge, `/ origin=${origin}`)).headers['access-control-allow-origin'];
    expect([await allowed('https://eu.shop.test'), await allowed('https://myshop.test')]).toEqual([
      'https://eu.shop.test',
      undefined,
    ]);
  });

  it('mirrors requests', async () => {
    await serves(
      [{ ...to('red'), filters: [{ type: 'RequestMirror', requestMirror: { backendRef: backend('green') } }] }],
      { '/mirrored': 'red' },
    );
    await c.eventually(async () => expect(await c.ok('kubectl logs green')).toContain('/mirrored'));
  });

  it('times out', () =>
    serves(
      [
        { ...to('red', exact('/a')), timeouts: { request: '200ms' } },
        { ...to('red', exact('/b')), timeouts: { backendRequest: '200ms' } },
        { ...to('red'), timeouts: { request: '0s' } },
      ],
      { '/a?delay=1m': 504, '/b?delay=1m': 504, '/?delay=400ms': 'red' },
    ));

  it('keeps serving beside conflicting listeners and a bad certificate', async () => {
    const conflicted = { Conflicted: 'True ProtocolConflict', Programmed: 'False Invalid' };
    await c.apply(route('app', [to('red')], onLab()));
    await configure(
      [
        http(),
        http({ name: 'plain', port: 443 }),
        https({ name: 'shop' }),
        https({ name: 'absent' }, { name: 'bad', port: 8443 }),
      ],
      { Programmed: 'True', plain: conflicted, https: conflicted },
    );
    await expectTraffic(c, lab, { '/': 'red' });
  });

  skipIf(needsLinux).test('is reachable with curl from the terminal and from a pod', async () => {
    await c.apply([
      gateway('lab', [http(), https({ name: 'shop' })]),
      route('app', [to('red')], onLab(undefined, ['shop.test'])),
    ]);
    await c.ok('kubectl run client --image=curlimages/curl --command -- sleep 3600');
    await c.eventually(() => c.ok(`kubectl exec client -- sh -c 'echo "${shop.cert}" > /tmp/ca.crt'`));
    for (const line of [
      'kubectl exec client -- curl -sS -H "Host: shop.test" http://lab-drydock',
      `kubectl exec client -- curl -sS --cacert /tmp/ca.crt --resolve shop.test:443:${lab} https://shop.test`,
      `curl -sS -H "Host: shop.test" http://${lab}`,
      `curl -sSk --resolve shop.test:443:${lab} https://shop.test`,
    ])
      await c.eventually(async () => expect(await c.ok(line), line).toContain('"pod": "red"'));
  });

  it('keeps serving while the controller has no replicas, and then catches up', async () => {
    await serves([to('red')], { '/': 'red' });
    await c.ok('kubectl scale deployment gateway-controller -n gateway-system --replicas=0');
    await c.eventually(async () => expect(await c.ok('kubectl get pods -n gateway-system -o name')).toBe(''));
    await c.apply(route('app', [to('blue')]));
    await c.sleep(1000);
    expect(await outcome(c, edge, '/')).toBe('red');
    await c.ok('kubectl scale deployment gateway-controller -n gateway-system --replicas=1');
    await expectTraffic(c, edge, { '/': 'blue' });
  });
});
