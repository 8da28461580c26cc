// Real traffic on Linux nodes: ingress, and our own tests of the behaviours that Gateway API's MESH-HTTP conformance
// profile checks, named after upstream's tests.

import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { skipIf } from '../../../../src/base/lib/testing/skip.ts';
import { issueCertificate } from '../../../../src/base/lib/tls/testing/certificates.ts';
import { noImage } from '../../../../src/nodes/machine/testing/image.ts';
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
  object,
  pairs,
  prefix,
  route,
  service,
  tlsSecret,
  to,
} from '../gateway-api/fixtures.ts';
import { curlClient, curlFrom, deploy } from './support.ts';

vi.setConfig({ testTimeout: 300_000, hookTimeout: 600_000 });

const { describe } = skipIf(process.env.ADDON_NODES !== 'hollow' && noImage);
let c: AddonCluster;

async function attach(...rules: object[]) {
  await c.apply(route('mesh', rules, { parentRefs: [{ group: '', kind: 'Service', name: 'web', port: 80 }] }));
  await expectRoute(c, 'mesh', accepted);
}

/** For each URL, the pod that responded, or else the status. */
async function outcomes(args: string): Promise<string[]> {
  const output = await c.ok(`kubectl exec deploy/curl -- curl -sS -w '<%{http_code}>' ${args}`);
  return [...output.matchAll(/(.*?)<(\d+)>/gs)].map(([, body = '', status]) =>
    status === '200' ? JSON.parse(body).pod : status,
  );
}

const expectOutcomes = (args: string, expected: string) =>
  c.eventually(async () => expect((await outcomes(args)).join(' ')).toBe(expected));

describe('gateways and mesh routes', () => {
  beforeAll(async () => {
    c = await startAddonCluster({ addons: ['gateway-api', 'istio'], nodes: 'linux' });
    await c.ok('kubectl label ns default istio-injection=enabled');
    await deploy(
      c,
      echo('a'),
      echo('b'),
      service('web', { selector: { app: 'a' } }),
      curlClient(),
      gateway('edge', [http()], { gatewayClassName: 'istio' }),
    );
  });
  afterAll(() => c?.stop());

  it('MeshBasic', () => expectOutcomes('web a b', 'a a b'));

  it('MeshHTTPRouteSimpleSameNamespace', async () => {
    await attach(to('b'));
    await expectOutcomes('web web.default.svc.cluster.local a', 'b b a');
  });

  it('MeshTrafficSplit', async () => {
    await attach(to('a', exact('/old')), to('b', exact('/new')));
    await expectOutcomes('web/old web/new web/other', 'a b 404');
  });

  it('MeshHTTPRouteMatching', async () => {
    await attach(to('a', prefix('/')), to('b', prefix('/beta'), { headers: pairs({ channel: 'beta' }) }));
    await expectOutcomes('web web/beta web/beta/ web/beta/x web/betamax web/x/beta', 'a b b b a a');
    await expectOutcomes('-H Channel:beta web', 'b');
    await expectOutcomes('-H Channel:stable web', 'a');
  });

  it('MeshHTTPRouteRedirectHostAndStatus', async () => {
    const redirect = (path: string, statusCode?: number) => ({
      matches: [prefix(path)],
      filters: [{ type: 'RequestRedirect', requestRedirect: { hostname: 'shop.test', statusCode } }],
    });
    await attach(redirect('/found'), redirect('/moved', 301));
    await expectOutcomes('web/found web/moved', '302 301');
    expect((await curlFrom(c, 'curl', 'web/moved')).headers.location).toBe('http://shop.test/moved');
  });

  it('MeshHTTPRouteRequestHeaderModifier', async () => {
    const requestHeaderModifier = {
      set: pairs({ 'X-Set': 'new' }),
      add: pairs({ 'X-Add': 'new' }),
      remove: ['X-Remove'],
    };
    await attach({ ...to('b'), filters: [{ type: 'RequestHeaderModifier', requestHeaderModifier }] });
    await expectOutcomes('web', 'b');
    const { headers } = JSON.parse(
      (await curlFrom(c, 'curl', '-H x-set:old -H x-add:old -H x-remove:old -H x-keep:old web')).body,
    );
    expect(['Set', 'Add', 'Remove', 'Keep'].map((name) => headers[`X-${name}`]?.join())).toEqual([
      'new',
      'old,new',
      undefined,
      'old',
    ]);
  });

  it('MeshHTTPRouteWeight', async () => {
    await attach({
      backendRefs: [backend('a', { weight: 85 }), backend('b', { weight: 15 }), backend('curl', { weight: 0 })],
    });
    await expectOutcomes('web', 'a');
    const pods = await outcomes('web '.repeat(150));
    expect(new Set(pods)).toEqual(new Set(['a', 'b']));
    // The mean is 22.5, and the standard deviation 4.4.
    expect(pods.filter((pod) => pod === 'b').length).toBeLessThan(48);
  });

  it('serves a Gateway of the class istio', async () => {
    await c.apply(route('public', [to('b', prefix('/api'))]));
    const { address } = await expectGateway(c, 'edge', { Programmed: 'True' });
    await expectTraffic(c, address, { '/api': 'b', '/': 404 });
  });

  it('redirects to HTTPS and terminates it at the ingress gateway', async () => {
    const certificate = await issueCertificate('shop.test');
    const [hosts, version] = [['shop.test'], 'networking.istio.io/v1'];
    const servers = [
      { hosts, port: { number: 80, name: 'http', protocol: 'HTTP' }, tls: { httpsRedirect: true } },
      {
        hosts,
        port: { number: 443, name: 'https', protocol: 'HTTPS' },
        tls: { mode: 'SIMPLE', credentialName: 'shop' },
      },
    ];
    c.files.set('ca.crt', certificate.cert);
    await c.apply([
      tlsSecret('istio-system/shop', certificate),
      object('Gateway', 'shop', { selector: { istio: 'ingressgateway' }, servers }, version),
      object(
        'VirtualService',
        'shop',
        { hosts, gateways: ['shop'], http: [{ route: [{ destination: { host: 'a' } }] }] },
        version,
      ),
    ]);
    const { pod, headers } = await c.eventually(async () =>
      JSON.parse(await c.ok('curl -sSL --cacert ca.crt shop.test')),
    );
    expect([pod, headers['X-Forwarded-Proto']]).toEqual(['a', ['https']]);
  });
});
