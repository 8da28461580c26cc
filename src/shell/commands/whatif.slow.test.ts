// `whatif` in the terminal of a simulated cluster, as `drydock check` runs it for a lesson.

import { beforeAll, expect, test, vi } from 'vitest';
import { memoryFiles } from '../../base/files/memory-files.ts';
import { singleControlPlane, useSimulatedCluster } from '../../cluster/testing/simulated-cluster.ts';
import { localHost } from '../../experiments/whatif/local-host.ts';
import { manifestText } from '../../experiments/whatif/testing/files.ts';
import { deployment, service, spreadOverNodes } from '../../experiments/whatif/testing/scenarios.ts';
import { createKubeconfig } from '../../tools/kubectl/kubeconfig.ts';
import type { ShellIo } from '../command.ts';
import { runShell } from '../run-shell.ts';

const { cluster, pass } = useSimulatedCluster(singleControlPlane);
const { simulation } = cluster;
const files = memoryFiles({ 'app.yaml': manifestText([deployment('web'), service('web')]) });
const terminal = {
  cluster,
  fetch: cluster.fetch,
  clock: simulation.env('terminal').clock,
  config: createKubeconfig(),
  files,
};
const tty = { columns: 100, rows: 30, onResize: () => () => {} };

async function run(line: string, extra: Partial<ShellIo> = {}) {
  const output = { stdout: '', stderr: '' };
  const appendTo = (stream: keyof typeof output) => (data: string | Uint8Array) => {
    output[stream] += typeof data === 'string' ? data : new TextDecoder().decode(data);
  };
  const started = simulation.now();
  const io = { ...terminal, stdout: appendTo('stdout'), stderr: appendTo('stderr'), ...extra };
  const code = await simulation.finish(runShell(line, io));
  return { ...output, code, virtualMs: simulation.now() - started };
}

beforeAll(async () => {
  expect(await run('whatif')).toMatchObject({ code: 2, stderr: expect.stringContaining('nothing to test') });
  await run('kubectl apply -f app.yaml');
  await pass(20);
}, 60_000);

test('reports a failure, replays its cell, and shows what an edit changed', { timeout: 120_000 }, async () => {
  const openReplay = vi.fn(async () => ({ title: 'Replay', url: 'http://sandbox.test/' }));
  const page = { whatif: async () => ({ ...localHost(cluster), openReplay }) };
  expect((await run('whatif replay 1', page)).stderr).toContain('Run whatif first');

  const first = await run('whatif --seeds=1', page);
  expect(first).toMatchObject({ code: 1, stderr: '', stdout: expect.stringContaining('whatif replay 1') });
  expect(first.virtualMs).toBeLessThan(1000);
  expect(await run('whatif replay 1', page)).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('sandbox.test'),
  });
  const workload = { kind: 'Deployment', namespace: 'default', name: 'web' };
  expect(openReplay).toHaveBeenCalledWith({
    disruptions: [{ type: 'deletePod', workload }],
    column: 'Service/default/web',
  });
  expect(await run('whatif replay 99', page)).toMatchObject({ code: 2, stderr: expect.stringContaining('no cell 99') });

  await run('kubectl scale deployment/web --replicas=3');
  await pass(20);
  const scaled = await run('whatif --seeds=1');
  expect(scaled).toMatchObject({ code: 1, stdout: expect.stringMatching(/worst placement.*Better: /s) });

  const pod = spreadOverNodes('web', { matchLabelKeys: ['pod-template-hash'] });
  await run(`kubectl patch deployment/web -p '${JSON.stringify({ spec: { template: { spec: pod } } })}'`);
  await pass(30);
  expect((await run('whatif --seeds=1')).stdout).toMatch(/Add PodDisruptionBudget web:.*maxUnavailable: 1/s);

  await run('kubectl create poddisruptionbudget web --selector=app=web --max-unavailable=1');
  expect(await run('whatif --seeds=1')).toMatchObject({ code: 0, stdout: expect.stringContaining('Survives') });
});

test("a pipe is tested on the cluster's nodes, unless a flag describes others", { timeout: 120_000 }, async () => {
  const onCluster = await run('cat app.yaml | whatif -f - --seeds=1 -o json', { tty });
  expect(JSON.parse(onCluster.stdout)).toMatchObject({ version: 1, source: 'files', nodes: ['node-1', 'node-2'] });
  expect(onCluster.stderr).toMatch(/Simulating: (\d+) of \1\r.*Testing edits: \d+ of at most 150\r.\[K$/s);

  const alone = await run('whatif -f app.yaml --nodes=1 --seeds=1 -o json');
  expect(JSON.parse(alone.stdout).nodes).toEqual(['node-1']);
  expect(alone.virtualMs).toBe(0);
});

test('Ctrl-C ends the run, and closes the pool', async () => {
  const interrupt = new AbortController();
  const host = localHost({});
  const close = vi.fn();
  const whatif = async () => ({ ...host, openPool: () => ({ ...host.openPool(), close }) });
  const stderr = (data: unknown) => String(data).includes('Simulating: 1 of') && interrupt.abort();
  expect(await run('whatif', { tty, whatif, stderr, signal: interrupt.signal })).toMatchObject({
    code: 130,
    stdout: '',
  });
  await pass(1);
  expect(close).toHaveBeenCalled();
  expect(await host.lastRun()).toBeUndefined();
});

test.each([
  ['whatif --fault=2', {}, 'unknown flag: --fault'],
  ['whatif deploy/web', {}, 'unexpected argument "deploy/web"'],
  ['whatif -f absent.yaml', {}, 'does not exist'],
  ['true | whatif -f -', {}, 'standard input has no objects'],
  ['whatif --accept=deploy/absent', {}, 'matches no Service or workload'],
  ['whatif replay', {}, 'expected the number of a cell'],
  ['whatif', { inExam: true }, 'off during an exam'],
])('%s exits with 2 (%j)', async (line, extra, message) => {
  expect(await run(line, extra)).toMatchObject({ code: 2, stdout: '', stderr: expect.stringContaining(message) });
});

test('it gives up after 10 s if etcd is cut off', async () => {
  cluster.faults.cut('etcd-1', '*');
  const { code, stderr, virtualMs } = await run('whatif');
  cluster.faults.heal('etcd-1', '*');
  expect(code).toBe(2);
  expect(stderr).toMatch(/could not be read from the API server: no response in 10 s.*whatif -f FILE/);
  expect(virtualMs).toBeLessThan(11_000);
});

test.each([
  ['etcd', 'etcd has no quorum'],
  ['kube-apiserver', 'no API server is running'],
])('without %s, it says at once why it cannot read the cluster', { timeout: 60_000 }, async (role, reason) => {
  for (const { name } of cluster.processes().filter((each) => each.role === role)) cluster.faults.kill(name);
  for (const line of ['whatif', 'whatif -f app.yaml']) {
    const { code, stderr, virtualMs } = await run(line);
    expect({ code, virtualMs }).toEqual({ code: 2, virtualMs: 0 });
    expect(stderr).toContain(`the cluster could not be read, because ${reason}`);
    expect(stderr).toContain('whatif -f FILE --nodes=3');
  }
  expect(await run('whatif -f app.yaml --nodes=1 --seeds=1')).toMatchObject({ code: 1, stderr: '' });
});
