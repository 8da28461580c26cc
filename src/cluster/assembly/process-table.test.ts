import { expect, onTestFinished, test } from 'vitest';
import { defaultClusterConfig, type NodeConfig, replicasOfEach } from '../config/config.ts';
import { nodeHost } from '../in-process/node-host.ts';
import type { StartProcess } from '../processes/process.ts';
import { assembleCluster } from './assemble.ts';

const running = { stop: async () => {} };
const config = { ...defaultClusterConfig, nodes: [], controlPlane: replicasOfEach(1) };

function assemble(parts: { member?: StartProcess; nodes?: StartProcess }) {
  const cluster = assembleCluster({ config, host: nodeHost(), store: parts, components: {}, nodes: parts.nodes });
  onTestFinished(cluster.stop);
  return cluster;
}

test('a process that starts at a retry loses the message of its failure', async () => {
  let attempts = 0;
  const { table, processes } = assemble({
    member: async () => (++attempts === 1 ? Promise.reject(new Error('unreachable')) : running),
  });
  await expect(table.start('etcd-1')).rejects.toThrow('unreachable');
  table.retry('etcd-1');
  expect(processes()).toEqual([{ name: 'etcd-1', role: 'etcd', state: 'failed', message: 'unreachable' }]);
  await expect.poll(processes).toEqual([{ name: 'etcd-1', role: 'etcd', state: 'running' }]);
});

test("a Docker node that is added again waits until its predecessor's containers are killed", async () => {
  let starts = 0;
  let finishPowerOff = () => {};
  const poweredOff = new Promise<void>((resolve) => {
    finishPowerOff = resolve;
  });
  const cluster = assemble({
    async nodes(_env, _plan, _progress, host) {
      starts++;
      host?.onPowerOff?.(() => poweredOff);
      return running;
    },
  });
  const node: NodeConfig = { role: 'worker', runtime: 'docker' };
  cluster.addNode(node);
  cluster.removeNode();
  cluster.addNode(node);
  await new Promise((resolve) => setTimeout(resolve));
  expect(starts).toBe(1);
  finishPowerOff();
  await expect.poll(() => starts).toBe(2);
});
