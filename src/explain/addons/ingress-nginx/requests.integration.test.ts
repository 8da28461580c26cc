// Diagnoses the log of a real nginx, and applies the suggested annotation.

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import net, { type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { nginxConfig } from '../../../addons/ingress-nginx/config.ts';
import { type IngressObjects, sitesOf } from '../../../addons/ingress-nginx/routes.ts';
import { withCertificatesIn } from '../../../addons/ingress-nginx/testing/certificates.ts';
import { skipIf } from '../../../base/lib/testing/skip.ts';
import { issueCertificate } from '../../../base/lib/tls/testing/certificates.ts';
import { annotationPrefix } from '../../../kubernetes/api/support/ingress-annotations.ts';
import { describeCause } from '../../causes/render.ts';
import { fakeCluster, object, pod } from '../../testing/fake-cluster.ts';
import { diagnoses } from './index.ts';

async function listen(server: net.Server, port = 0): Promise<number> {
  await once(server.listen(port, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

/** Like nginx and Go, it responds to plain HTTP with 400. */
async function listenWithTls(): Promise<number> {
  const { cert, key } = await issueCertificate('api');
  const secure = https.createServer({ cert, key }, (_, response) => response.end());
  const server = net.createServer((socket) =>
    socket.once('readable', () => {
      const start = socket.read() as Buffer;
      if (start[0] !== 0x16) return void socket.end('HTTP/1.0 400 Bad Request\r\n\r\n');
      socket.unshift(start);
      secure.emit('connection', socket);
    }),
  );
  onTestFinished(() => void server.close());
  // The diagnosis goes by the port's number.
  return listen(server, 8443);
}

/** Starts nginx for one Ingress, sends one request and returns what the diagnoses make of it. */
async function post(annotations: Record<string, string>, tlsPort?: number) {
  const [backend, free] = [http.createServer((_, response) => response.end()), http.createServer()];
  const [backendPort, port] = [await listen(backend), await listen(free)];
  await once(free.close(), 'close');
  const paths = [{ path: '/', pathType: 'Prefix', backend: { service: { name: 'api', port: { number: 80 } } } }];
  const site = object('Ingress', 'site', { spec: { rules: [{ http: { paths } }] } }, { annotations });
  const slice = object(
    'EndpointSlice',
    'api',
    { endpoints: [{ addresses: ['127.0.0.1'] }], ports: [{ port: tlsPort ?? backendPort }] },
    { labels: { 'kubernetes.io/service-name': 'api' } },
  );
  const services = [object('Service', 'api', { spec: { ports: [{ port: 80 }] } })];
  const sites = sitesOf({ ingresses: [site], services, slices: [slice] } as unknown as IngressObjects);

  const folder = mkdtempSync(join(tmpdir(), 'drydock-nginx-'));
  chmodSync(folder, 0o755);
  const [config, log] = [join(folder, 'nginx.conf'), join(folder, 'log')];
  const text = (await withCertificatesIn(folder, nginxConfig(sites, new Set())))
    .replace(/listen (\d+)/g, (_, of) => `listen ${of === '80' ? `127.0.0.1:${port}` : `unix:${join(folder, of)}`}`)
    .replace(/\/dev\/stdout|stderr/g, log);
  writeFileSync(config, `pid ${join(folder, 'pid')};\n${text}`);
  const nginx = spawn('nginx', ['-c', config, '-g', 'daemon off;'], { stdio: 'ignore' });
  onTestFinished(async () => {
    if (nginx.kill()) await once(nginx, 'exit');
    backend.close().closeAllConnections();
    rmSync(folder, { recursive: true });
  });
  const init = { method: 'POST', body: 'more than 8 bytes', headers: { 'x-request-id': 'a1' } };
  await vi.waitFor(() => fetch(`http://127.0.0.1:${port}/upload`, init), 10_000);

  const metadata = { namespace: 'ingress-nginx', labels: { 'app.kubernetes.io/component': 'controller' } };
  return vi.waitFor(async () => {
    const reader = fakeCluster([site, pod('nginx', { metadata, log: readFileSync(log, 'utf8') })]);
    const [request] = await diagnoses.requests!(reader, { requestId: 'a1', since: 0 });
    expect(request).toMatchObject({ route: { name: 'site' }, service: { name: 'api' } });
    return request!;
  }, 10_000);
}

skipIf(spawnSync('nginx', ['-v']).status !== 0 && 'nginx is not installed').describe('nginx', () => {
  it.each([
    ['proxy-body-size', '8', 413],
    ['backend-protocol', 'HTTPS', 502],
  ])('the suggested annotation ends the failure caused by %s', async (name, value, status) => {
    const failed = await post({ [annotationPrefix + name]: value });
    expect(failed).toMatchObject({ status, failedBy: 'proxy' });
    const command = describeCause(failed.cause!).fix?.command ?? '';
    expect(command).toContain(`kubectl annotate ingress site -n shop --overwrite ${annotationPrefix}${name}`);
    const [, next] = command.split('=');
    expect(await post(next ? { [annotationPrefix + name]: next } : {})).toMatchObject({ status: 200 });
  });

  it('the suggested annotation ends the failure of a backend that expects TLS', async () => {
    const port = await listenWithTls();
    const failed = await post({}, port);
    expect(failed.status).toBe(400);
    const [name = '', value = ''] = describeCause(failed.cause!).fix?.command?.split(' ').at(-1)?.split('=') ?? [];
    expect(await post({ [name]: value }, port)).toMatchObject({ status: 200 });
  });
});
