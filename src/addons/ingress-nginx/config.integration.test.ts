import { execFile, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it, onTestFinished, vi } from 'vitest';
import { skipIf } from '../../base/lib/testing/skip.ts';
import type { EndpointSlice, Ingress, Service } from '../../kubernetes/api/generated/types.ts';
import { openAuthority, selfSigned } from '../../kubernetes/controllers/certificates/authority.ts';
import { certificatePath, nginxConfig } from './config.ts';
import { sitesOf } from './routes.ts';
import { withCertificatesIn } from './testing/certificates.ts';

const services = ['web', 'api'].map((name) => ({
  metadata: { name, namespace: 'shop' },
  spec: { ports: [{ name: 'http', port: 80 }] },
})) as unknown as Service[];
const slices = [
  {
    metadata: { name: 'web-1', namespace: 'shop', labels: { 'kubernetes.io/service-name': 'web' } },
    endpoints: [
      { addresses: ['10.244.1.5'], conditions: { ready: true } },
      { addresses: ['10.244.1.6'], conditions: { ready: false } },
    ],
    ports: [{ name: 'http', port: 8080 }],
  },
] as unknown as EndpointSlice[];

const to = (path: string, name: string, pathType = 'Prefix') => ({
  path,
  pathType,
  backend: { service: { name, port: { name: 'http' } } },
});
const ingress = (name: string, created: number, spec: object, annotations: object = {}) =>
  ({
    metadata: { name, namespace: 'shop', annotations, creationTimestamp: `2026-01-0${created}T00:00:00Z` },
    spec,
  }) as unknown as Ingress;

const sites = (...ingresses: Ingress[]) => sitesOf({ ingresses, services, slices });

it('routes by host and path to ready pods; the older Ingress wins a conflict', () => {
  const rule = (name: string) => ({ rules: [{ host: 'shop.test', http: { paths: [to('/', name)] } }] });
  const [site, ...more] = sites(ingress('late', 2, rule('api')), ingress('early', 1, rule('web')));
  expect(more).toEqual([]);
  expect(site).toMatchObject({
    host: 'shop.test',
    routes: [{ path: '/', kind: 'Prefix', endpoints: ['10.244.1.5:8080'] }],
  });
});

it('Prefix matches whole path elements, Exact only the path, and no ready endpoint gives 503', () => {
  const text = nginxConfig(
    sites(ingress('a', 1, { rules: [{ http: { paths: [to('/shop', 'web'), to('/ping', 'api', 'Exact')] } }] })),
    new Set(),
  );
  expect(text).toContain('location = "/shop" {');
  expect(text).toContain('location "/shop/" {');
  expect(text).toMatch(/location = "\/ping" \{\n\s+set \$route "shop\/a\/api";\n\s+return 503;/);
  expect(text).toContain('location / { return 404; }');
});

it('a path that is both Exact and Prefix gets no duplicate location', () => {
  const paths = [to('/shop', 'web'), to('/shop/', 'web'), to('/shop', 'api', 'Exact')];
  const text = nginxConfig(sites(ingress('a', 1, { rules: [{ http: { paths } }] })), new Set());
  expect(text.match(/location .* \{$/gm)).toEqual(['location = "/shop" {', 'location "/shop/" {']);
  expect(text).toMatch(/location = "\/shop" \{\n.*\n\s+return 503;/);
});

it('with a rewrite, the longest path of any Ingress is tried first', () => {
  const rewrite = { 'nginx.ingress.kubernetes.io/rewrite-target': '/' };
  const text = nginxConfig(
    sites(
      ingress('a', 1, { rules: [{ http: { paths: [to('/', 'web'), to('/v2', 'web')] } }] }, rewrite),
      ingress('b', 2, { rules: [{ http: { paths: [to('/login', 'web')] } }] }),
    ),
    new Set(),
  );
  expect(text.match(/location .* \{$/gm)).toEqual([
    'location ~* "^/login" {',
    'location ~* "^/v2" {',
    'location ~* "^/" {',
  ]);
});

it('a path that is rewritten to itself is unchanged', () => {
  const rewrite = { 'nginx.ingress.kubernetes.io/rewrite-target': '/' };
  const text = nginxConfig(
    sites(ingress('a', 1, { rules: [{ http: { paths: [to('/', 'web')] } }] }, rewrite)),
    new Set(),
  );
  expect(text).toContain('location / {');
  expect(text).not.toContain('rewrite "');
});

const hasNginx = spawnSync('nginx', ['-v']).status === 0;

skipIf(!hasNginx && 'nginx is not installed').test(
  'nginx accepts the configuration for arbitrary user input',
  async () => {
    const odd = 'a"; } evil { $host \\';
    const text = nginxConfig(
      sites(
        ingress('odd', 1, {
          rules: [{ host: '*.shop.test', http: { paths: [to(`/${odd}`, 'web'), to('/', 'api')] } }],
        }),
        ingress(
          'rewrite',
          2,
          { rules: [{ http: { paths: [to('/app(/|$)(.*)', 'web', 'ImplementationSpecific')] } }] },
          {
            'nginx.ingress.kubernetes.io/rewrite-target': '/$2',
          },
        ),
        ingress('twice', 3, {
          rules: [{ host: 'a.test', http: { paths: [to('/a', 'web'), to('/a/', 'web'), to('/a', 'web', 'Exact')] } }],
        }),
        ingress('all', 4, { defaultBackend: { service: { name: 'web', port: { number: 80 } } } }),
      ),
      new Set(),
    );
    const folder = mkdtempSync(join(tmpdir(), 'drydock-nginx-'));
    try {
      writeFileSync(
        join(folder, 'nginx.conf'),
        `pid ${join(folder, 'pid')};\n${await withCertificatesIn(folder, text.replace('/dev/stdout', '/dev/null'))}`,
      );
      const { stderr, status } = spawnSync('nginx', ['-t', '-c', join(folder, 'nginx.conf')], { encoding: 'utf8' });
      expect(stderr).toContain('syntax is ok');
      expect(status, stderr).toBe(0);
    } finally {
      rmSync(folder, { recursive: true });
    }
  },
);

for (const { hasCertificate, client } of [
  { hasCertificate: false, client: http },
  { hasCertificate: true, client: http },
  { hasCertificate: true, client: https },
])
  skipIf(!hasNginx && 'nginx is not installed').test(
    `nginx serves its health check and admits over ${client === https ? 'HTTPS' : 'HTTP'}, ${hasCertificate ? 'with' : 'without'} a certificate`,
    async () => {
      const folder = mkdtempSync(join(tmpdir(), 'drydock-nginx-'));
      chmodSync(folder, 0o755);
      const socket = (port: number) => join(folder, `${port}.sock`);
      const webhook = { certificate: join(folder, 'cert'), key: join(folder, 'key') };
      const authority = await openAuthority(Date.now());
      const pair = await authority.issueServer(['localhost'], []);
      writeFileSync(webhook.certificate, pair.certificate);
      writeFileSync(webhook.key, pair.key);
      const config = nginxConfig([], new Set(), hasCertificate ? webhook : undefined);
      const text = (await withCertificatesIn(folder, config))
        .replace(/listen (\d+)/g, (_, port) => `listen unix:${socket(port)}`)
        .replaceAll('127.0.0.1:10254', `unix:${socket(10254)}`)
        .replace('/dev/stdout', '/dev/null');
      writeFileSync(join(folder, 'nginx.conf'), `pid ${join(folder, 'pid')};\n${text}`);
      const nginx = spawn('nginx', ['-c', join(folder, 'nginx.conf'), '-g', 'daemon off;']);
      const send = (port: number, path: string, body = '') =>
        new Promise<string>((resolve, reject) => {
          const options = { socketPath: socket(port), path, method: body ? 'POST' : 'GET', ca: authority.certificate };
          const request = (port === 8443 ? client : http).request(options, (response) => {
            response.setEncoding('utf8');
            let responseBody = `${response.statusCode} `;
            response.on('data', (part) => {
              responseBody += part;
            });
            response.on('end', () => resolve(responseBody));
          });
          request.on('error', reject);
          request.end(body);
        });
      try {
        await vi.waitFor(async () => expect(await send(10254, '/healthz')).toBe('200 '), 10_000);
        const uid = '705ab4f5-6393-11e8-b7cc-42010a800002';
        const object = { metadata: { uid: 'another', annotations: { long: 'x'.repeat(200_000) } } };
        const review = { kind: 'AdmissionReview', apiVersion: 'admission.k8s.io/v1', request: { uid, object } };
        const [code, responseBody = ''] = (await send(8443, '/networking/v1/ingresses', JSON.stringify(review))).split(
          / (.*)/,
        );
        expect(code).toBe('200');
        expect(JSON.parse(responseBody)).toEqual({
          apiVersion: 'admission.k8s.io/v1',
          kind: 'AdmissionReview',
          response: { uid, allowed: true },
        });
      } finally {
        nginx.kill();
        await once(nginx, 'exit');
        rmSync(folder, { recursive: true });
      }
    },
  );

const hasCurl = spawnSync('curl', ['--version']).status === 0;
const fakeSubject = 'O=Acme Co; CN=Kubernetes Ingress Controller Fake Certificate';

async function listenOnLoopback(server: http.Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

/** Starts nginx on loopback. Only the Secret "real" exists. Returns a curl whose connections all lead there. */
async function serve(...ingresses: Ingress[]) {
  const backend = http.createServer(({ headers }, response) =>
    response.end(`${headers['x-forwarded-proto']}://${headers.host}`),
  );
  const endpoints = [{ addresses: ['127.0.0.1'] }];
  const slice = { ...slices[0]!, endpoints, ports: [{ name: 'http', port: await listenOnLoopback(backend) }] };
  const placeholders = [http.createServer(), http.createServer()];
  const [httpPort, httpsPort] = await Promise.all(placeholders.map(listenOnLoopback));
  await Promise.all(placeholders.map((each) => once(each.close(), 'close')));

  const folder = mkdtempSync(join(tmpdir(), 'drydock-nginx-'));
  chmodSync(folder, 0o755);
  const { certificate, key } = await selfSigned(Date.now(), 'real', ['real.test', '*.real.test'], []);
  writeFileSync(join(folder, basename(certificatePath('shop/real'))), certificate + key);
  const config = nginxConfig(sitesOf({ ingresses, services, slices: [slice] }), new Set(['shop/real']));
  const addresses: Record<string, string> = { 80: `127.0.0.1:${httpPort}`, 443: `127.0.0.1:${httpsPort}` };
  const text = (await withCertificatesIn(folder, config))
    .replace(/listen (\d+)/g, (_, port) => `listen ${addresses[port] ?? `unix:${join(folder, port)}`}`)
    .replace('/dev/stdout', '/dev/null');
  writeFileSync(join(folder, 'nginx.conf'), `pid ${join(folder, 'pid')};\n${text}`);
  const nginx = spawn('nginx', ['-c', join(folder, 'nginx.conf'), '-g', 'daemon off;'], { stdio: 'ignore' });
  onTestFinished(async () => {
    if (nginx.kill()) await once(nginx, 'exit');
    backend.close().closeAllConnections();
    rmSync(folder, { recursive: true });
  });

  const toNginx = ['--noproxy', '*', '--connect-to', `:80:${addresses[80]}`, '--connect-to', `:443:${addresses[443]}`];
  async function curl(...args: string[]) {
    const { stdout, stderr } = await promisify(execFile)('curl', ['-sv', '-w', ' %{http_code}', ...toNginx, ...args]);
    return { subject: /subject: (.*)/.exec(stderr)?.[1], status: Number(stdout.slice(-3)), body: stdout.slice(0, -4) };
  }
  await vi.waitFor(() => curl('http://localhost'), 10_000);
  return curl;
}

const rulesFor = (...hosts: (string | undefined)[]) =>
  hosts.map((host) => ({ host, http: { paths: [to('/', 'web')] } }));

skipIf(!(hasNginx && hasCurl) && 'nginx or curl is not installed').describe('the default certificate', () => {
  it('serves every host without a usable Secret, and a TLS section redirects to it', async () => {
    const missing = (host: string) => ({ rules: rulesFor(host), tls: [{ hosts: [host], secretName: 'missing' }] });
    const curl = await serve(
      ingress('plain', 1, { rules: rulesFor('plain.test') }),
      ingress('missing', 2, missing('missing.test')),
      ingress('optional', 3, missing('optional.test'), { 'nginx.ingress.kubernetes.io/ssl-redirect': 'false' }),
      ingress('unnamed', 4, { rules: rulesFor('unnamed.test'), tls: [{ hosts: ['unnamed.test'] }] }),
      ingress('real', 5, {
        rules: rulesFor('real.test', 'www.real.test', 'unlisted.test'),
        tls: [{ hosts: ['real.test', '*.real.test'], secretName: 'real' }],
      }),
    );
    for (const [host, subject, httpStatus] of [
      ['plain.test', fakeSubject, 200],
      ['missing.test', fakeSubject, 308],
      ['optional.test', fakeSubject, 200],
      ['unnamed.test', fakeSubject, 308],
      ['unlisted.test', fakeSubject, 308],
      ['real.test', 'CN=real', 308],
      ['www.real.test', 'CN=real', 308],
    ] as const) {
      expect(await curl('-k', `https://${host}`)).toEqual({ subject, status: 200, body: `https://${host}` });
      expect((await curl(`http://${host}`)).status, host).toBe(httpStatus);
    }

    expect(await curl('-k', 'https://localhost')).toMatchObject({ subject: fakeSubject, status: 404 });
    for (const host of ['plain.test', 'real.test']) {
      const response = await curl('-k', '-H', `Host: ${host}`, 'https://localhost');
      expect(response).toEqual({ subject: fakeSubject, status: 200, body: `https://${host}` });
    }
    await expect(curl('https://plain.test')).rejects.toMatchObject({ code: 60 });
  });

  it('serves a rule without a host, which is not redirected', async () => {
    const curl = await serve(ingress('all', 1, { rules: rulesFor(undefined), tls: [{ secretName: 'missing' }] }));
    expect(await curl('-k', 'https://localhost')).toEqual({
      subject: fakeSubject,
      status: 200,
      body: 'https://localhost',
    });
    expect((await curl('http://localhost')).status).toBe(200);
  });

  it('is replaced by the Secret of a TLS entry without hosts', async () => {
    const curl = await serve(ingress('all', 1, { rules: rulesFor('real.test'), tls: [{ secretName: 'real' }] }));
    expect(await curl('-k', 'https://real.test')).toMatchObject({ subject: 'CN=real', status: 200 });
    expect(await curl('-k', 'https://localhost')).toMatchObject({ subject: 'CN=real', status: 404 });
  });
});
