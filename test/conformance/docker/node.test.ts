// `drydock serve --docker`: Docker Engines as nodes, with the real kubectl, through crashes of the server and of the
// engine. Skipped where no engine can be started.

import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { startTestEngine, type TestEngine } from '../../../src/nodes/docker/testing/engine.ts';
import { missing } from './kubectl.ts';
import { apiVersionFrom, busybox, containerNames, ServeProcess } from './serve-process.ts';

const web = {
  ...busybox('mkdir /www && hostname >/www/index.html && echo serving && exec httpd -f -p 8080 -h /www'),
  readinessProbe: { httpGet: { path: '/index.html', port: 8080 }, periodSeconds: 1, timeoutSeconds: 5 },
};
const spec = { terminationGracePeriodSeconds: 0 };
const app = { matchLabels: { app: 'web' } };
const oneOnEach = {
  maxSkew: 1,
  topologyKey: 'kubernetes.io/hostname',
  whenUnsatisfiable: 'DoNotSchedule',
  labelSelector: app,
};
const objects = [
  {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'web' },
    spec: {
      replicas: 2,
      selector: app,
      template: {
        metadata: { labels: app.matchLabels },
        spec: { ...spec, topologySpreadConstraints: [oneOnEach], containers: [web] },
      },
    },
  },
  {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'web' },
    spec: { selector: { app: 'web' }, ports: [{ port: 80, targetPort: 8080 }] },
  },
  {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'client' },
    spec: { ...spec, nodeName: 'docker-1', containers: [busybox('sleep 3600')] },
  },
];

skipIf(missing).describe('serve --docker', { timeout: 240_000 }, () => {
  let host: TestEngine;
  let other: TestEngine;
  let server: ServeProcess;

  beforeAll(async () => {
    server = new ServeProcess();
    host = await startTestEngine();
    other = await startTestEngine();
  }, 240_000);
  afterAll(async () => {
    await server?.dispose();
    await host?.stop();
    await other?.stop();
  }, 60_000);

  const serve = () =>
    server.start(
      `--kubeconfig-out=${join(server.home, 'kubeconfig')}`,
      `--data-dir=${server.dataDir}`,
      `--docker=unix://${host.socketPath},${other.socketPath}`,
    );
  const kubectl: ServeProcess['kubectl'] = (...args) => server.kubectl(...args);
  const eventually: ServeProcess['eventually'] = (...args) => server.eventually(...args);

  /** Sends a request from a pod to the Service's DNS name. */
  const expectResponse = () =>
    eventually(
      ['exec', 'client', '--', 'sh', '-c', 'printf "GET /index.html HTTP/1.0\\r\\n\\r\\n" | nc -w 5 web 80'],
      /^web-\w+-\w+$/m,
    );
  const own = (engine = host) => containerNames(engine);

  test('a dry run prints the plan and changes nothing', async () => {
    const { status, stdout } = server.drydock('serve', '--dry-run', `--docker=${host.socketPath}`);
    expect(stdout).toMatch(/^docker-1: Docker \d/);
    expect(stdout).toMatch(
      /would POST \/networks\/create \{"Name":"drydock-docker-1",.*"Subnet":"10\.244\.255\.0\/24"/,
    );
    expect(status).toBe(0);
    expect(await own()).toEqual([]);
    expect(JSON.stringify(await host.docker.json('GET', '/networks'))).not.toContain('drydock');
  });

  test('pods run in real containers and find Services and the API server by name', async () => {
    await serve();
    const list = JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects });
    expect(await kubectl(['apply', '-f', '-'], list)).toContain('pod/client created');
    await eventually(['rollout', 'status', 'deployment/web', '--timeout=90s'], /successfully rolled out/);
    await eventually(['get', 'pod', 'client', '-o', 'wide'], /1\/1 +Running .* 10\.244\.255\.\d+ +docker-1/);
    await expectResponse();
    expect(await kubectl(['logs', 'deployment/web'])).toContain('serving');
    expect(await kubectl(['exec', '-i', 'client', '--', 'tr', 'a-z', 'A-Z'], 'hello')).toBe('HELLO');
    expect(await kubectl(['exec', 'client', '--', 'nslookup', 'kubernetes.default.svc.cluster.local'])).toContain(
      'Address: 10.96.0.1',
    );
    expect(await apiVersionFrom(server, host, 'client')).toContain('"gitVersion"');
  });

  test('a Service routes to pods on all hosts', async () => {
    const nodes = ['get', 'pods', '-l', 'app=web', '-o', 'jsonpath={.items[*].spec.nodeName}'];
    expect((await kubectl(nodes)).split(' ').sort()).toEqual(['docker-1', 'docker-2']);
    const script =
      'for i in $(seq 20); do printf "GET /index.html HTTP/1.0\\r\\n\\r\\n" | nc -w 5 web 80 | grep web-; done';
    const names = async (from: string) =>
      new Set((await kubectl(['exec', from, '--', 'sh', '-c', script])).match(/^web-\S+/gm)).size;
    // a pod also reaches itself through its Service
    for (const from of ['client', 'deployment/web']) await expect.poll(() => names(from), { timeout: 60_000 }).toBe(2);
  });

  test('a NetworkPolicy is enforced', async () => {
    const request = ['exec', 'client', '--', 'sh', '-c', 'nc -w 2 web 80 </dev/null && echo open || echo closed'];
    const policy = { podSelector: app, policyTypes: ['Ingress'] };
    await server.apply({
      apiVersion: 'networking.k8s.io/v1',
      kind: 'NetworkPolicy',
      metadata: { name: 'deny' },
      spec: policy,
    });
    await eventually(request, /^closed$/m);
    await kubectl(['delete', 'networkpolicy/deny']);
    await expectResponse();
  });

  test('a node port is not published, and a hostPath of the host is refused', async () => {
    await kubectl(['expose', 'deployment/web', '--name=outer', '--type=NodePort', '--port=8080']);
    const volumes = [{ name: 'home', hostPath: { path: server.home } }];
    const main = busybox('ls /home', { volumeMounts: [{ name: 'home', mountPath: '/home' }] });
    const reader = { ...spec, restartPolicy: 'Never', volumes, containers: [main] };
    await server.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'reader' }, spec: reader });
    await eventually(['describe', 'pod/reader'], /is refused.* add --allow-host-access=\S+ to "drydock serve"/);
    expect([...(await own()), ...(await own(other))].join()).not.toContain('-port-');
    await kubectl(['delete', 'service/outer', 'pod/reader']);
  });

  test('containers keep running when the server is killed and restarted', async () => {
    const facts = [
      'get',
      'pods',
      '-o',
      'jsonpath={range .items[*]}{.status.containerStatuses[0].containerID}{" "}{end}',
    ];
    const before = await kubectl(facts);
    await server.end('SIGKILL');
    await serve();
    await eventually(['get', 'nodes'], /docker-1 +Ready/);
    await expectResponse();
    expect(await kubectl(facts)).toBe(before);
  });

  test('the node is NotReady while its engine is dead, and works again after', async () => {
    const reason = 'jsonpath={.status.conditions[?(@.type=="Ready")].message}';
    await host.kill();
    await eventually(['get', 'nodes'], /docker-1 +NotReady/);
    expect(await kubectl(['get', 'node', 'docker-1', '-o', reason])).toContain('is the engine running?');
    await host.start();
    await eventually(['get', 'nodes'], /docker-1 +Ready/);
    await eventually(['get', 'pod', 'client'], /1\/1 +Running/);
    await expectResponse();
  });

  test('creating and deleting 100 pods leaves nothing on the host', { timeout: 600_000 }, async () => {
    const before = await leftovers();
    const labels = { app: 'many' };
    const volumes = [{ name: 'memory', emptyDir: { medium: 'Memory' } }];
    const main = { ...busybox('exec sleep 3600'), volumeMounts: [{ name: 'memory', mountPath: '/memory' }] };
    const template = { metadata: { labels }, spec: { ...spec, volumes, containers: [main] } };
    const metadata = { name: 'many' };
    const many = { kind: 'Deployment', metadata, spec: { replicas: 100, selector: { matchLabels: labels }, template } };
    await kubectl(['apply', '-f', '-'], JSON.stringify({ apiVersion: 'apps/v1', ...many }));
    const ready = ['get', 'deployment', 'many', '-o', 'jsonpath={.status.readyReplicas}'];
    await expect.poll(() => kubectl(ready), { timeout: 400_000, interval: 2000 }).toBe('100');
    expect((await leftovers()).length).toBeGreaterThan(before.length + 300);
    await kubectl(['delete', 'deployment/many']);
    const fresh = async () => (await leftovers()).filter((each) => !before.includes(each));
    await expect.poll(fresh, { timeout: 150_000 }).toEqual([]);
  });

  /** The containers, directories and mounts of pods on the hosts. */
  async function leftovers(): Promise<string[]> {
    const found: string[] = [];
    for (const { docker, enter } of [host, other]) {
      const { Volumes } = await docker.json<{ Volumes: { Mountpoint: string }[] }>('GET', '/volumes');
      const script = 'ls "$1/pods" "$1/sandboxes"; grep "$1/" /proc/self/mounts | cut -d " " -f 2';
      const list = [...enter, 'sh', '-c', script, 'sh', Volumes[0]?.Mountpoint ?? ''];
      const { stdout } = spawnSync('nsenter', list, { encoding: 'utf8' });
      found.push(...stdout.split('\n').filter(Boolean));
    }
    return [...found, ...(await own()), ...(await own(other))].sort();
  }

  test('deleted objects leave nothing on the host', async () => {
    await kubectl(['delete', 'deployment/web', 'service/web', 'pod/client']);
    await expect.poll(() => own(), { timeout: 60_000 }).toEqual(['drydock-docker-1']);
    await expect.poll(() => own(other), { timeout: 60_000 }).toEqual(['drydock-docker-2']);
    expect(await server.end('SIGTERM')).toBe(0);
    const log = readFileSync(join(server.dataDir, 'docker.log'), 'utf8');
    expect(log).toMatch(/^\S+Z docker-1 POST \S+\/containers\/create\?name=k8s_main_client_/m);
    expect(log).toMatch(/^\S+Z docker-1 run \/agent nftables [\d ]+$/m);
  });

  test('an unreachable engine is reported, and nothing starts', () => {
    const socket = `--docker=unix://${join(server.home, 'none.sock')}`;
    const { status, stderr } = server.drydock('serve', '--secure-port=0', socket);
    expect(stderr).toMatch(
      /^drydock: cannot reach the Docker engine at unix:\/\/.*none\.sock: there is no such socket/m,
    );
    expect(status).toBe(1);
  });
});
