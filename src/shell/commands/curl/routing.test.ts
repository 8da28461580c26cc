import { expect, test } from 'vitest';
import type { Service } from '../../../kubernetes/api/generated/types.ts';
import { createKubeconfig } from '../../../tools/kubectl/kubeconfig.ts';
import { sitesOf } from '../../../ui/preview/sites.ts';
import { listerOf, publishedHosts } from './published-hosts.ts';
import { routeTo } from './routing.ts';

const named = (name: string, namespace = 'shop') => ({ metadata: { name, namespace } });
const ports = [{ port: 80 }, { port: 443 }];
const services = [
  { ...named('edge'), spec: { ports }, status: { loadBalancer: { ingress: [{ ip: '172.18.255.1' }] } } },
  { ...named('kourier', 'kourier-system'), spec: { ports, clusterIP: '10.96.0.5' } },
] as Service[];
const listeners = [
  { name: 'http', protocol: 'HTTP', port: 80 },
  { name: 'https', protocol: 'HTTPS', port: 443, hostname: '*.secure.test' },
];
const lists: Record<string, object[]> = {
  services,
  nodes: [{ ...named('node-1'), status: { nodeInfo: { kernelVersion: '6.1-drydock' } } }],
  gateways: [{ ...named('edge'), spec: { listeners }, status: { addresses: [{ value: '172.18.255.1' }] } }],
  httproutes: [
    { ...named('cart'), spec: { parentRefs: [{ name: 'edge' }], hostnames: ['cart.test'] } },
    { ...named('lost', 'other'), spec: { parentRefs: [{ name: 'edge' }], hostnames: ['lost.test'] } },
  ],
  routes: [
    { ...named('api'), status: { url: 'http://api.shop.test', traffic: [{}, { url: 'http://v2-api.shop.test' }] } },
    { ...named('db'), status: { url: 'http://db.shop.svc.cluster.local' } },
  ],
  domainmappings: [named('mapped.test')],
};
const io = {
  fetch: async (path: string) => Response.json({ items: lists[path.replace(/.*\//, '')] }),
  config: createKubeconfig(),
  clock: { now: () => 0, after: () => () => {} },
};

test.each([
  ['http://cart.test', '/edge:80/'],
  ['https://cart.test', '/https:edge:443/'],
  ['http://cart.test:81', '"code":7'],
  ['https://a.b.secure.test', '/https:edge:443/'],
  ['http://lost.test', 'why httproute/lost -n other'],
  ['http://any.172.18.255.1.sslip.io', '/edge:80/'],
  ['http://any.172.18.255.2.sslip.io', '"code":7'],
  ['http://any.sslip.io', '"code":6'],
  ['http://any.127.0.0.1.sslip.io', '/kourier:80/'],
  ['http://v2-api.shop.test', '/kourier:80/'],
  ['http://mapped.test', '/kourier:80/'],
  ['http://db.shop.svc.cluster.local', '"code":6'],
  ['http://localhost', '"code":7'],
  ['http://typo.example.com', 'No Ingress or route'],
  ['http://unrelated.test', 'outside'],
])('routes %s', async (text, expected) => {
  const url = new URL(text);
  expect(JSON.stringify(await routeTo(url, url.host, io))).toContain(expected);
});

test('on localhost, the Host header selects the proxy', async () => {
  for (const [host, service] of Object.entries({ 'cart.test': '/edge:', 'api.shop.test:80': '/kourier:' }))
    expect(await routeTo(new URL('http://localhost'), host, io)).toMatchObject({
      path: expect.stringContaining(service),
    });
});

test('the preview offers the hosts that are served', async () => {
  expect(sitesOf([], [], await publishedHosts(listerOf(io), services)).map(({ label }) => label)).toEqual([
    'api.shop.test (Knative)',
    'v2-api.shop.test (Knative)',
    'mapped.test (Knative)',
    'cart.test (Gateway)',
    'https://www.secure.test (Gateway)',
  ]);
});

test("without a Linux node, the ingress controller's plain port is proxied without TLS", async () => {
  const labels = { 'app.kubernetes.io/name': 'ingress-nginx', 'app.kubernetes.io/component': 'controller' };
  const status = { phase: 'Running', podIP: '10.244.1.2', conditions: [{ type: 'Ready', status: 'True' }] };
  const own: typeof lists = {
    ...lists,
    pods: [{ metadata: { name: 'nginx', namespace: 'ingress-nginx', labels }, spec: {}, status }],
    ingresses: [{ ...named('web'), spec: { rules: [{ host: 'web.test' }] }, status: services[0]?.status }],
  };
  const fetch = async (path: string) => Response.json({ items: own[path.replace(/.*\/|\?.*/g, '')] });
  expect(await routeTo(new URL('https://web.test'), 'web.test', { ...io, fetch })).toMatchObject({
    path: '/api/v1/namespaces/ingress-nginx/pods/nginx:442/proxy/',
    tlsPath: '/api/v1/namespaces/ingress-nginx/pods/https:nginx:443/proxy/',
  });
});
