// Creates, breaks and deletes the scheduler's configuration in a running cluster.

import { expect, test } from 'vitest';
import { singleControlPlane, useSimulatedCluster } from '../../src/cluster/testing/simulated-cluster.ts';
import { explain } from '../../src/explain/diagnose/diagnose.ts';

const { cluster, call, reader } = useSimulatedCluster(singleControlPlane);

const send = async (method: string, path: string, body?: object) => (await call(method, path, body)).body;

/** The first configuration is read by code that is loaded then, in real time. */
async function pass(seconds: number): Promise<void> {
  await cluster.simulation.run(1000);
  await import('../../src/kubernetes/scheduler/config/read.ts');
  await cluster.simulation.run((seconds - 1) * 1000);
}

const pods = '/api/v1/namespaces/default/pods';
const maps = '/api/v1/namespaces/kube-system/configmaps';
const run = async (name: string, schedulerName?: string) => {
  const resources = { requests: { cpu: '10m' } };
  const spec = { schedulerName, containers: [{ name: 'main', image: 'nginx', resources }] };
  await send('POST', pods, { metadata: { name }, spec });
};
const nodeOf = async (name: string) => (await send('GET', `${pods}/${name}`)).spec.nodeName;
const why = async (name: string) => {
  return cluster.simulation.finish(explain(reader(), { kind: 'Pod', namespace: 'default', name }));
};
const configuration = (profiles: string) => ({
  metadata: { name: 'kube-scheduler' },
  data: {
    'config.yaml': `apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\nprofiles:\n${profiles}`,
  },
});

test('loads profiles from the ConfigMap, reports its errors, and reverts when it is deleted', async () => {
  await run('early', 'packer');
  await pass(5);
  expect(await nodeOf('early')).toBeUndefined();
  const nobody = await why('early');
  expect(nobody?.sentence).toBe(
    'It specifies the scheduler `packer`, and no scheduler has handled it. The built-in scheduler handles only `default-scheduler`.',
  );
  expect(nobody?.cause?.evidence[0]).toMatchObject({ path: 'spec.schedulerName', value: 'packer' });

  const packer = `- schedulerName: packer
  plugins: {score: {disabled: [{name: '*'}], enabled: [{name: NodeResourcesFit}]}}
  pluginConfig: [{name: NodeResourcesFit, args: {scoringStrategy: {type: MostAllocated}}}]
`;
  await send('POST', maps, configuration(`- schedulerName: default-scheduler\n${packer}`));
  await pass(5);
  const node = await nodeOf('early');
  expect(node).toBeDefined();
  for (const name of ['one', 'two', 'three']) await run(name, 'packer');
  await run('plain');
  await pass(5);
  for (const name of ['one', 'two', 'three']) expect(await nodeOf(name)).toBe(node);
  expect(await nodeOf('plain')).toBeDefined();
  const { items } = await send('GET', '/api/v1/namespaces/default/events');
  const scheduled = items.filter(({ reason }: { reason: string }) => reason === 'Scheduled');
  expect(scheduled.map((event: { reportingComponent: string }) => event.reportingComponent).sort()).toEqual([
    'default-scheduler',
    ...Array(4).fill('packer'),
  ]);

  await send('PUT', `${maps}/kube-scheduler`, configuration('- percentageOfNodesToScore: 200\n'));
  await pass(2);
  await run('late');
  await pass(5);
  expect(await nodeOf('late')).toBeUndefined();
  expect((await why('late'))?.sentence).toBe(
    'The scheduler cannot start, because its configuration is invalid: profiles[0].percentageOfNodesToScore: Invalid value: 200: not in valid range [0-100]',
  );

  // a filter without the work of its preFilter
  await send('PUT', `${maps}/kube-scheduler`, configuration("- plugins: {preFilter: {disabled: [{name: '*'}]}}\n"));
  await pass(5);
  const { conditions } = (await send('GET', `${pods}/late`)).status;
  expect(conditions).toMatchObject([
    { type: 'PodScheduled', reason: 'SchedulerError', message: expect.stringContaining('NodeResourcesFit') },
  ]);

  await send('DELETE', `${maps}/kube-scheduler`);
  await pass(5);
  expect(await nodeOf('late')).toBeDefined();
}, 60_000);

test("an unschedulable pod gets kube-scheduler's message", async () => {
  const container = { name: 'main', image: 'nginx' };
  const specs = {
    huge: { containers: [{ ...container, resources: { requests: { cpu: '999' } } }] },
    claimless: { containers: [container], volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'none' } }] },
  };
  for (const [name, spec] of Object.entries(specs)) await send('POST', pods, { metadata: { name }, spec });
  await pass(5);
  const messageOf = async (name: string) => {
    const [condition] = (await send('GET', `${pods}/${name}`)).status.conditions;
    return [condition.observedGeneration, condition.message.replace(/\b\d+ (?=nodes|Insuff|Preemp)/g, 'N ')];
  };
  expect(await messageOf('huge')).toEqual([
    1,
    '0/N nodes are available: N Insufficient cpu. no new claims to deallocate, preemption: 0/N nodes are available: N Preemption is not helpful for scheduling.',
  ]);
  expect(await messageOf('claimless')).toEqual([
    1,
    '0/N nodes are available: persistentvolumeclaim "none" not found. not found',
  ]);
});
