import { expect, test } from 'vitest';
import { RestClient } from '../../client/index.ts';
import { withKubeletAuth } from './auth.ts';

/** The token names the subresource of node-1 that its user may get. */
async function request(token: string, target: string, isApiServerDown = false): Promise<string> {
  const client = new RestClient({
    server: 'http://kube-apiserver',
    userAgent: 'kubelet',
    async fetch(_, init) {
      const { spec } = await new Response(init?.body).json();
      if (spec.token) return Response.json({ status: { authenticated: true, user: { username: spec.token } } });
      if (isApiServerDown) throw new Error('connection refused');
      const { verb, name, subresource } = spec.resourceAttributes;
      return Response.json({ status: { allowed: verb === 'get' && name === 'node-1' && subresource === spec.user } });
    },
  });
  const serve = withKubeletAuth(client, 'node-1', async (path) => new Response(path));
  const response = await serve(target, { method: 'GET', headers: { authorization: `Bearer ${token}` } });
  return `${response.status} ${await response.text()}`;
}

test.each([
  ['metrics', '/metrics/cadvisor', '200 /metrics/cadvisor'],
  ['stats', '/stats/summary', '200 /stats/summary'],
  ['pods', '/pods', '200 /pods'],
  ['proxy', '/pods', '200 /pods'],
  ['proxy', '/containerLogs/a/b/c?tailLines=1', '200 /containerLogs/a/b/c?tailLines=1'],
  ['proxy', '/metrics', '403 Forbidden (user=proxy, verb=get, resource=nodes, subresource(s)=[metrics])'],
  ['metrics', '/pods', '403 Forbidden (user=metrics, verb=get, resource=nodes, subresource(s)=[pods proxy])'],
  ['proxy', '/exec/a/b/c?command=id', '501 Drydock serves /exec only through the API server'],
  ['proxy', '/dial?host=10.244.1.2&port=80', '404 404 page not found'],
  ['proxy', '//dial', '404 404 page not found'],
  ['proxy', '/%64ial', '404 404 page not found'],
  ['metrics', '@node-2/metrics', '400 400 Bad Request'],
  ['', '/healthz', '401 Unauthorized'],
])('with get on nodes/%s, %s gives %s', async (token, target, expected) => {
  expect(await request(token, target)).toBe(expected);
});

test.each(['/metrics/../pods', '/metrics/%2e%2e/pods', '/metrics\\..\\pods'])('%s is not a metric', async (target) => {
  expect(await request('metrics', target)).toMatch(/^403 /);
});

test('nothing is served without a verdict', async () => {
  expect(await request('metrics', '/metrics', true)).toMatch(/^500 Authorization error/);
});
