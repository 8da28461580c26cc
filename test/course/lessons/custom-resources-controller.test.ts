// Runs the lesson's controller on a simulated cluster, as provided and as the lesson completes it.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { createMemoryDisks } from '../../../src/base/env/simulated/memory-disk.ts';
import { startSimulatedCluster } from '../../../src/cluster/in-process/in-process-cluster.ts';
import { runProgram } from '../../../src/cluster/user-code/run-program.ts';

const lessonFolder = join(import.meta.dirname, '../../../lessons/custom-resources');
const read = (name: string) => readFileSync(join(lessonFolder, name), 'utf8');

test('the controller creates pods and, once completed, scales down and reports status', async () => {
  const disks = createMemoryDisks();
  const cluster = startSimulatedCluster({ openDisk: disks.open });
  const { simulation } = cluster;
  const request = async (path: string, method = 'GET', body?: object) => {
    const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
    const init = { method, headers: { 'content-type': type }, ...(body && { body: JSON.stringify(body) }) };
    return (await simulation.finish(cluster.fetch(path, init))).json();
  };
  await simulation.run(20_000);
  const adminRole = { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'cluster-admin' };
  await request('/apis/rbac.authorization.k8s.io/v1/clusterrolebindings', 'POST', {
    metadata: { name: 'controller' },
    roleRef: adminRole,
    subjects: [{ kind: 'ServiceAccount', name: 'default', namespace: 'default' }],
  });
  const { status } = await request('/api/v1/namespaces/default/serviceaccounts/default/token', 'POST', { spec: {} });
  let programs = 0;
  const run = (source: string) => {
    const env = simulation.env(`controller-${++programs}.ts`);
    return runProgram(env, source, {
      server: 'http://kube-apiserver:6443',
      token: status.token,
      hostClock: env.clock,
      print: () => {},
      onFailure: expect.unreachable,
    });
  };
  const pools = '/apis/example.com/v1/namespaces/default/workerpools';
  const podNames = async () => {
    const { items } = await request('/api/v1/namespaces/default/pods?labelSelector=pool=transcoder');
    return items.map(({ metadata }: { metadata: { name: string } }) => metadata.name);
  };
  await request(
    '/apis/apiextensions.k8s.io/v1/customresourcedefinitions',
    'POST',
    parse(read('files/workerpool-crd.yaml')),
  );
  await simulation.run(5000);
  await request(pools, 'POST', parse(read('solution/workerpool-transcoder.yaml')));

  const provided = read('files/workerpool-controller.ts');
  const first = await run(provided);
  await simulation.run(10_000);
  expect(await podNames()).toEqual(['transcoder-1', 'transcoder-2', 'transcoder-3']);
  await request(`${pools}/transcoder`, 'PATCH', { spec: { replicas: 1 } });
  await simulation.run(10_000);
  expect(await podNames()).toHaveLength(3);
  await simulation.finish(first.stop());

  const lines = /```text\n([\s\S]*?)```/.exec(read('lesson.md'))?.[1] ?? '';
  const deletion = /hint: `(for .*)`/.exec(read('lesson.md'))?.[1] ?? '';
  const report = 'await context.updateStatus({ ...pool, status: { replicas: pods.length } });';
  const second = await run(provided.replace(/\n {2}},\n}\);/, `\n${lines}\n${deletion}\n${report}$&`));
  await simulation.run(40_000);
  expect(await podNames()).toEqual(['transcoder-1']);
  expect((await request(`${pools}/transcoder`)).status).toEqual({ replicas: 1 });
  await simulation.finish(second.stop());
  await cluster.stop();
}, 60_000);
