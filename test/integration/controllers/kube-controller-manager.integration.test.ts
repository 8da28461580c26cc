// Upstream's Deployment and ReplicaSet controllers in place of ours, beside our garbage collector, scheduler and kubelets.

import { expect } from 'vitest';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { findControllerManager } from '../../../src/kubernetes/api/testing/real-apiserver.ts';
import { startProgram, startTestCluster } from './harness.ts';

const { path = '', missing } = findControllerManager();
const replaced = ['deployment-controller', 'replicaset-controller'];

skipIf(missing).test('kube-controller-manager rolls out and scales a Deployment', { timeout: 180_000 }, async () => {
  const { cluster, kubectl } = await startTestCluster({ controllers: ['*', ...replaced.map((name) => `-${name}`)] });
  const rollOut = async (change: string) => {
    await kubectl(change);
    await kubectl('rollout status deployment/web --timeout=60s');
  };
  const pods = async () => {
    const columns = 'IMAGE:.spec.containers[0].image,PHASE:.status.phase';
    const table = await kubectl(`get pods --no-headers -o custom-columns='${columns}'`);
    return table.split('\n').map((row) => row.split(/ +/).join(' '));
  };

  await kubectl('create deployment web --image=nginx:1.27 --replicas=3');
  await cluster.settled();
  expect(await kubectl('get replicasets -o name')).toBe('');

  const { kubeconfig } = cluster.addUser('upstream');
  startProgram(
    [
      path,
      `--kubeconfig=${kubeconfig}`,
      `--controllers=${replaced}`,
      // Each controller then has only the permissions of its built-in ClusterRole.
      '--use-service-account-credentials',
      '--secure-port=0',
    ],
    kubeconfig,
  );
  await kubectl('rollout status deployment/web --timeout=60s');
  expect(await pods()).toEqual(Array(3).fill('nginx:1.27 Running'));

  await rollOut('set image deployment/web nginx=nginx:1.28');
  await expect.poll(pods).toEqual(Array(3).fill('nginx:1.28 Running'));
  await rollOut('scale deployment web --replicas=5');
  await expect.poll(pods).toEqual(Array(5).fill('nginx:1.28 Running'));
  await rollOut('rollout undo deployment/web');
  await rollOut('scale deployment web --replicas=2');
  await expect.poll(pods).toEqual(Array(2).fill('nginx:1.27 Running'));
  expect(await kubectl('events --for=deployment/web')).toContain('ScalingReplicaSet');

  await kubectl('delete deployment web --cascade=foreground --timeout=60s');
  expect(await kubectl('get deployments,replicasets,pods -o name')).toBe('');

  await rollOut('create deployment web --image=nginx:1.27');
  await kubectl('delete deployment web');
  await expect.poll(() => kubectl('get replicasets,pods -o name')).toBe('');
});
