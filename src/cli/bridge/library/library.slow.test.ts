import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { parse } from 'yaml';
import type { ClusterOptions, TestCluster } from '../../../../types/cluster.d.ts';
import { fetchWithCa } from '../outbound/tls-client.ts';
import { startCluster } from './index.ts';

vi.setConfig({ testTimeout: 60_000 });
afterEach(() => void vi.useRealTimers());

const minute = 60_000;
const hour = 60 * minute;

async function start(options: ClusterOptions) {
  const cluster = await startCluster(options);
  onTestFinished(cluster.stop);
  return cluster;
}

async function lines({ kubectl }: Pick<TestCluster, 'kubectl'>, line: string): Promise<string[]> {
  const { stdout, stderr, exitCode } = await kubectl(line);
  expect(exitCode, stderr).toBe(0);
  return stdout.split('\n').filter(Boolean);
}

const column = (cluster: TestCluster, resource: string, path: string) =>
  lines(cluster, `get ${resource} --no-headers -o custom-columns=X:${path}`);

const widgets = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Widget, plural: widgets}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
`;

describe.each(['real', 'virtual'] as const)('in %s time', (time) => {
  test('a Deployment is running once the cluster has settled', async () => {
    const cluster = await start({ time });
    await lines(cluster, 'create deployment web --image=nginx --replicas=3');
    await cluster.settled();
    expect(await column(cluster, 'pods', '.status.phase')).toEqual(['Running', 'Running', 'Running']);
    const response = await cluster.fetch('/api/v1/nodes');
    expect(response).toBeInstanceOf(Response);
    expect((await response.json()).items).toHaveLength(2);
  });

  test('manifests load in any order, and the garbage collector knows a new kind at once', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'drydock-manifests-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const exported = 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: exported, uid: abc, resourceVersion: "5"}';
    writeFileSync(join(folder, 'crd.yaml'), `${widgets}---\r\n\uFEFF${exported}`);
    const widget = { apiVersion: 'example.com/v1', kind: 'Widget', metadata: { name: 'w', namespace: 'shop' } };
    const namespace = 'apiVersion: v1\nkind: Namespace\nmetadata: {name: shop}';
    const cluster = await start({ time, manifests: [widget, pathToFileURL(folder).href, namespace] });
    const began = cluster.clock.now();
    const [uid] = await column(cluster, 'widgets -n shop', '.metadata.uid');
    const ownerReferences = [{ apiVersion: widget.apiVersion, kind: widget.kind, name: 'w', uid }];
    const body = JSON.stringify({ metadata: { name: 'owned', ownerReferences } });
    const configMaps = '/api/v1/namespaces/shop/configmaps';
    expect((await cluster.fetch(configMaps, { method: 'POST', body })).status).toBe(201);
    await lines(cluster, 'delete widget w -n shop');
    await cluster.settled();
    expect((await cluster.fetch(`${configMaps}/owned`)).status).toBe(404);
    expect(cluster.clock.now() - began).toBeLessThan(20_000);
  });

  test('a controller can be switched off while the others run', async () => {
    const cluster = await start({ time, controllers: ['*', '-replicaset-controller'] });
    await lines(cluster, 'create deployment web --image=nginx');
    await cluster.settled();
    expect(await lines(cluster, 'get replicasets,pods -o name')).toEqual([expect.stringMatching(/^replicaset/)]);
  });

  test('it starts without any controller', async () => {
    const cluster = await start({ time, controllers: [] });
    expect(await lines(cluster, 'get nodes,serviceaccounts -o name')).toEqual(['node/node-1', 'node/node-2']);
  });

  test('an added user has only the rights of its groups and bindings', async () => {
    const cluster = await start({ time, nodes: 0 });
    const jane = cluster.addUser('jane', []);
    expect((await jane.kubectl('get pods')).stderr).toContain('User "jane" cannot list resource "pods"');
    await lines(cluster, 'create clusterrolebinding jane --clusterrole=view --user=jane');
    await cluster.settled();
    expect((await jane.fetch('/api/v1/pods')).status).toBe(200);
  });

  test('request faults affect only the user that they name', async () => {
    const cluster = await start({ time, nodes: 0 });
    const controller = cluster.addUser('controller');
    await cluster.faults.setRequests('controller', [{ fault: 'lostResponse' }]);
    await lines(cluster, 'create configmap a');
    expect((await controller.kubectl('create configmap b')).stderr).toContain('Unable to connect to the server: EOF');
    expect(await lines(controller, 'get configmap b -o name')).toEqual(['configmap/b']);
  });

  test("a ServiceAccount's name brings its groups", async () => {
    const cluster = await start({ time, nodes: 0 });
    await lines(cluster, 'create clusterrolebinding ops --clusterrole=view --group=system:serviceaccounts:ops');
    await cluster.settled();
    expect((await cluster.addUser('system:serviceaccount:ops:op', []).fetch('/api/v1/pods')).status).toBe(200);
  });

  test('etcd keeps its data when it is killed', async () => {
    const cluster = await start({ time, nodes: 0 });
    await lines(cluster, 'create configmap before');
    cluster.faults.kill('etcd-1');
    expect((await cluster.kubectl('create configmap during')).exitCode).toBe(1);
    cluster.faults.start('etcd-1');
    await lines(cluster, 'create configmap after');
    await cluster.settled();
    expect(await column(cluster, 'configmaps', '.metadata.name')).toEqual(['after', 'before', 'kube-root-ca.crt']);
  });

  test('a write waits during a pause, and steps lead to its pod', async () => {
    const cluster = await start({ time });
    const { conductor } = cluster;
    await cluster.settled();
    conductor.pause();
    const pausedAt = cluster.clock.now();
    const creating = lines(cluster, 'run web --image=nginx');
    await expect
      .poll(() => conductor.state.waiting.map(({ event }) => event.gate), { timeout: 20_000 })
      .toEqual(['write']);
    conductor.step();
    await creating;
    expect(await column(cluster, 'pods', '.spec.nodeName')).toEqual(['<none>']);
    while (!conductor.state.waiting.some(({ event }) => event.gate === 'sync pod')) {
      conductor.step();
      await cluster.settled();
    }
    expect(await column(cluster, 'pods', '.spec.nodeName')).toEqual([expect.stringMatching(/^node-/)]);
    expect(cluster.clock.now()).toBe(pausedAt);
  });

  test('a bad manifest is refused with its cause', async () => {
    await expect(startCluster({ time, manifests: ['missing.yaml'] })).rejects.toThrow('"missing.yaml" does not exist');
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'empty' }, spec: {} };
    await expect(startCluster({ time, manifests: [pod] })).rejects.toThrow(
      /^manifests\[0\] could not be applied: .*spec.containers: Required value/,
    );
  });

  test('fast-forwards add up, and a pause holds them up', async () => {
    const { clock, conductor } = await start({ time, nodes: 0 });
    const began = clock.now();
    clock.after(1000, () => {
      conductor.pause();
      setTimeout(() => conductor.resume(), 50);
    });
    await Promise.all([clock.fastForward(3000), clock.fastForward(2000)]);
    expect(clock.now() - began).toBeGreaterThan(4999);
  });

  test('calls fail after stop, which can be repeated', async () => {
    const cluster = await start({ time, nodes: 0 });
    await cluster.stop();
    for (const call of [cluster.fetch('/api'), cluster.kubectl('get pods'), cluster.settled(), cluster.clock.sleep(1)])
      await expect(call).rejects.toThrow('the cluster has been stopped');
    cluster.faults.start('etcd-1');
    expect(cluster.processes()[0]?.state).toBe('killed');
  });
});

test('the kubeconfig reaches the cluster over HTTPS, until it stops', async () => {
  const cluster = await start({ nodes: [{ name: 'big', labels: { disk: 'ssd' }, capacity: { cpu: 64 } }] });
  const { kubeconfig } = cluster;
  const { clusters, users } = parse(readFileSync(kubeconfig, 'utf8'));
  const { server, 'certificate-authority-data': ca } = clusters[0].cluster;
  const headers = { authorization: `Bearer ${users[0].user.token}` };
  const node = await (await fetchWithCa(`${server}/api/v1/nodes/big`, { headers }, atob(ca))).json();
  expect(server).toBe(cluster.url);
  expect([node.metadata.labels.disk, node.status.capacity.cpu]).toEqual(['ssd', '64']);
  await cluster.stop();
  expect(existsSync(kubeconfig)).toBe(false);
});

test('mistakes that would hang, or test nothing, are refused', async () => {
  const cluster = await start({ time: 'virtual', nodes: 0 });
  await expect(cluster.faults.setRequests('controler', [{ fault: 'error' }])).rejects.toThrow('call addUser first');
  await expect(cluster.settled({ timeoutMs: 1 } as object)).rejects.toThrow('settled takes { horizon, timeout }');
  vi.useFakeTimers();
  await expect(startCluster()).rejects.toThrow('a cluster in real time needs real timers');
});

test('a seed gives the same names in both kinds of time', async () => {
  const names = async (time: 'real' | 'virtual') => {
    const cluster = await start({ time, seed: 7 });
    await lines(cluster, 'create deployment web --image=nginx --replicas=2');
    await cluster.settled();
    return lines(cluster, 'get pods -o name');
  };
  expect(await names('real')).toEqual(await names('virtual'));
});

describe.each(['real', 'fake'])('virtual time under %s timers', (timers) => {
  const startVirtual = () => {
    if (timers === 'fake') vi.useFakeTimers();
    return start({ time: 'virtual' });
  };

  test('runs a nightly CronJob', async () => {
    const cluster = await startVirtual();
    await lines(cluster, 'create cronjob backup --image=busybox --schedule="0 3 * * *" -- true');
    await cluster.clock.fastForward(48 * hour);
    const completions = await column(cluster, 'jobs', '.status.completionTime');
    expect(completions.map((time) => time.slice(0, 16))).toEqual(['2026-01-01T03:00', '2026-01-02T03:00']);
  });

  test('notices a kubelet whose requests fail during a fast-forward', async () => {
    const cluster = await startVirtual();
    await cluster.faults.setRequests('system:node:node-1', [{ fault: 'error', code: 503 }]);
    await cluster.clock.fastForward(2 * minute);
    expect(await lines(cluster, 'get node node-1 --no-headers')).toEqual([expect.stringContaining('NotReady')]);
  });

  test("evicts a lost node's pods after five minutes", async () => {
    const cluster = await startVirtual();
    await lines(cluster, 'create deployment web --image=nginx');
    await cluster.settled();
    const [node] = await column(cluster, 'pods', '.spec.nodeName');
    cluster.faults.kill(node!);
    await cluster.clock.fastForward(5 * minute);
    expect(await column(cluster, 'pods', '.spec.nodeName')).toEqual([node]);
    await cluster.clock.fastForward(minute);
    expect((await column(cluster, 'pods', '.spec.nodeName')).toSorted()).toEqual(['node-1', 'node-2']);
  });
});

describe('virtual time', () => {
  test("serves a controller that takes the cluster's fetch and clock", async () => {
    const cluster = await start({ time: 'virtual', nodes: 0, startTime: new Date('2030-05-01T00:00:00Z') });
    const configMaps = '/api/v1/namespaces/default/configmaps';
    const expire = async (name: string) => {
      await cluster.clock.sleep(hour);
      await cluster.fetch(`${configMaps}/${name}`, { method: 'DELETE' });
    };
    const watch = await cluster.fetch(`${configMaps}?watch=1&fieldSelector=metadata.name=temporary`);
    const reading = watch.body!.getReader().read();
    void reading.then(({ value }) => expire(JSON.parse(new TextDecoder().decode(value)).object.metadata.name));
    await lines(cluster, 'create configmap temporary');
    await cluster.clock.fastForward(hour - 1000);
    expect((await cluster.fetch(`${configMaps}/temporary`)).status).toBe(200);
    await cluster.clock.fastForward(2000);
    expect((await cluster.fetch(`${configMaps}/temporary`)).status).toBe(404);
    expect(new Date(cluster.clock.now()).toISOString()).toMatch(/^2030-05-01T01:00/);
  });

  test('replaces a pod however often it is deleted', async () => {
    const cluster = await start({ time: 'virtual' });
    await lines(cluster, 'create deployment web --image=nginx');
    for (let round = 0; round < 50; round++) {
      await cluster.fetch('/api/v1/namespaces/default/pods', { method: 'DELETE' });
      await cluster.settled();
      expect(await column(cluster, 'deployments', '.status.readyReplicas'), `round ${round}`).toEqual(['1']);
    }
  });

  test('settles beside pods that keep writing to a volume, and pass their network probes', async () => {
    const cluster = await start({ time: 'virtual' });
    const container = {
      name: 'writer',
      image: 'busybox',
      command: ['sh', '-c', 'while true; do date > /data/log; sleep 1; done'],
      volumeMounts: [{ name: 'data', mountPath: '/data' }],
      readinessProbe: { tcpSocket: { port: 80 } },
    };
    const spec = { containers: [container], volumes: [{ name: 'data', emptyDir: {} }] };
    for (const name of ['a', 'b', 'c']) {
      const body = JSON.stringify({ metadata: { name }, spec });
      await cluster.fetch('/api/v1/namespaces/default/pods', { method: 'POST', body });
      await cluster.clock.fastForward(3300);
    }
    await cluster.settled({ timeout: minute });
    expect(await column(cluster, 'pods', '.status.containerStatuses[0].ready')).toEqual(['true', 'true', 'true']);
  });

  test('passes for a test that polls', async () => {
    const cluster = await start({ time: 'virtual' });
    await lines(cluster, 'run web --image=nginx');
    const phase = async () => (await (await cluster.fetch('/api/v1/namespaces/default/pods/web')).json()).status.phase;
    await expect.poll(phase, { interval: 1, timeout: 20_000 }).toBe('Running');
  });

  test('stands still between calls', async () => {
    const { clock } = await start({ time: 'virtual' });
    const before = clock.now();
    await new Promise((resolve) => setTimeout(resolve, 50));
    expect(clock.now()).toBe(before);
  });

  test('names what keeps the cluster from settling', async () => {
    const cluster = await start({ time: 'virtual', nodes: 0 });
    await lines(cluster, 'create configmap busy');
    const headers = { 'content-type': 'application/merge-patch+json' };
    const write = () => {
      const body = JSON.stringify({ data: { at: String(cluster.clock.now()) } });
      cluster.fetch('/api/v1/namespaces/default/configmaps/busy', { method: 'PATCH', headers, body }).catch(() => {});
      cluster.clock.after(1000, write);
    };
    write();
    await expect(cluster.settled({ timeout: minute })).rejects.toThrow('last writes were to ConfigMap default/busy');
  });

  test("a timer's error reaches the call that is waiting", async () => {
    const cluster = await start({ time: 'virtual', nodes: 0 });
    cluster.clock.after(0, () => expect(1).toBe(2));
    await expect(cluster.kubectl('create configmap a')).rejects.toThrow('expected 1 to be 2');
    await lines(cluster, 'create configmap b');
  });

  test('has no kubeconfig, and says why', async () => {
    const cluster = await start({ time: 'virtual', nodes: 0 });
    expect(() => cluster.kubeconfig).toThrow('a cluster in virtual time has no socket');
  });
});
