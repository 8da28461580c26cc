import { expect, test } from 'vitest';
import { events, networkPolicies } from '../../client/resources.ts';
import { TestCluster } from '../../client/testing/test-cluster.ts';
import type { NodeOs } from '../../cri/node-os.ts';
import { RuntimeError } from '../../cri/runtime.ts';
import { startNetworkPolicies } from './index.ts';

function start({ hasOldRules = false } = {}) {
  const cluster = new TestCluster();
  const { simulation, server } = cluster;
  const { client } = cluster.process('user');
  const machine = { scripts: [] as string[], failure: undefined as Error | undefined };
  const applyNftables = async (script: string) => {
    if (machine.failure) throw machine.failure;
    machine.scripts.push(script);
  };
  const os = { applyNftables } as NodeOs;
  startNetworkPolicies(simulation.env('node-1'), { server, token: 't', nodeName: 'node-1', os, hasOldRules });
  const policy = { metadata: { name: 'deny', namespace: 'default' }, spec: { podSelector: {} } };
  return {
    simulation,
    machine,
    createPolicy: () => simulation.finish(client.create(networkPolicies, policy)),
    listEvents: async () => (await simulation.finish(client.list(events))).items,
  };
}

test('without policies, only a machine that may have old rules is changed', async () => {
  const fresh = start();
  await fresh.simulation.run(3000);
  expect(fresh.machine.scripts).toEqual([]);

  const used = start({ hasOldRules: true });
  await used.simulation.run(3000);
  expect(used.machine.scripts).toEqual([expect.stringContaining('delete table ip network-policies')]);
});

test('rules that the node rejects are reported on the Node, and retried', async () => {
  const { simulation, machine, createPolicy, listEvents } = start();
  machine.failure = new RuntimeError('Unavailable', 'cannot reach the Docker engine');
  await createPolicy();
  await simulation.run(3000);
  expect(await listEvents()).toEqual([]);

  machine.failure = new RuntimeError('InvalidArgument', 'nft: No such file or directory');
  await simulation.run(12_000);
  expect(await listEvents()).toMatchObject([
    {
      involvedObject: { kind: 'Node', name: 'node-1' },
      type: 'Warning',
      reason: 'FailedToSyncNetworkPolicies',
      message: 'The current NetworkPolicies are not enforced on this node: nft: No such file or directory',
    },
  ]);

  machine.failure = undefined;
  await simulation.run(6000);
  expect(machine.scripts).toHaveLength(1);
});
