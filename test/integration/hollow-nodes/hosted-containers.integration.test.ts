import { afterAll, beforeAll, expect, test } from 'vitest';
import { sleep } from '../../../src/base/env/clock.ts';
import { openChannelConnection } from '../../../src/base/lib/http/channel-connection.ts';
import type { ConnectionInfo, Duplex } from '../../../src/base/lib/socket.ts';
import type { Pod, Service } from '../../../src/kubernetes/api/generated/types.ts';
import { type AddonCluster, startAddonCluster } from '../support/index.ts';
import { image, serverPod, testServers } from './programs.ts';

const { hosts, programs } = testServers();
let c: AddonCluster;

const host = (name: string) => hosts.get(name)!;
const pod = (name: string) => c.get<Pod>(`/api/v1/namespaces/default/pods/${name}`);
const status = async (name: string) => (await pod(name)).status?.containerStatuses?.[0];
const readAll = ({ readable }: Duplex) => c.run(new Response(readable).text());

async function start(...args: Parameters<typeof serverPod>) {
  await c.apply(serverPod(...args));
  await c.ok(`kubectl wait --for=condition=Ready pod/${args[0]}`);
  return host(args[0]);
}

async function connect(from: string, to: string) {
  const listening = new AbortController();
  const accepted: { server: Duplex; info: ConnectionInfo }[] = [];
  await host(to).accept(9000, (server, info) => accepted.push({ server, info }), listening);
  const client = await c.run(host(from).dial(host(to).pod.ip, 9000)).finally(() => listening.abort());
  return { client, ...accepted[0]! };
}

async function sendAndClose({ writable }: Duplex, text: string, times = 1) {
  const writer = writable.getWriter();
  for (let i = 0; i < times; i++) await writer.write(new TextEncoder().encode(text));
  await writer.close();
}

beforeAll(async () => {
  c = await startAddonCluster({ addons: [], workers: 3, programs });
  await start('client', 'node-1');
  await start('web-1', 'node-1');
  await start('web-2', 'node-2', { ports: [{ containerPort: 8080, hostPort: 8000 }] });
  await c.ok('kubectl create service nodeport web --tcp=80:8080 --node-port=30080');
  await c.sleep(2000);
}, 300_000);
afterAll(() => c?.stop());

test('a program sees its arguments, variables and volumes, and writes to its log', async () => {
  await c.ok('kubectl create configmap settings --from-literal=level=debug');
  const container = {
    args: ['-v'],
    env: [{ name: 'A', value: 'b' }],
    volumeMounts: [{ name: 'v', mountPath: '/config', readOnly: true }],
  };
  const app = await start('app', 'node-1', container, { volumes: [{ name: 'v', configMap: { name: 'settings' } }] });
  expect([app.command[1], app.env.A, await app.read('/config/level')]).toEqual(['-v', 'b', 'debug']);
  expect(await app.read('/var/run/secrets/kubernetes.io/serviceaccount/token')).toBeTruthy();
  await expect(app.write('/config/level', 'info')).rejects.toThrow('read-only file system');
  await expect(app.accept(8080, () => {})).rejects.toThrow('address already in use');
  app.log('hello');
  expect(await c.ok('kubectl logs app')).toBe('hello\n');
  app.exit(3);
  await c.eventually(async () =>
    expect(await status('app')).toMatchObject({ ready: true, lastState: { terminated: { exitCode: 3 } } }),
  );
  expect((await c.request(app.pod.ip, 8080)).body).toBe('app');
});

test('a program that fails logs the error and exits with 1', async () => {
  await c.ok(
    `kubectl run broken --image=${image} --env=FAIL=oops --restart=Never --overrides='{"spec":{"nodeName":"node-1"}}'`,
  );
  await c.eventually(async () => (await status('broken'))?.state?.terminated?.exitCode === 1);
  expect(await c.ok('kubectl logs broken')).toBe('oops\n');
});

test.each([
  [4, 4],
  [60, 10],
])('a drain of %d s ends after %d s with a grace period of 10 s', async (drain, expected) => {
  const app = await start(`drain${drain}`, 'node-1');
  const seconds = new Promise<number>((resolve) =>
    app.onTerminate(() => {
      const began = c.now();
      app.signal.addEventListener('abort', () => resolve((c.now() - began) / 1000));
      return sleep(app.clock, drain * 1000);
    }),
  );
  await c.ok(`kubectl delete pod drain${drain} --grace-period=10`);
  expect(await seconds).toBeCloseTo(expected, 0);
});

test('probes reach the program, and are still simulated for an ordinary container beside it', async () => {
  const probe = (path: string, port: number) => ({ httpGet: { path, port }, periodSeconds: 1 });
  const containers = [
    { name: 'hosted', image, readinessProbe: probe('/healthz', 8080) },
    { name: 'nginx', image: 'nginx', readinessProbe: probe('/', 80) },
  ];
  await (await start('probed', 'node-1', {}, { containers })).write('/tmp/health', '500');
  await c.apply([
    serverPod('slow', 'node-1', { readinessProbe: probe('/?sleep=5000', 8080) }),
    serverPod('closed', 'node-1', { readinessProbe: { tcpSocket: { port: 81 }, periodSeconds: 1 } }),
  ]);
  await c.sleep(8000);
  expect((await pod('probed')).status?.containerStatuses?.map(({ ready }) => ready)).toEqual([false, true]);
  const events = await c.ok('kubectl get events --field-selector reason=Unhealthy');
  for (const text of ['statuscode: 500', 'context deadline exceeded', ':81: connect: connection refused'])
    expect(events).toContain(text);
  await c.ok('kubectl delete pod probed slow closed');
});

test.each(['web-1', 'web-2'])('a connection to %s has half-close, backpressure and reset', async (peer) => {
  const { client, server, info } = await connect('client', peer);
  expect(info).toMatchObject({
    source: { ip: host('client').pod.ip },
    destination: { ip: host(peer).pod.ip, port: 9000 },
  });
  await sendAndClose(server, 'greeting');
  expect(await readAll(client)).toBe('greeting');
  const sending = sendAndClose(client, 'x'.repeat(65536), 80);
  expect(await Promise.race([sending, c.sleep(1000).then(() => 'blocked')])).toBe('blocked');
  expect((await readAll(server)).length).toBe(80 * 65536);

  for (const [aborted, other] of [
    ['client', 'server'],
    ['server', 'client'],
  ] as const) {
    const ends = await connect('client', peer);
    await ends[aborted].writable.abort();
    await expect(readAll(ends[other])).rejects.toThrow('connection reset by peer');
  }
});

test('datagrams cross nodes', async () => {
  const received = (await host('web-2').listen(53)).received[Symbol.asyncIterator]().next();
  (await host('client').listen(5353)).send({ address: host('web-2').pod.ip, port: 53, payload: Uint8Array.of(7) });
  expect((await c.run(received)).value).toEqual({
    address: host('client').pod.ip,
    port: 5353,
    payload: Uint8Array.of(7),
  });
});

test('a loopback listener is reachable only within its pod', async () => {
  await host('web-1').accept(7000, (connection) => void sendAndClose(connection, 'local'), { address: '127.0.0.1' });
  expect(await readAll(await host('web-1').dial('127.0.0.1', 7000))).toBe('local');
  for (const ip of ['127.0.0.1', host('web-1').pod.ip])
    await expect(host('client').dial(ip, 7000)).rejects.toThrow('connection refused');
});

test('Services have names, cluster IPs and node ports', async () => {
  await c.ok('kubectl create service externalname alias --external-name web.default.svc.cluster.local');
  await c.ok('kubectl create service clusterip empty --tcp=80; sleep 1');
  const ip = (await c.get<Service>('service web')).spec.clusterIP!;
  const resolve = (name: string) => c.run(host('client').resolve(name));
  for (const name of ['web', 'web.default.svc', 'WEB.default.svc.cluster.local.', 'alias'])
    expect(await resolve(name)).toEqual([ip]);
  await expect(resolve('missing')).rejects.toThrow('lookup missing: no such host');
  expect([(await c.request(ip, 80)).body, (await c.request(ip, 80)).body].sort()).toEqual(['web-1', 'web-2']);
  expect((await c.request(c.workers[2]!.ip, 30080)).body).toMatch(/^web-/);
  expect((await c.request(c.workers[1]!.ip, 8000)).body).toBe('web-2');
  await expect(c.request((await resolve('empty'))[0]!, 80)).rejects.toThrow('connection refused');
  expect(await c.ok(`curl -sS ${ip}`)).toMatch(/^web-/);
});

test('port-forward reaches a program', async () => {
  const path = '/api/v1/namespaces/default/pods/web-2/portforward?ports=8080';
  const connection = await c.run(openChannelConnection((init) => c.cluster.fetch(path, init)));
  await connection.writable
    .getWriter()
    .write(new TextEncoder().encode('GET / HTTP/1.1\r\nHost: web\r\nConnection: close\r\n\r\n'));
  expect(await readAll(connection)).toMatch(/web-2$/);
});

test('a connection to an ordinary container says why it fails', async () => {
  await start('nginx', 'node-3', { image: 'nginx' });
  await expect(c.request((await pod('nginx')).status!.podIP!, 80)).rejects.toThrow(
    /hollow node.*only the containers of add-ons/,
  );
});

test('partitions and killed nodes break connections', async () => {
  const before = await connect('client', 'web-2');
  c.cluster.host.setCut('node-1', 'node-2', true);
  for (const end of [before.client, before.server]) await expect(readAll(end)).rejects.toThrow('connection reset');
  await expect(connect('client', 'web-2')).rejects.toThrow('no route to host');
  c.cluster.host.setCut('node-1', 'node-2', false);
  const after = await connect('client', 'web-2');
  c.cluster.faults.kill('node-2');
  await expect(readAll(after.client)).rejects.toThrow('connection reset');
});
