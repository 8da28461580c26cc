// Validation, warnings, provisioning, stepping and diagnoses of Gateway API, on hollow nodes in virtual time.

import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { group } from '../../../../src/addons/gateway-api/api.ts';
import { issueCertificate } from '../../../../src/base/lib/tls/testing/certificates.ts';
import { describeIntents } from '../../../../src/base/trace/intent-text.ts';
import { createClusterReader } from '../../../../src/explain/create-reader.ts';
import { explain } from '../../../../src/explain/diagnose/diagnose.ts';
import { why } from '../../support/diagnoses.ts';
import { type AddonCluster, startAddonCluster } from '../../support/index.ts';
import {
  accepted,
  backend,
  echo,
  exact,
  expectGateway,
  expectRoute,
  expectTraffic,
  gateway,
  http,
  https,
  object,
  pairs,
  prefix,
  route,
  service,
  tlsSecret,
  to,
} from './fixtures.ts';

vi.setConfig({ testTimeout: 120_000, hookTimeout: 300_000 });

let c: AddonCluster;
let edge: string;

const programmed = { Programmed: 'True' };
const dryRun = (manifest: object) => c.sh('kubectl create --dry-run=server -f -', JSON.stringify(manifest));
const scaleController = (replicas: number) =>
  c.ok(`kubectl scale deployment gateway-controller -n gateway-system --replicas=${replicas}`);
const expectProxies = (name: string, count: number) =>
  c.eventually(async () =>
    expect((await c.get<{ items: object[] }>(`deploy,svc,sa -l ${group}/gateway-name=${name}`)).items).toHaveLength(
      3 * count,
    ),
  );

beforeAll(async () => {
  c = await startAddonCluster({ addons: ['gateway-api'] });
  await c.ok('kubectl create namespace team');
  await c.eventually(() => c.get('serviceaccount default -n team'));
  await c.apply([
    ...['red', 'team/remote'].flatMap(echo),
    tlsSecret('team/shop', await issueCertificate('shop.test')),
    tlsSecret('garbage', { cert: 'x', key: 'y' }),
    service('idle', { selector: { app: 'none' } }),
    gateway('edge', [http()]),
  ]);
  edge = (await expectGateway(c, 'edge', programmed)).address;
});

afterAll(() => c?.stop());

describe('CRDs', () => {
  const rewrite = { type: 'URLRewrite', urlRewrite: { path: { type: 'ReplacePrefixMatch', replacePrefixMatch: '/' } } };

  it.each([
    ['Must have port for Service reference', route('app', [{ backendRefs: [{ name: 'red' }] }])],
    ['value must be an absolute path', route('app', [to('red', prefix('api'))])],
    ['exactly one PathPrefix match', route('app', [{ ...to('red', exact('/a')), filters: [rewrite] }])],
    ['URLRewrite filter cannot be repeated', route('app', [{ filters: [rewrite, rewrite] }])],
    ['filter.urlRewrite must be specified', route('app', [{ filters: [{ type: 'URLRewrite' }] }])],
    ['cannot be longer than request timeout', route('app', [{ timeouts: { request: '1s', backendRequest: '2s' } }])],
    ['sectionName must be unique', route('app', [{}], { parentRefs: [{ name: 'a' }, { name: 'a' }] })],
    ['must be less than 128', route('app', Array(3).fill({ matches: Array(43).fill({}) }))],
    ['Combination of port, protocol and hostname', gateway('lab', [http(), http({ name: 'again' })])],
    ['tls must not be specified', gateway('lab', [https({ name: 'shop' }, { protocol: 'HTTP' })])],
  ])('reject: %s', async (message, manifest) => {
    expect(await dryRun(manifest)).toMatchObject({ code: 1, stderr: expect.stringContaining(message) });
  });

  it.each([
    ['TCPRoute is stored and not acted on', object('TCPRoute', 'db', { rules: [to('red')] })],
    ['spec.allowedListeners: stored', gateway('lab', [http()], { allowedListeners: {} })],
    ['GatewayClass eg does not exist', gateway('lab', [http()], { gatewayClassName: 'eg' })],
  ])('warn: %s', async (message, manifest) => {
    expect(await dryRun(manifest)).toMatchObject({ code: 0, stderr: expect.stringContaining(`Warning: ${message}`) });
  });

  it('work with kubectl edit', async () => {
    await c.ok('EDITOR="sed -i s/implementation/controller/" kubectl edit gatewayclass drydock');
    expect(await c.ok('kubectl get gc drydock -o wide')).toContain('own controller');
  });

  it('have columns, short names and descriptions', async () => {
    expect(await c.ok('kubectl get gtw')).toMatch(/NAME +CLASS +ADDRESS +PROGRAMMED +AGE\nedge +drydock +172\S+ +True/);
    expect(await c.ok('kubectl explain httproute.spec.rules.backendRefs.port')).toContain('not its targetPort');
  });
});

describe('controller', () => {
  it('can be stepped', async () => {
    const { conductor } = c.cluster;
    conductor.select(({ pod }) => pod?.startsWith('gateway-system/') === true);
    // Lets the test's own polling continue while the controller waits.
    const clocks = vi.spyOn(conductor, 'onPause').mockImplementation(() => {});
    conductor.pause(['reconcile']);
    try {
      await c.apply(route('app', [to('red')]));
      const plans = [
        'configure the proxy of Gateway edge with 1 listener, 1 route and 1 endpoint',
        'mark HTTPRoute app as accepted by Gateway edge',
      ];
      await c.eventually(() =>
        expect(conductor.state.waiting.map(({ event }) => describeIntents(event)).sort()).toEqual(plans),
      );
      await expectTraffic(c, edge, { '/': 404 });
      for (const { id } of conductor.state.waiting) conductor.step(id);
      await expectTraffic(c, edge, { '/': 'red' });
    } finally {
      conductor.resume();
      clocks.mockRestore();
    }
  });

  it("keeps another controller's status entry", async () => {
    await c.apply(route('app', [to('red')]));
    const value = { ...(await expectRoute(c, 'app', accepted)).status?.parents[0], controllerName: 'other.test/mesh' };
    await c.ok(
      `kubectl patch httproute app --subresource=status --type=json -p '${JSON.stringify([{ op: 'replace', path: '/status/parents/0', value }])}'`,
    );
    expect((await expectRoute(c, 'app', accepted, accepted)).status?.parents[0]).toEqual(value);
  });

  it('fails requests that need an unknown filter, and drops a rule that would inject a header', async () => {
    const unknown = { type: 'ExtensionRef', extensionRef: { group: 'other.test', kind: 'Login', name: 'staff' } };
    const multiline = { type: 'RequestHeaderModifier', requestHeaderModifier: { set: pairs({ a: 'b\r\nc: d' }) } };
    await c.ok('kubectl delete httproutes --all');
    await c.apply(
      route('app', [
        { ...to('red', prefix('/admin')), filters: [unknown] },
        { ...to('red'), filters: [multiline] },
      ]),
    );
    await expectRoute(c, 'app', { ResolvedRefs: 'False InvalidKind', PartiallyInvalid: 'True UnsupportedValue' });
    await expectTraffic(c, edge, { '/admin': 500, '/': 404 });
  });

  it('sends no plain HTTP to a Service that has a BackendTLSPolicy', async () => {
    await c.apply(route('app', [to('red')]));
    await expectTraffic(c, edge, { '/': 'red' });
    const targetRefs = [{ group: '', kind: 'Service', name: 'red' }];
    const validation = { hostname: 'red.test', wellKnownCACertificates: 'System' };
    await c.apply(object('BackendTLSPolicy', 'red', { targetRefs, validation }));
    await expectRoute(c, 'app', { ResolvedRefs: 'False UnsupportedProtocol' });
    await expectTraffic(c, edge, { '/': 500 });
    await c.ok('kubectl delete backendtlspolicy red');
    await expectTraffic(c, edge, { '/': 'red' });
  });

  it('follows changes of address and class, with two replicas', async () => {
    await scaleController(2);
    for (const value of ['172.18.255.40', '172.18.255.41']) {
      await c.apply(gateway('1.example', [http()], { addresses: [{ value }] }));
      expect((await expectGateway(c, '1.example', programmed)).address).toBe(value);
    }
    await expectProxies('1.example', 1);
    await c.apply(gateway('1.example', [http()], { gatewayClassName: 'other' }));
    await expectProxies('1.example', 0);
    expect(await c.ok('kubectl get gtw 1.example')).toMatch(/other +Unknown/);
    await scaleController(1);
  });

  it('does not take over a Service, and deletes the proxy with its Gateway', async () => {
    await c.apply([service('taken-drydock', {}), gateway('taken', [http()])]);
    await expectGateway(c, 'taken', { Programmed: 'False NoResources' });
    expect(await c.ok('kubectl get service taken-drydock')).toContain('ClusterIP');
    await c.ok('kubectl delete service taken-drydock');
    await expectGateway(c, 'taken', programmed);
    await c.ok('kubectl delete gtw taken');
    await expectProxies('taken', 0);
  });

  it('runs a proxy in a restricted namespace', async () => {
    await c.ok('kubectl create ns locked && kubectl label ns locked pod-security.kubernetes.io/enforce=restricted');
    await c.apply(gateway('locked/web', [http()]));
    await expectGateway(c, 'locked/web', programmed);
  });
});

describe('diagnoses', () => {
  type Manifest = ReturnType<typeof object>;
  const app = (parent: object, more: object = {}) => route('app', [to('red')], { parentRefs: [parent], ...more });
  const teamApp = (parent: object) => route('team/app', [to('team/remote')], { parentRefs: [parent] });
  const lab = { name: 'lab', namespace: 'default' };
  const allowing = (allowedRoutes: object) => gateway('lab', [http({ allowedRoutes })]);

  const expectDiagnosis = ({ kind, metadata: { namespace, name = '' } }: Manifest, state: string, text = '') =>
    c.eventually(async () => {
      const reader = createClusterReader({ fetch: (path, init) => c.cluster.fetch(path, init), now: c.now() });
      const result = await c.run(explain(reader, { kind: `${kind}.${group}`, namespace, name }));
      expect(result).toMatchObject({ state, sentence: expect.stringContaining(text) });
      return result;
    }, 30_000);

  async function expectFixable(subject: Manifest, text: string) {
    const result = await expectDiagnosis(subject, 'stuck', text);
    await c.ok(result?.fix?.command ?? 'false');
    await expectDiagnosis(subject, 'ok');
  }

  beforeEach(async () => void (await c.ok('kubectl delete httproutes --all -A')));

  it.each<[string, Manifest, ...Manifest[]]>([
    ['has no parentRefs', route('app', [to('red')], { parentRefs: [] })],
    ['No controller has attached it', app({ group: 'other.test', kind: 'Mesh', name: 'red' })],
    ['needs a service mesh', app({ group: '', kind: 'Service', name: 'red' })],
    ['no listener named web', app({ name: 'edge', sectionName: 'web' })],
    ['no listener on port 81', app({ name: 'edge', port: 81 })],
    [
      'No hostname of the route (a.test)',
      app(lab, { hostnames: ['a.test'] }),
      gateway('lab', [http({ hostname: 'b.test' })]),
    ],
    ['does not allow the kind HTTPRoute', app(lab), allowing({ kinds: [{ kind: 'GRPCRoute' }] })],
    [
      'invalid namespace selector',
      app(lab),
      allowing({ namespaces: { from: 'Selector', selector: { matchExpressions: [{ key: 'a', operator: 'Is' }] } } }),
    ],
    ['Did you mean `red`?', route('app', [to('rde')])],
    ['`red` has no TCP port 3000', route('app', [{ backendRefs: [backend('red', { port: 3000 })] }])],
    ['It routes to the Service `idle`.', route('app', [to('idle')])],
    ['Secret `absent`, which does not exist', app(lab), gateway('lab', [https({ name: 'absent' })])],
    ['does not contain a valid certificate', gateway('lab', [https({ name: 'garbage' })])],
    ['Port 443 cannot serve both', gateway('lab', [http({ port: 443 }), https({ name: 'garbage' })])],
  ])('name the cause: %s', async (text, subject, ...others) => {
    await c.apply([...others, subject]);
    await expectDiagnosis(subject, 'stuck', text);
  });

  it.each<[string, Manifest, ...Manifest[]]>([
    ['Did you mean `edge`?', app({ name: 'egde' })],
    ['There is one in default', teamApp({ name: 'lab' }), allowing({ namespaces: { from: 'All' } })],
    ["only from the Gateway's own namespace", teamApp(lab), allowing({})],
    [
      'labels match tier=web',
      teamApp(lab),
      allowing({ namespaces: { from: 'Selector', selector: { matchLabels: { tier: 'web' } } } }),
    ],
    ['There is one in team', route('app', [to('remote')])],
    ['`remote` in the namespace team, and no ReferenceGrant', route('app', [to('team/remote')])],
    [
      '`shop` in the namespace team, and no ReferenceGrant',
      gateway('lab', [https({ name: 'shop', namespace: 'team' })]),
    ],
    ['`nginx` does not exist', app(lab), gateway('lab', [http()], { gatewayClassName: 'nginx' })],
    [
      'names the controller `other.test/gateway`',
      gateway('lab', [http()], { gatewayClassName: 'eg' }),
      object('GatewayClass', 'eg', { controllerName: 'other.test/gateway' }),
    ],
  ])('suggest a command that works: %s', async (text, subject, ...others) => {
    // An earlier case's command may have created one.
    await c.ok('kubectl delete referencegrants --all -n team');
    await c.apply([...others, subject]);
    await expectFixable(subject, text);
  });

  it('suggest creating a missing certificate, and ending a redirect loop', async () => {
    const { cert, key } = await issueCertificate('loop.test');
    c.files.set('tls.crt', cert);
    c.files.set('tls.key', key);
    const both = gateway('both', [http(), https({ name: 'loop' })]);
    const common = { parentRefs: [{ name: 'both' }], hostnames: ['loop.test'] };
    const redirect = { type: 'RequestRedirect', requestRedirect: { scheme: 'https' } };
    const site = route('site', [to('red')], common);
    await c.apply([both, route('redirect', [{ filters: [redirect] }], common), site]);
    await expectFixable(both, 'Secret `loop`, which does not exist');
    const status = () => c.ok('curl -sk -o /dev/null -w "%{http_code}" https://loop.test/');
    await c.eventually(async () => expect(await status()).toBe('302'));
    const result = await expectDiagnosis(site, 'ok', 'redirect loop: the HTTPRoute redirect has no sectionName');
    await c.ok(result?.fix?.command ?? 'false');
    await c.eventually(async () => expect((await expectDiagnosis(site, 'ok'))?.warning).toBeUndefined());
    expect(await status()).toBe('200');
  });

  it('notice a proxy or controller without replicas', async () => {
    const subject = app({ name: 'edge' });
    await c.apply(subject);
    await c.ok('kubectl scale deployment edge-drydock --replicas=0');
    await expectFixable(subject, 'Its proxy is scaled to zero');
    await scaleController(0);
    await expectFixable(subject, 'The gateway controller is scaled to zero');
    await c.ok('kubectl delete deployment gateway-controller -n gateway-system');
    await expectFixable(subject, 'The gateway controller does not exist');
  });
});

it("suggests commands that supply an Ingress's Secrets", async () => {
  const { cert, key } = await issueCertificate('old.test');
  c.files.set('tls.crt', cert);
  c.files.set('tls.key', key);
  const prefix = '--annotation nginx.ingress.kubernetes.io';
  await c.ok(`kubectl create ingress old --rule='old.test/*=red:80,tls=old' ${prefix}/auth-type=basic ${prefix}/auth-secret=users
    kubectl patch ingress old --subresource=status -p '{"status":{"loadBalancer":{"ingress":[{"ip":"172.18.255.9"}]}}}'`);
  async function follow(cause: string) {
    const { sentence, fix } = (await why(c, 'ingress/old')) ?? {};
    expect(sentence).toContain(cause);
    await c.ok(fix?.command ?? 'false');
  }
  await c.ok('addons enable ingress-nginx && addons disable ingress-nginx');
  await follow('the add-on ingress-nginx is disabled');
  await c.ok('kubectl get ingressclass nginx');
  await follow('the Secret `users` does not exist');
  await c.ok(`kubectl patch secret users -p '{"data":null}'`);
  await follow('has no credentials');
  await follow('refers to the Secret `old`');
  expect((await why(c, 'ingress/old'))?.state).toBe('ok');
});

it('runs the example in the docs', async () => {
  const [, script = ''] = /```sh\n(.*?)```/s.exec(readFileSync('docs/addons/gateway-api.md', 'utf8')) ?? [];
  expect(await c.ok(script)).toContain('"host": "web.example.com"');
});

it('leaves no proxy behind when it is disabled', async () => {
  await c.ok('addons disable gateway-api --delete-resources');
  await c.eventually(async () => expect(await c.ok(`kubectl get all,sa -A -l ${group}/gateway-name -o name`)).toBe(''));
});
