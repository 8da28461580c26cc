import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { textResponse } from '../../../src/base/lib/http/message.ts';
import { serveHttp } from '../../../src/base/lib/http/server.ts';
import { acceptTls } from '../../../src/base/lib/tls/index.ts';
import { issueCertificate } from '../../../src/base/lib/tls/testing/certificates.ts';
import { type AddonCluster, startAddonCluster } from '../support/index.ts';
import { serverPod, testServers } from './programs.ts';

const { hosts, requests, programs } = testServers();
const connections = () => new Set(requests.map(({ sourcePort }) => sourcePort)).size;
let c: AddonCluster;

beforeAll(async () => {
  c = await startAddonCluster({ addons: [], workers: 1, programs });
  await c.apply(serverPod('web', 'node-1'));
  await c.ok('kubectl expose pod web --port=80 --target-port=8080 && kubectl wait --for=condition=Ready pod/web');
  await c.ok('sleep 1; URL=http://$(kubectl get service web -o jsonpath={.spec.clusterIP})');
}, 300_000);
beforeEach(() => void requests.splice(0));
afterAll(() => c?.stop());

test('sends 200 requests over 50 connections, and reports them', async () => {
  const report = await c.ok('hey "$URL?sleep=100"');
  expect([requests.length, connections()]).toEqual([200, 50]);
  expect(report).toMatch(/Average:\t0\.1\d{3} secs.*Total data:\t600 bytes.*99% in 0\.1.*\[200\]\t200 responses/s);
  const buckets = [...report.matchAll(/\[(\d+)\]\t\|/g)].map((match) => Number(match[1]));
  expect([buckets.length, buckets.reduce((sum, count) => sum + count)]).toEqual([11, 200]);
});

test('-disable-keepalive connects for every request, and -n is rounded down to a multiple of -c', async () => {
  await c.ok('hey -n=7 --c 2 -disable-keepalive $URL');
  expect([requests.length, connections()]).toEqual([6, 6]);
});

test('-q limits each worker, also in the background', async () => {
  expect(await c.ok('hey -z 5.1s -c 3 -q 2 $URL > report & wait; cat report')).toMatch(/Total:\t5\.1.*\t30 responses/s);
});

test('sets the method, headers and body', async () => {
  c.files.set('body.json', '{}');
  await c.ok('hey -n 1 -c 1 -m post -D body.json -T application/json -H "X-A: b" -host shop.test -a me:pw $URL');
  const headers = {
    host: 'shop.test',
    'x-a': 'b',
    'content-type': 'application/json',
    authorization: 'Basic bWU6cHc=',
  };
  expect(requests).toMatchObject([{ method: 'POST', body: '{}', headers }]);
});

test.each([
  ['-o csv "$URL?status=503"', /^response-time,.*\n(\d\.\d{4},){6}503,0\.0000\n$/],
  ['-t 1 "$URL?sleep=5000"', /\[1\]\tGet "http.*": context deadline exceeded/],
  ['"$URL?location=/"', /\[200\]\t1 /],
  ['-disable-redirects "$URL?location=/"', /\[302\]\t1 /],
  ['$URL/loop', /stopped after 10 redirects/],
  ['"$URL?location=http://outside.test"', /only workloads in the cluster/],
  ['http://$(kubectl get pod web -o jsonpath={.status.podIP}):81', /:81: connect: connection refused/],
])('hey %s', async (args, expected) => {
  expect(await c.ok(`hey -n 1 -c 1 ${args}`)).toMatch(expected);
});

test('accepts any certificate over HTTPS', async () => {
  const host = hosts.get('web')!;
  const keyPair = await issueCertificate('other.test');
  await serveHttp(host, 443, () => textResponse(202), {
    wrap: (duplex) => acceptTls(duplex, { now: c.now(), keyPair }),
  });
  expect(await c.ok(`hey -n 4 -c 2 https://${host.pod.ip}`)).toContain('[202]\t4 responses');
});

test('Ctrl-C prints the report', async () => {
  const interrupt = new AbortController();
  const running = c.sh('hey -z 1h -c 2 "$URL?sleep=300"', '', interrupt.signal);
  await c.eventually(() => requests.length > 4);
  interrupt.abort();
  expect((await running).stdout).toMatch(/\[200\]\t\d+ responses\n\n$/);
});

test.each([
  ['', 1, 'Usage: hey'],
  ['-n 10 $URL', 1, '-n cannot be less than -c.'],
  ['-z 30 $URL', 2, 'invalid value "30" for flag -z: parse error'],
  ['-z 1s -c 5000 $URL', 1, '-c cannot be greater than 1000'],
  ['-k $URL', 2, 'flag provided but not defined: -k'],
  ['-H oops $URL', 1, 'could not parse the provided input'],
  ["-host $'a\\r\\nb: c' $URL", 1, 'invalid header field value'],
  ['-D missing $URL', 1, 'open missing: no such file or directory'],
  ['web', 1, 'unsupported protocol scheme ""'],
  ['http://web', 1, 'Service names resolve only inside pods'],
  ['http://outside.test', 1, 'only workloads in the cluster'],
])('rejects hey %s', async (args, code, message) => {
  expect(await c.sh(`hey ${args}`)).toMatchObject({ code, stdout: '', stderr: expect.stringContaining(message) });
  expect(requests).toEqual([]);
});
