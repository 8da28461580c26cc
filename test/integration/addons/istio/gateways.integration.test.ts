// Istio's Gateway, and istiod as an implementation of Gateway API, on hollow nodes. The tests run in order.

import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { issueCertificate } from '../../../../src/base/lib/tls/testing/certificates.ts';
import type { Service } from '../../../../src/kubernetes/api/generated/types.ts';
import { listerOf, publishedHosts } from '../../../../src/shell/commands/curl/published-hosts.ts';
import { sitesOf } from '../../../../src/ui/preview/sites.ts';
import { why } from '../../support/diagnoses.ts';
import { type AddonCluster, startAddonCluster } from '../../support/index.ts';
import {
  accepted,
  echo,
  expectGateway,
  expectRoute,
  expectTraffic,
  gateway,
  http,
  https,
  object,
  route,
  tlsSecret,
  to,
} from '../gateway-api/fixtures.ts';
import { curlClient, deploy } from './support.ts';

vi.setConfig({ testTimeout: 300_000, hookTimeout: 600_000 });

const shop = await issueCertificate('shop.test');
const blog = await issueCertificate('blog.test');
const client = await issueCertificate('client.test');
let c: AddonCluster;
let ingress: string;

const istio = (kind: string, key: string, spec: object) => object(kind, key, spec, 'networking.istio.io/v1');
const server = (number: number, protocol: string, host: string, tls?: object) => ({
  port: { number, protocol, name: `${host.replace(/\W/g, '')}p${number}` },
  hosts: [host],
  tls,
});
const servers = (...servers: object[]) =>
  istio('Gateway', 'public', { selector: { istio: 'ingressgateway' }, servers });
const bound = (key: string, host: string, routes: object) =>
  istio('VirtualService', key, { hosts: [host], gateways: ['default/public'], ...routes });
const toHost = (name: string, match?: object) => ({
  route: [{ destination: { host: `${name}.default.svc.cluster.local` } }],
  match: match && [match],
});
const secret = (key: string, stringData: object) => ({ ...tlsSecret(key, shop), type: 'Opaque', stringData });
const configMap = (name: string, data: object) => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data });
const edge = (listeners: object[], more?: object) => gateway('edge', listeners, { gatewayClassName: 'istio', ...more });

const prints = (line: string, expected: string | RegExp) =>
  c.eventually(async () => {
    const { stdout, stderr, hints } = await c.sh(line);
    expect([stdout, stderr, ...hints].join('')).toMatch(expected);
  }, 10_000);
const reaches = (line: string, pod: string) => prints(line, new RegExp(`"pod": ?"${pod}"`));
const explains = (target: string, expected: string | RegExp) =>
  c.eventually(async () => expect((await why(c, target))?.sentence).toMatch(expected), 10_000);
const curlShop = 'curl -sS --cacert shop.crt https://shop.test';

async function expectMutualTls() {
  await prints(curlShop, /certificate required/);
  await prints(`${curlShop} --cert blog.crt --key blog.key`, /^curl: \(\d+\)/);
  await reaches(`${curlShop} --cert client.crt --key client.key`, 'a');
}

beforeAll(async () => {
  c = await startAddonCluster({ addons: ['istio'] });
  for (const [name, { cert, key }] of Object.entries({ shop, blog, client }))
    c.files.set(`${name}.crt`, cert).set(`${name}.key`, key);
  await c.ok('kubectl create ns team && kubectl label ns default team istio-injection=enabled');
  await deploy(c, echo('a'), echo('b'), curlClient(), curlClient({ namespace: 'team' }));
  ingress = await c.ok(
    "kubectl get svc -n istio-system istio-ingressgateway -o jsonpath='{.status.loadBalancer.ingress[0].ip}'",
  );
});
afterAll(() => c?.stop());

describe("Istio's Gateway", () => {
  it('merges the VirtualServices of a host, with catch-all routes last', async () => {
    await prints(`curl -sS ${ingress}`, '(7)');
    await c.apply([
      servers(server(80, 'HTTP', '*.test')),
      bound('shop', 'shop.test', { http: [toHost('a')] }),
      bound('team/shop-cart', 'shop.test', { http: [toHost('b', { uri: { prefix: '/cart' } })] }),
      bound('other', 'shop.example', { http: [toHost('a')] }),
    ]);
    await expectTraffic(c, ingress, {
      'shop.test/': 'a',
      'shop.test:80/cart': 'b',
      'blog.test/': 404,
      'shop.example/': 404,
    });
  });

  it('admits only the namespace that a host names, and accepts the target port', async () => {
    await c.apply(servers(server(8080, 'HTTP', './*')));
    await expectTraffic(c, ingress, { 'shop.test/cart': 'a', 'shop.example/': 'a' });
  });

  it('publishes its hosts to curl and the preview', async () => {
    await c.apply(bound('other', '*', { http: [toHost('b')] }));
    await reaches('curl -s shop.test', 'a');
    const hosts = await c.run(publishedHosts(listerOf(c.cluster), (await c.get<{ items: Service[] }>('svc -A')).items));
    expect(sitesOf([], [], hosts).map(({ label }) => label)).toEqual([`${ingress} (Gateway)`, 'shop.test (Gateway)']);
  });

  it("selects certificates by SNI, from Secrets in the proxy's namespace", async () => {
    await c.apply([
      bound('other', 'blog.test', { http: [toHost('b')] }),
      tlsSecret('shop', shop),
      secret('istio-system/blog', { cert: blog.cert, key: blog.key }),
      servers(
        server(80, 'HTTP', '*', { httpsRedirect: true }),
        ...['shop', 'blog'].map((name) =>
          server(443, 'HTTPS', `${name}.test`, { mode: 'SIMPLE', credentialName: name }),
        ),
      ),
    ]);
    await reaches('curl -sS --cacert blog.crt https://blog.test', 'b');
    await prints(curlShop, '(35)');
    await prints('kubectl describe gw public', 'Secret istio-system/shop not found');
    await c.apply(tlsSecret('istio-system/shop', shop));
    await reaches(curlShop, 'a');
    await prints('curl -si shop.test/x?y', /301.*location: https:\/\/shop.test\/x\?y/is);
  });

  it('verifies clients, and fails closed when it cannot', async () => {
    const mutual = (more?: object) =>
      servers(server(443, 'HTTPS', 'shop.test', { mode: 'MUTUAL', credentialName: 'shop', ...more }));
    await c.apply(mutual());
    await prints(curlShop, '(35)');
    await c.apply(secret('istio-system/shop-cacert', { cacert: client.cert }));
    await expectMutualTls();
    await c.apply(mutual({ verifyCertificateHash: ['00'] }));
    await prints(`${curlShop} --cert client.crt --key client.key`, '(35)');
  });

  it('proxies TCP, with and without TLS, and reports a conflicting server', async () => {
    await c.apply([
      servers(
        server(80, 'TCP', '*'),
        server(80, 'HTTP', 'shop.test'),
        server(443, 'TLS', 'shop.test', { mode: 'SIMPLE', credentialName: 'shop' }),
      ),
      bound('other', '*', { tcp: [toHost('b', { port: 80 }), toHost('a', { port: 443 })] }),
    ]);
    await reaches(`curl -s -HHost:shop.test ${ingress}`, 'b');
    await reaches(curlShop, 'a');
    await prints('kubectl describe gw public', 'spec.servers[1] is ignored');
    expect(await c.ok('kubectl delete vs --all -A')).toContain('virtualservice');
  });
});

describe('Gateway API', () => {
  it('starts when the CRDs appear, and deploys a proxy', async () => {
    await prints(
      'kubectl get crd gateways.gateway.networking.k8s.io &> /dev/null || { kubectl kustomize "github.com/kubernetes-sigs/gateway-api/config/crd?ref=v1.6.1" | kubectl apply -f -; }',
      'addons enable gateway-api',
    );
    await c.ok('addons enable gateway-api');
    await c.apply([edge([http()]), route('web', [to('a')], { hostnames: ['shop.test'] })]);
    await expectGateway(c, 'edge', { Programmed: 'True', http: { attachedRoutes: 1 } });
    await expectRoute(c, 'web', accepted);
    await prints('curl -si shop.test', /istio-envoy.*sa\/edge-istio/s);
    await explains('gtw/edge', 'It serves 1 listener');
  });

  it('resolves the names of both Gateway kinds', async () => {
    for (const name of ['gateway', 'gateways', 'gtw'])
      await prints(`kubectl get ${name} -o name`, 'gateway.gateway.networking.k8s.io/edge');
    for (const name of ['gw', 'gateways.networking.istio.io'])
      await prints(`kubectl get ${name} -o name`, 'gateway.networking.istio.io/public');
  });

  it('terminates TLS that the ingress gateway passes through', async () => {
    await c.apply([
      edge([https({ name: 'shop' })]),
      servers(server(443, 'HTTPS', '*', { mode: 'PASSTHROUGH' })),
      bound('shop', 'shop.test', { tls: [toHost('edge-istio', { sniHosts: ['shop.test'] })] }),
    ]);
    await reaches(`${curlShop} --resolve shop.test:443:${ingress}`, 'a');
    await prints(`curl -sSk https://blog.test --resolve blog.test:443:${ingress}`, '(35)');
    await c.ok('kubectl delete vs,gw --all');
  });

  it('verifies clients', async () => {
    const validation = { caCertificateRefs: [{ group: '', kind: 'ConfigMap', name: 'ca' }] };
    const manifest = edge([https({ name: 'shop' })], { tls: { frontend: { default: { validation } } } });
    expect(await c.sh('kubectl apply -f -', JSON.stringify(manifest))).toMatchObject({ code: 0, stderr: '' });
    await expectGateway(c, 'edge', { https: { ResolvedRefs: 'False InvalidCACertificateRef' } });
    await c.apply(configMap('ca', { 'ca.crt': client.cert }));
    await expectMutualTls();
  });

  it('applies the Service type and parameters', async () => {
    await c.apply(
      edge([http()], { infrastructure: { parametersRef: { group: '', kind: 'ConfigMap', name: 'options' } } }),
    );
    await expectGateway(c, 'edge', { Accepted: 'False InvalidParameters' });
    await c.apply(configMap('options', { deployment: '{metadata: {namespace: team}, spec: {replicas: 2}}' }));
    await c.ok('kubectl annotate gateway edge networking.istio.io/service-type=ClusterIP');
    await prints('kubectl get deploy,svc edge-istio', /2\/2.*ClusterIP/s);
    await reaches('curl -s shop.test', 'a');
  });

  it('configures an existing proxy, but only in its own namespace', async () => {
    const addresses = [{ type: 'Hostname', value: 'istio-ingressgateway.istio-system.svc.cluster.local' }];
    await c.apply([
      edge([http()], { addresses }),
      gateway('istio-system/manual', [http({ allowedRoutes: { namespaces: { from: 'All' } } })], {
        gatewayClassName: 'istio',
        addresses,
      }),
      route('web', [to('b')], { parentRefs: [{ name: 'manual', namespace: 'istio-system' }] }),
    ]);
    await expectGateway(c, 'edge', { Accepted: 'False UnsupportedAddress' });
    expect(await expectGateway(c, 'istio-system/manual', { Programmed: 'True' })).toMatchObject({ address: ingress });
    await expectTraffic(c, ingress, { '/': 'b' });
    expect(await c.ok('kubectl get deploy -n istio-system')).not.toContain('manual');
  });

  const onService = (more?: object) => ({
    parentRefs: [{ group: '', kind: 'Service', namespace: 'default', name: 'a', ...more }],
  });
  const curlA = (namespace: string) => `kubectl exec -n ${namespace} deploy/curl -- curl -s a.default`;

  it('applies a consumer route to its own namespace only', async () => {
    await c.apply([route('producer', [to('b')], onService()), route('team/consumer', [to('a')], onService())]);
    await expectRoute(c, 'team/consumer', accepted);
    await reaches(curlA('default'), 'b');
    await reaches(curlA('team'), 'a');
    await explains('httproute/consumer -n team', 'It is attached to the Service');
    await c.ok('kubectl delete httproute -n team consumer');
    await reaches(curlA('team'), 'b');
  });

  it('explains why a route is not attached to a Service', async () => {
    await c.apply([
      route('port', [to('b')], onService({ port: 81 })),
      route('group', [to('b')], onService({ group: undefined })),
    ]);
    await explains('httproute/port', 'has no port 81');
    await explains('httproute/group', 'but the default group');
  });

  it('stops when the CRDs are removed, and starts again', async () => {
    await c.ok('kubectl delete gtw,httproute --all -A && addons disable gateway-api');
    await reaches(curlA('default'), 'a');
    await c.ok('addons enable gateway-api');
    await c.apply(route('producer', [to('b')], onService()));
    await reaches(curlA('default'), 'b');
    await prints('kubectl get gatewayclass istio', 'True');
    await c.ok('kubectl scale -n istio-system deploy/istiod --replicas=0');
    await explains('httproute/producer', /istiod, is scaled to zero/);
  });
});
