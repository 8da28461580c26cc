// `drydock serve --docker`: Docker Engines as nodes, with the real kubectl, through crashes of the server and of the
// engine. Skipped where no engine can be started.

import { type ChildProcess, execFile, spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { findKubectl } from '../../../src/api/testing/real-kubectl.ts';
import { noEngine, startTestEngine, type TestEngine } from '../../../src/cri/docker/testing/engine.ts';
import { skipIf } from '../../../src/lib/testing/skip.ts';

const found = findKubectl();
const missing = noEngine ?? found.missing;

const home = mkdtempSync(join(tmpdir(), 'drydock-docker-node-'));
const kubeconfig = join(home, 'kubeconfig');

const container = (command: string) => ({
  name: 'main',
  image: 'busybox:latest',
  imagePullPolicy: 'IfNotPresent',
  command: ['sh', '-c', command],
});
const web = {
  ...container('mkdir /www && hostname >/www/index.html && echo serving && exec httpd -f -p 8080 -h /www'),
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
    spec: { ...spec, nodeName: 'docker-1', containers: [container('sleep 3600')] },
  },
];

skipIf(missing).describe('serve --docker', { timeout: 240_000 }, () => {
  let host: TestEngine;
  let other: TestEngine;
  let server: ChildProcess | undefined;

  beforeAll(async () => {
    // The first start builds the bundle.
    spawnSync('node', ['scripts/serve.mjs', '--help']);
    host = await startTestEngine();
    other = await startTestEngine();
  }, 240_000);
  afterAll(async () => {
    server?.kill('SIGKILL');
    await host?.stop();
    await other?.stop();
    rmSync(home, { recursive: true, force: true });
  }, 60_000);

  async function serve(): Promise<void> {
    const flags = ['--secure-port=0', `--kubeconfig-out=${kubeconfig}`, `--data-dir=${join(home, 'data')}`];
    const docker = `--docker=unix://${host.socketPath},${other.socketPath}`;
    const child = spawn('node', ['scripts/serve.mjs', ...flags, docker], { stdio: ['ignore', 'pipe', 'inherit'] });
    server = child;
    await new Promise<void>((resolve, reject) => {
      child.stdout.on('data', (text) => /kubectl --kubeconfig/.test(String(text)) && resolve());
      child.on('exit', (code) => reject(new Error(`it exited with ${code}`)));
    });
  }

  function end(signal: NodeJS.Signals): Promise<number | null> {
    const ended = new Promise<number | null>((resolve) => server?.once('exit', resolve));
    server?.kill(signal);
    return ended;
  }

  function kubectl(args: string[], input = ''): Promise<string> {
    return new Promise((resolve) => {
      const env = { ...process.env, KUBECONFIG: kubeconfig, HOME: home };
      const path = found.path ?? '';
      const child = execFile(path, args, { env, timeout: 120_000 }, (_, stdout, stderr) => resolve(stdout + stderr));
      child.stdin?.end(input);
    });
  }

  const eventually = (args: string[], expected: RegExp) =>
    expect.poll(() => kubectl(args), { timeout: 100_000, interval: 500 }).toMatch(expected);

  /** Sends a request from a pod to the Service's DNS name. */
  const expectResponse = () =>
    eventually(
      ['exec', 'client', '--', 'sh', '-c', 'printf "GET /index.html HTTP/1.0\\r\\n\\r\\n" | nc -w 5 web 80'],
      /^web-\w+-\w+$/m,
    );
  const own = async ({ docker } = host) =>
    (await docker.json<{ Names: string[] }[]>('GET', '/containers/json', { query: { all: true } })).flatMap(
      ({ Names }) => Names,
    );

  test('a dry run prints the plan and changes nothing', async () => {
    const flags = ['scripts/serve.mjs', '--dry-run', `--docker=${host.socketPath}`];
    const { status, stdout } = spawnSync('node', flags, { encoding: 'utf8' });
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
    // Pods with CSI volumes are scheduled on other nodes.
    const disks = ['get', 'csinode', 'docker-1', '-o', 'jsonpath={.spec.drivers[0].allocatable.count}'];
    expect(await kubectl(disks)).toBe('0');
    await expectResponse();
    expect(await kubectl(['logs', 'deployment/web'])).toContain('serving');
    expect(await kubectl(['exec', '-i', 'client', '--', 'tr', 'a-z', 'A-Z'], 'hello')).toBe('HELLO');
    expect(await kubectl(['exec', 'client', '--', 'nslookup', 'kubernetes.default.svc.cluster.local'])).toContain(
      'Address: 10.96.0.1',
    );
    expect(await versionFrom('client')).toContain('"gitVersion"');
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

  /** Requests the API server's version from a pod that trusts only its mounted CA certificate. */
  async function versionFrom(pod: string): Promise<string> {
    const ca = await kubectl(['exec', pod, '--', 'cat', '/var/run/secrets/kubernetes.io/serviceaccount/ca.crt']);
    const filters = JSON.stringify({ name: [`k8s_main_${pod}_`] });
    const [{ Id = '' } = {}] = await host.docker.json<{ Id: string }[]>('GET', '/containers/json', {
      query: { filters },
    });
    const { State } = await host.docker.json<{ State: { Pid: number } }>('GET', `/containers/${Id}/json`);
    const program = `require('https').get({ host: '10.96.0.1', path: '/version', servername: 'kubernetes.default.svc', ca: process.env.CA },
      (answer) => answer.pipe(process.stdout))`;
    const args = ['--target', String(State.Pid), '--net', process.execPath, '-e', program];
    return spawnSync('nsenter', args, { encoding: 'utf8', env: { CA: ca }, timeout: 30_000 }).stdout;
  }

  test('containers keep running when the server is killed and restarted', async () => {
    const facts = [
      'get',
      'pods',
      '-o',
      'jsonpath={range .items[*]}{.status.containerStatuses[0].containerID}{" "}{end}',
    ];
    const before = await kubectl(facts);
    await end('SIGKILL');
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
    const main = { ...container('exec sleep 3600'), volumeMounts: [{ name: 'memory', mountPath: '/memory' }] };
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
    await expect.poll(() => own(), { timeout: 60_000 }).toEqual(['/drydock-docker-1']);
    await expect.poll(() => own(other), { timeout: 60_000 }).toEqual(['/drydock-docker-2']);
    expect(await end('SIGTERM')).toBe(0);
    const log = readFileSync(join(home, 'data', 'docker.log'), 'utf8');
    expect(log).toMatch(/^\S+Z docker-1 POST \S+\/containers\/create\?name=k8s_main_client_/m);
    expect(log).toMatch(/^\S+Z docker-1 run \/agent nftables [\d ]+$/m);
  });

  test('an unreachable engine is reported, and nothing starts', () => {
    const flags = ['scripts/serve.mjs', '--secure-port=0', `--docker=unix://${join(home, 'none.sock')}`];
    const { status, stderr } = spawnSync('node', flags, { encoding: 'utf8' });
    expect(stderr).toMatch(
      /^drydock: cannot reach the Docker engine at unix:\/\/.*none\.sock: there is no such socket/m,
    );
    expect(status).toBe(1);
  });
});
