// The page's TLS clients (curl, the preview and the API server) against a hosted container.

import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Program } from '../../../../src/addons/addon.ts';
import { streamOf, toBytes } from '../../../../src/base/lib/encoding/bytes.ts';
import { readJson, readText } from '../../../../src/base/lib/http/body.ts';
import { type HttpRequest, jsonResponse, textResponse } from '../../../../src/base/lib/http/message.ts';
import { serveHttp } from '../../../../src/base/lib/http/server.ts';
import { acceptTls } from '../../../../src/base/lib/tls/index.ts';
import { createKubeconfig } from '../../../../src/tools/kubectl/kubeconfig.ts';
import { Browser } from '../../../../src/ui/preview/browser.ts';
import { siteOf } from '../../../../src/ui/preview/sites.ts';
import { type AddonCluster, startAddonCluster } from '../../support/index.ts';

const ip = '10.96.0.77';
const ports = { http: 80, https: 443, mutual: 444, reset: 81, empty: 82, truncated: 83, silent: 84, closed: 85 };
let c: AddonCluster;

async function respond(request: HttpRequest) {
  const { target, headers } = request;
  if (target === '/login') return textResponse(302, '', { location: '/home', 'set-cookie': 'user=ann' });
  if (!target.startsWith('/admit'))
    return textResponse(200, `${headers.get('host')}${target} ${headers.get('cookie') ?? (await readText(request))}`);
  const review = await readJson<{ request: { uid: string } }>(request);
  return jsonResponse(200, { ...review, response: { uid: review.request.uid, status: { message: 'over TLS' } } });
}

const server: Program = async ({ clock }, host) => {
  const { cert = '', key = '', ca } = host.env;
  const keyPair = (name?: string) => (name === 'unknown.test' ? undefined : { cert, key });
  await serveHttp(host, ports.http, respond);
  await serveHttp(host, ports.https, respond, { wrap: (plain) => acceptTls(plain, { now: clock.now(), keyPair }) });
  await serveHttp(host, ports.mutual, respond, {
    wrap: (plain) => acceptTls(plain, { now: clock.now(), keyPair, ca }),
  });
  await host.accept(ports.reset, ({ writable }) => void writable.abort());
  await host.accept(ports.empty, ({ writable }) => void writable.close());
  const truncated = toBytes('HTTP/1.1 200 OK\r\ncontent-length: 9\r\n\r\nabc');
  await host.accept(ports.truncated, ({ writable }) => void streamOf(truncated).pipeTo(writable));
  await host.accept(ports.silent, () => {});
};

beforeAll(async () => {
  const image = 'registry.test/tls-server';
  c = await startAddonCluster({
    addons: [],
    workers: 1,
    programs: { server: { images: [image], load: async () => server } },
  });
  await c.ok(`set -e
for ca in ca other; do openssl req -x509 -nodes -newkey ec -subj /CN=$ca -keyout $ca.key -out $ca.crt; done
openssl req -newkey rsa:2048 -nodes -subj /CN=web.test/O=shop -keyout web.key -out web.csr
openssl x509 -req -CA ca.crt -CAkey ca.key -set_serial 0 -in web.csr -out client.crt
echo subjectAltName=DNS:web.test,DNS:web.default.svc > web.ext
openssl x509 -req -CA ca.crt -CAkey ca.key -extfile web.ext -in web.csr -out web.crt
kubectl run web -l app=web --image=${image} --env="cert=$(cat web.crt)" --env="key=$(cat web.key)" --env="ca=$(cat ca.crt)"
kubectl create service clusterip web --clusterip=${ip} --tcp=${Object.values(ports)}
kubectl wait --for=condition=Ready pod/web
set +e`);
  await c.eventually(() => c.ok(`curl ${ip}`));
}, 300_000);
afterAll(() => c?.stop());

const curl = (args: string) => c.sh(`curl --connect-to ::${ip}: ${args}`);

test('curl verifies the server and describes the handshake', async () => {
  const { stdout, stderr } = await c.sh(
    `curl -v -HHost:shop.test --resolve web.test:443:${ip} --cacert ca.crt -d a=b https://web.test:443/cart`,
  );
  expect(stdout, stderr).toBe('shop.test/cart a=b');
  expect(stderr).toMatch(/TLSv1.3.*subject: CN=web.test; O=shop.*verify ok.*> POST \/cart.*< HTTP\/1.1 200 OK/s);
});

test.each([
  ['-k https://other.test', 0, 'other.test/'],
  ['-kL -c jar https://web.test/login', 0, 'web.test/home user=ann'],
  ['-D - web.test/login', 0, 'location: /home\r\n'],
  ['--cacert ca.crt --cert client.crt --key web.key https://web.test:444', 0, 'web.test:444/'],
  ['https://web.test', 60, 'unable to get local issuer certificate'],
  ['--cacert other.crt https://web.test', 60, 'unable to get local issuer certificate'],
  ['--cacert ca.crt https://other.test', 60, "matches target hostname 'other.test'"],
  ['--cacert missing.crt https://web.test', 77, 'missing.crt'],
  ['--cacert web.key https://web.test', 77, 'no valid PEM certificate'],
  ['-k --cert client.crt --key ca.key https://web.test', 58, 'does not match'],
  ['-k https://web.test:444', 56, 'alert certificate required'],
  ['-k --cert other.crt --key other.key https://web.test:444', 56, 'alert unknown ca'],
  ['-k https://unknown.test', 35, ''],
  ['-k https://web.test:80', 35, 'wrong version number'],
  ['-k https://web.test:81', 35, 'Connection reset by peer'],
  ['-k -m 2 https://web.test:84', 28, 'timed out'],
  ['-k https://web.test:85', 7, 'Failed to connect'],
  ['web.test:81', 56, 'Connection reset by peer'],
  ['web.test:82', 52, 'Empty reply from server'],
  ['web.test:83', 18, 'transfer closed'],
  ['web.test:85', 7, 'Failed to connect'],
  ['--resolve web.test:443: https://web.test', 49, 'web.test:443:'],
])('curl %s exits with %i', async (args, expected, text) => {
  const { code, stdout, stderr } = await curl(args);
  expect([code, stdout + stderr]).toEqual([expected, expect.stringContaining(text)]);
});

test('HTTPS works through a port-forward, and with wget', async () => {
  await c.ok('kubectl port-forward service/web 8443:443 &');
  const line = 'curl --cacert ca.crt --resolve web.test:8443:127.0.0.1 https://web.test:8443';
  expect(await c.eventually(() => c.ok(line))).toBe('web.test:8443/ ');
  expect(await c.ok('wget -qO- --no-check-certificate https://localhost:8443; kill %1')).toBe('localhost:8443/ ');
});

test('the preview follows redirects and keeps cookies over HTTPS', async () => {
  const browser = new Browser(() => ({
    fetch: (path, init) => c.cluster.fetch(path, init),
    config: createKubeconfig(),
    clock: { now: () => 0, after: () => () => {} },
  }));
  const site = siteOf({ kind: 'published', via: 'Gateway', namespace: '', name: `https://web.${ip}.nip.io`, port: '' });
  const { response } = await c.run(browser.open({ url: new URL('/login', site.origin) }, site));
  expect(await c.run(response.text())).toBe(`web.${ip}.nip.io/home user=ann`);
});

test.each([
  ['ca.crt', 'denied the request: over TLS'],
  ['other.crt', 'x509: certificate signed by unknown authority'],
])('the API server calls a webhook whose caBundle is %s', async (file, message) => {
  await c.apply(`apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: { name: web }
webhooks:
- name: admit.web.test
  admissionReviewVersions: [v1]
  sideEffects: None
  rules: [{ apiGroups: [''], apiVersions: [v1], operations: [CREATE], resources: [secrets] }]
  clientConfig:
    service: { namespace: default, name: web, path: /admit }
    caBundle: ${btoa(await c.ok(`cat ${file}`))}`);
  await c.eventually(
    async () => expect((await c.sh('kubectl create secret generic a --dry-run=server')).stderr).toContain(message),
    5000,
  );
});
