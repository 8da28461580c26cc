// The sample applications, in a cluster without add-ons.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { type AddonCluster, startAddonCluster } from '../../support/index.ts';

let cluster: AddonCluster;

beforeAll(async () => {
  cluster = await startAddonCluster({ addons: [], workers: 1 });
}, 300_000);
afterAll(() => cluster?.stop());

/** Starts a pod, and returns a function that sends it a request. */
async function run(name: string, flags: string, port: number) {
  await cluster.ok(`kubectl run ${name} ${flags} && kubectl wait --for=condition=Ready pod/${name} --timeout=120s`);
  const ip = await cluster.ok(`kubectl get pod ${name} -o jsonpath={.status.podIP}`);
  await cluster.eventually(() => cluster.request(ip, port));
  return (path: string, options: Parameters<AddonCluster['request']>[2] = {}) =>
    cluster.request(ip, port, { path, ...options });
}

test('helloworld-go greets its target', async () => {
  const send = await run(
    'hello',
    '--image=gcr.io/knative-samples/helloworld-go --env=TARGET=Ada --env=PORT=9000',
    9000,
  );
  expect(await send('/any')).toMatchObject({ status: 200, body: 'Hello Ada!\n' });
  expect(await cluster.ok('kubectl logs hello')).toMatch(
    /^\d{4}\/\d\d\/\d\d [\d:]{8} helloworld: received a request$/m,
  );
});

test('autoscale-go does the work that the query names', async () => {
  const send = await run('autoscale', '--image=ghcr.io/knative/autoscale-go:latest', 8080);
  expect((await send('/?sleep=100&prime=10000&bloat=5')).body).toMatch(
    /^Allocated 5 Mb of memory.\nThe largest prime less than 10000 is 9973.\nSlept for \d{3,}\.\d\d milliseconds.\n$/,
  );
  expect((await send('/?prime=2')).body).toBe('There are no primes smaller than 2.\n');
  for (const query of ['sleep=1s', 'bloat=-1', 'prime=99999999999999999999'])
    expect((await send(`/?${query}`)).status, query).toBe(400);
});

test('echo-basic describes the request', async () => {
  const image = 'gcr.io/k8s-staging-gateway-api/echo-basic:v20231214-v1.0.0-140-gf544a46e';
  const send = await run('echo', `--image=${image} --env=POD_NAME=echo`, 3000);
  const headers = { host: 'shop.example', 'x-user-id': '7', 'x-echo-set-header': 'A:1, B:x:y, A:2' };
  const start = cluster.now();
  const response = await send('/a//b?delay=300ms', { method: 'POST', headers, body: 'ignored' });
  expect(cluster.now() - start).toBeGreaterThan(290);
  expect(response.headers).toMatchObject({ a: '1,2', b: 'x:y', 'content-type': 'application/json' });
  expect(JSON.parse(response.body)).toMatchObject({
    path: '/a//b?delay=300ms',
    host: 'shop.example',
    method: 'POST',
    headers: { 'X-User-Id': ['7'] },
    pod: 'echo',
  });
  const statuses = { '/health': 200, '/status/418': 418, '/status/x': 400, '/?delay=soon': 500 };
  for (const [path, status] of Object.entries(statuses)) expect((await send(path)).status, path).toBe(status);
});
