// The sample applications without a mesh. The release tier runs the same tests on Linux nodes.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { collect, toBytes } from '../../../../src/base/lib/encoding/bytes.ts';
import { type AddonCluster, startAddonCluster } from '../../support/index.ts';
import { tierNodes } from '../../support/tier.ts';
import {
  bookinfo,
  curlClient,
  curlFrom,
  deploy,
  fortio,
  helloworld,
  httpbin,
  shop,
  shopService,
  tcpEcho,
} from './support.ts';

let c: AddonCluster;
// During a rollout, a connection may go to a pod that has just stopped, and would wait for minutes.
const curl = (args: string) => curlFrom(c, 'curl', `-m 15 ${args}`);
const json = async (args: string) => JSON.parse((await curl(args)).body);
const podIp = (selector: string) => c.ok(`kubectl get pod -l ${selector} -o jsonpath={.items[0].status.podIP}`);
const eventuallyLogs = (what: string, text: string | RegExp) =>
  c.eventually(async () => expect(await c.ok(`kubectl logs ${what}`)).toMatch(text));
const eventuallyBody = (args: string, text: string | RegExp) =>
  c.eventually(async () => expect((await curl(args)).body).toMatch(text));

beforeAll(async () => {
  c = await startAddonCluster({ addons: [], nodes: tierNodes });
  await deploy(c, curlClient(), httpbin(), fortio(), bookinfo(), helloworld({ versions: ['v2'] }), tcpEcho(), shop());
  await eventuallyBody('-X POST frontend:8080/checkout', 'payments v1');
}, 600_000);
afterAll(() => c?.stop());

it("tells how to get upstream's files", async () => {
  const { hints } = await c.sh('kubectl apply -f samples/curl/curl.yaml');
  expect(hints).toEqual([expect.stringMatching(/https:\S+\/samples\/curl\/curl.yaml$/)]);
  expect((await c.sh('kubectl apply -f samples/mine.yaml')).hints).toEqual([]);
});

describe('bookinfo', () => {
  it('shows no, black or red stars by the version of reviews', async () => {
    const seen = new Map<string | undefined, string | undefined>();
    await c.eventually(async () => {
      const { body } = await curlFrom(c, 'ratings-v1', 'productpage:9080/productpage');
      seen.set(/reviews-(v\d)/.exec(body)?.[1], /5 (\w+) stars/.exec(body)?.[1]);
      expect(Object.fromEntries(seen)).toMatchObject({ v1: undefined, v2: 'black', v3: 'red' });
    });
  });

  it('signs in, and escapes the name', async () => {
    const { headers } = await curl("-d 'username=<i>ada' productpage:9080/login");
    const { body } = await curl(`-H 'Cookie: ${headers['set-cookie']?.split(';')[0]}' productpage:9080/`);
    expect(body).toContain('Signed in as <b>&#60;i&#62;ada</b>');
  });

  it('propagates headers, and tries reviews twice', async () => {
    await c.ok(
      'kubectl run echo --image=registry.k8s.io/gateway-api/echo-basic --env HTTP_PORT=9080 --port 9080 --expose',
    );
    await c.ok('kubectl set env deploy/productpage-v1 DETAILS_HOSTNAME=echo REVIEWS_HOSTNAME=details');
    const args = "-H 'Cookie: session=ada' -H 'traceparent: t' -H 'other: o' productpage:9080/api/v1/products/0";
    await c.eventually(async () => {
      const { headers } = await json(args);
      expect(headers).toMatchObject({ 'End-User': ['ada'], Traceparent: ['t'] });
      expect(headers).not.toHaveProperty('Other');
    });
    await eventuallyBody('productpage:9080/productpage', 'Error fetching product reviews');
    await eventuallyLogs('deploy/details-v1', 'GET /reviews/0\nGET /reviews/0\n');
  });
});

describe('httpbin', () => {
  it('prints arrays as go-httpbin', async () => {
    expect(await json("-H 'x-a: 1' -H 'x-a: 2' -d k=v httpbin:8000/post?q=1")).toMatchObject({
      args: { q: ['1'] },
      headers: { 'X-A': ['1', '2'], Host: ['httpbin:8000'] },
      form: { k: ['v'] },
    });
    await eventuallyLogs('deploy/httpbin', 'status=200 method=POST uri=/post?q=1');
  });

  it.each(Object.entries({ 'status/200:0,503:1': 503, 'status/x': 400, post: 405, 'redirect/2': 302, missing: 404 }))(
    'responds to /%s with %i',
    async (path, status) => expect((await curl(`httpbin:8000/${path}`)).status).toBe(status),
  );

  it('prints strings under gunicorn', async () => {
    await c.ok(
      "kubectl run py --image=kennethreitz/httpbin --port 81 --expose --command -- gunicorn -b '[::]:81' httpbin:app",
    );
    await eventuallyBody('py:81/headers', '"Host": "py:81"');
    await eventuallyLogs('py', /"GET \/headers HTTP\/1.1" 200 \d+ "-" "curl/);
  });
});

it('serves helloworld and tcp-echo', async () => {
  await eventuallyBody('helloworld:5000/hello', 'Hello version: v2, instance: helloworld-v2-');
  const { readable, writable } = await c.dial(await podIp('app=tcp-echo'), 9002);
  const writer = writable.getWriter();
  await c.run(Promise.all([writer.write(toBytes('a\nb')), writer.write(toBytes('c\n')), writer.close()]));
  expect(new TextDecoder().decode(await c.run(collect(readable)))).toBe('v1 a\nv1 bc\n');
});

it.each([
  ['localhost:1', 7, '000'],
  ['-m 0.2 httpbin:8000/delay/10', 28, '000'],
  ['-f httpbin:8000/status/500', 22, '500'],
  ['missing.default.svc.cluster.local.', 6, '000'],
  ['--no-such-option httpbin:8000', 2, ''],
])('curl %s exits with %i', async (args, code, stdout) => {
  const result = await c.sh(`kubectl exec deploy/curl -- curl -so /dev/null -w '%{http_code}' ${args}`);
  expect(result).toMatchObject({ code, stdout });
});

it('curl pairs each -o with one URL', async () => {
  const urls = 'httpbin:8000/status/418 httpbin:8000/user-agent';
  const output = await c.ok(`kubectl exec deploy/curl -- curl -so /dev/null -w ' %{http_code} ' ${urls}`);
  expect(output.trim()).toMatch(/^418 {.*curl.* 200$/s);
});

describe('fortio', () => {
  const exec = 'kubectl exec deploy/fortio -- /usr/bin/fortio';

  it('sends requests concurrently, with a connection for each thread', async () => {
    const report = await c.ok(`${exec} load -c 3 -qps 0 -n 7 -timeout 1m httpbin:8000/delay/0.5`);
    expect(report).toContain('Sockets used: 3 (for perfect keepalive, would be 3)\nCode 200 : 7 (100.0 %)');
    const seconds = (pattern: RegExp) => Number(pattern.exec(report)?.[1]);
    expect(seconds(/Ended after ([\d.]+)s/)).toBeLessThan(seconds(/Function Time.* sum (.*)/));
    expect(seconds(/target 50% (.*)/)).toBeGreaterThanOrEqual(0.49);
  });

  it('reports failures', async () => {
    expect(await c.ok(`${exec} load -qps 0 -n 40 localhost:8080?status=503:50`)).toMatch(/Code 200 .*\nCode 503 /);
    expect(await c.ok(`${exec} load -qps 0 -n 2 localhost:1`)).toContain('Code  -1 : 2');
    expect((await c.sh(`${exec} load localhost:1`)).stderr).toContain('connection refused');
    expect((await c.sh(`${exec} load -grpc localhost`)).stderr).toContain('not defined: -grpc');
    expect(await c.sh(`${exec} curl -payload hi localhost:8080?status=500`)).toMatchObject({ code: 1, stdout: 'hi' });
  });

  it('runs as a Job', async () => {
    await c.ok('kubectl create job load --image=fortio/fortio -- fortio load -t 1s -timeout 1m httpbin:8000/get');
    await c.ok('kubectl wait job/load --for=condition=Complete --timeout=2m');
    await eventuallyLogs('job/load', /All done \d+ calls \(plus 4 warmup\)/);
  });
});

describe('shop', () => {
  it('generates load', async () => {
    await deploy(c, shopService('loadgenerator', { env: { RATE: '4' } }));
    await eventuallyLogs('deploy/loadgenerator', '200 frontend v1 -> checkout v1 -> inventory v1, payments v1');
    await c.ok('kubectl delete deploy loadgenerator');
  });

  it('shows versions, errors and latency', async () => {
    await c.ok('kubectl set env deploy/catalog VERSION=v2');
    await c.ok('kubectl set env deploy/payments ERROR_RATE=1');
    await eventuallyBody("-H 'Accept: text/html' frontend:8080", 'Rated 4.8 of 5');
    await eventuallyBody('-X POST frontend:8080/checkout', 'payments v1 [503 internal error]');
    await c.ok('kubectl set env deploy/payments LATENCY=1m');
    await c.eventually(async () => (await curl('-m 1 -X POST payments:8080/charges')).code === 28);
  });

  it('can drop trace headers', async () => {
    await c.ok('kubectl run spy --image=registry.k8s.io/gateway-api/echo-basic --port 3000 --expose');
    await c.ok('kubectl set env deploy/frontend CATALOG_URL=spy:3000');
    await eventuallyBody("-H 'b3: 1' frontend:8080?user=ada", /"B3".*"ada"/);
    await c.ok('kubectl set env deploy/frontend PROPAGATE_TRACE_HEADERS=false');
    await eventuallyBody("-H 'b3: 1' frontend:8080?user=ada", /^(?!.*"B3").*"ada"/);
  });

  it('names an invalid setting', async () => {
    await c.ok('kubectl run invalid --image=drydock.dev/shop --restart=Never --env LATENCY=5 -- catalog');
    await eventuallyLogs('invalid', 'LATENCY must be a duration');
  });
});
