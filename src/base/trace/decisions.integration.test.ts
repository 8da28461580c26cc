import { expect, it } from 'vitest';
import { startSimulatedCluster } from '../../cluster/in-process/in-process-cluster.ts';
import { createMemoryDisks } from '../env/simulated/memory-disk.ts';
import { isDecision } from './decisions.ts';
import { describeIntents } from './intent-text.ts';

it('scaling from 2 to 3 takes a few decisions, in order', async () => {
  const disks = createMemoryDisks();
  const cluster = startSimulatedCluster({ seed: 2, openDisk: disks.open });
  const { simulation, conductor } = cluster;
  const send = (method: string, path: string, body: object, type = 'application/json') =>
    cluster.fetch(`/apis/apps/v1/namespaces/default/deployments${path}`, {
      method,
      body: JSON.stringify(body),
      headers: { 'content-type': type },
    });
  await simulation.run(20_000);
  const template = { metadata: { labels: { app: 'web' } }, spec: { containers: [{ name: 'c', image: 'nginx' }] } };
  const spec = { replicas: 2, selector: { matchLabels: { app: 'web' } }, template };
  await simulation.finish(
    send('POST', '', { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web' }, spec }),
  );
  await simulation.run(20_000);

  conductor.select(isDecision);
  conductor.pause();
  const scaled = send('PATCH', '/web/scale', { spec: { replicas: 3 } }, 'application/merge-patch+json');
  const steps: string[] = [];
  for (let quiet = 0; quiet < 20; quiet++) {
    await simulation.run(100);
    const gate = conductor.step();
    if (!gate) continue;
    quiet = 0;
    steps.push(
      `${gate.event.component.replace(/-\d$/, '')}: ${describeIntents(gate.event)?.replace(/web-\w+(-\w+)?/, 'web-x')}`,
    );
  }
  expect(steps.slice(0, 5)).toEqual([
    'kube-apiserver: patch Deployment/scale default/web',
    'kube-controller-manager: scale up ReplicaSet web-x to 3',
    'kube-controller-manager: create 1 Pod',
    expect.stringMatching(/^kube-scheduler: bind to node-\d$/),
    'node: create the sandbox, start c',
  ]);
  expect(steps.length).toBeLessThanOrEqual(8);
  conductor.resume();
  await simulation.finish(scaled);
  await cluster.stop();
}, 60_000);
