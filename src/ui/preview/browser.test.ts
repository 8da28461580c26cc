import { describe, expect, test } from 'vitest';
import { unwrap, viaKubectlProxy } from '../../kubernetes/api/endpoints/visitor.ts';
import type { Service } from '../../kubernetes/api/generated/types.ts';
import type { LocalPort } from '../../tools/kubectl/io.ts';
import { createKubeconfig } from '../../tools/kubectl/kubeconfig.ts';
import { Browser, type PageRequest } from './browser.ts';
import { siteOf } from './sites.ts';

const site = siteOf({ kind: 'api', namespace: '', name: 'kubectl proxy', port: '8001' });
const pod = '/api/v1/namespaces/default/pods/web:80/proxy/';
const secrets = '/api/v1/secrets';

/**
 * While `kubectl proxy` runs; the pod's page `away` redirects to the Secrets. Resolves with the path that was answered.
 */
async function open(address: string, pageRequest: Partial<PageRequest> = {}): Promise<string> {
  const ports = new Map<number, LocalPort>([[8001, { kind: 'api' }]]);
  const fetch = async (path: string) =>
    path.endsWith('/away') ? new Response('', { status: 302, headers: { location: secrets } }) : new Response(path);
  const browser = new Browser(() => ({ fetch, ports, config: createKubeconfig(), clock }));
  return (await browser.open({ url: new URL(address, site.origin), ...pageRequest }, site)).response.text();
}

const clock = { now: () => 0, after: () => () => {} };

test('the user can open the API only on the port of kubectl proxy', async () => {
  expect(await open(secrets, { isTyped: true })).toBe(secrets);
  await expect(open(`https://kubernetes.default${secrets}`, { isTyped: true })).rejects.toThrow('Run kubectl proxy');
});

test("a pod's page reaches its own files through it", async () => {
  expect(await open(`${pod}style.css?v=1`)).toBe(`${pod}style.css?v=1`);
});

test.each<[string, string, Partial<PageRequest>]>([
  ['a link', secrets, {}],
  ['a redirect', `${pod}away`, { isTyped: true }],
  ['a form', secrets, { isTyped: true, posted: new URLSearchParams('a=b') }],
  ['a path that climbs', `${pod}%2e%2e/../../secrets`, {}],
  ['a name with a slash in it', '/api/v1/namespaces/default/pods/web%2Fexec/proxy/', {}],
  ["a node's proxy", '/api/v1/nodes/node-1/proxy/pods', {}],
])('%s does not reach the rest of the API', async (_, address, pageRequest) => {
  await expect(open(address, pageRequest)).rejects.toThrow('is a Kubernetes API path');
});

test('requests through kubectl proxy carry the credentials of the user who started it', async () => {
  const ports = new Map<number, LocalPort>([[8001, { kind: 'api', credentials: { Authorization: 'Bearer noa' } }]]);
  const fetch = async (_: string, init?: RequestInit) => new Response(new Headers(init?.headers).get('authorization'));
  const browser = new Browser(() => ({ fetch, ports, config: createKubeconfig(), clock }));
  const { response } = await browser.open({ url: new URL(secrets, site.origin), isTyped: true }, site);
  expect(await response.text()).toBe('Bearer noa');
});

test('behind kubectl proxy, it requests links that lead back through the proxy', async () => {
  const ports = new Map<number, LocalPort>([[8001, { kind: 'api' }]]);
  const fetch = async (_: string, init?: RequestInit) => Response.json(unwrap(new Headers(init?.headers)));
  const browser = new Browser(() => ({ fetch, ports, config: createKubeconfig(), clock }));
  const { response } = await browser.open({ url: new URL(pod, site.origin) }, site);
  expect(await response.json()).toEqual([['host', 'localhost:8001'], viaKubectlProxy]);
});

describe("a page's request for an address inside the cluster", () => {
  const service = (name: string, clusterIP: string) => ({
    metadata: { name, namespace: 'shop' },
    spec: { clusterIP, ports: [{ port: 80 }] },
  });
  const lists: Record<string, object[]> = {
    services: [service('ui', '10.96.0.8'), service('api', '10.96.0.9')],
    pods: [{ metadata: { name: 'api-1', namespace: 'shop' }, spec: {}, status: { podIP: '10.244.1.5' } }],
  };
  const fetch = async (path: string) => Response.json({ items: lists[path.replace(/.*\//, '')] });
  const ui = siteOf({ kind: 'services', namespace: 'shop', name: 'ui', port: '80' }, lists['services']![0] as Service);

  async function request(address: string): Promise<string[]> {
    const warnings: string[] = [];
    const page = { url: new URL(ui.origin), warn: (text: string) => void warnings.push(text) };
    const browser = new Browser(() => ({ fetch, config: createKubeconfig(), clock }));
    await browser.open({ url: new URL(address, page.url), page }, ui);
    return warnings;
  }

  test.each(['http://api/list', 'http://api.shop.svc.cluster.local/list'])('%s fails with advice', async (url) => {
    await expect(request(url)).rejects.toThrow(/cannot resolve Service names\. Use a relative URL.*reverse proxy\.$/);
  });

  test.each([
    ['http://10.96.0.9/list', [expect.stringMatching(/works only here.*a ClusterIP.*relative URL/)]],
    ['http://10.244.1.5:3000/', [expect.stringMatching(/works only here.*a pod IP/)]],
    ['/api/list', []],
  ])('%s works, and warns if it would not elsewhere', async (url, warnings) => {
    expect(await request(url)).toEqual(warnings);
  });
});
