import { expect, test } from 'vitest';
import type { Lease, Node, Pod } from '../../kubernetes/api/generated/types.ts';
import { wordsOf } from '../causes/cause.ts';
import type { ClusterState } from './effects.ts';
import { clusterHealth } from './health.ts';
import { type FaultState, noFaults } from './state.ts';

const now = 1_000_000;
const names = ['etcd-1', 'etcd-2', 'etcd-3', 'kube-apiserver-1', 'kube-scheduler-1', 'kube-scheduler-2', 'node-1'];

type Given = Partial<Omit<ClusterState, 'faults'>> & { faults?: Partial<FaultState>; states?: Record<string, string> };

function health({ faults, states = {}, ...rest }: Given) {
  const processes = names.map((name) => ({ name, role: name.replace(/-\d$/, ''), state: states[name] ?? 'running' }));
  const objects = { nodes: [], pods: [], leases: [] };
  return clusterHealth({ processes, instant: { date: now }, faults: { ...noFaults, ...faults }, ...objects, ...rest });
}

function effect(given: Given) {
  const [fault] = health(given).faults;
  return { text: wordsOf(fault!.effect).text, next: fault!.effect.next };
}

test('etcd: an election, quorum without redundancy, and quorum loss', () => {
  const states = { 'etcd-1': 'killed' };
  expect(effect({ states, etcdLeader: 'etcd-1' }).text).toContain('The other 2 members elect');
  expect(effect({ states, etcdLeader: 'etcd-3' }).text).toBe(
    'The leader etcd-3 has a quorum, so writes continue. 2 members of 3 are the minimum for a quorum: if one more fails, writes stop.',
  );
  const [outage] = health({ states, faults: { troubles: new Map([['etcd-2', { frozen: true }]]) } }).outages;
  expect(outage).toMatchObject({ type: 'etcdLacksQuorum', available: 1, blocksApi: true });
  expect(wordsOf(outage!.because).text).toBe('etcd-1 is down. etcd-2 is frozen.');
});

test('only a stopped node has a command that starts it', () => {
  const adviceFor = (name: string) => wordsOf(health({ states: { [name]: 'killed' } }).faults[0]!).advice;
  expect(adviceFor('node-1')).toMatchObject({ start: 'node-1', command: 'minikube node start node-1' });
  expect(adviceFor('etcd-1')).not.toHaveProperty('command');
});

test('one member that reaches both others is a quorum, and one proxy of an external etcd is enough', () => {
  expect(health({ faults: { cuts: [{ a: 'etcd-1', b: 'etcd-2' }] } }).outages).toEqual([]);
  const states = { 'etcd-1': 'killed', 'etcd-2': 'killed' };
  expect(health({ states, faults: { hasExternalEtcd: true } }).outages).toEqual([]);
});

test('a failed leading replica: which one takes over, and when', () => {
  const leasedTo = (holder: string) => {
    const spec = { holderIdentity: `${holder}_id`, renewTime: new Date(now).toISOString() };
    return effect({
      states: { 'kube-scheduler-1': 'killed' },
      leases: [{ metadata: { name: 'kube-scheduler' }, spec } as Lease],
    });
  };
  expect(leasedTo('kube-scheduler-1').next).toEqual({ text: 'kube-scheduler-2 takes over', at: now + 15_000 });
  expect(leasedTo('kube-scheduler-2')).toEqual({ text: 'kube-scheduler-2 is the leader, with no standby.' });
});

test("a failed node's pods are evicted by their own tolerations, and not again afterwards", () => {
  const taints = [{ key: 'unreachable', effect: 'NoExecute', timeAdded: new Date(now).toISOString() }];
  const nodes = [{ metadata: { name: 'node-1' }, spec: { taints } }] as Node[];
  const withPod = (metadata: object, tolerationSeconds?: number) => {
    const pod = { metadata, spec: { nodeName: 'node-1', tolerations: [{ operator: 'Exists', tolerationSeconds }] } };
    return effect({ states: { 'node-1': 'killed' }, nodes, pods: [pod as Pod] });
  };
  expect(withPod({}, 20).next).toEqual({ text: 'pods evicted', at: now + 20_000 });
  expect(withPod({}).next).toBeUndefined();
  expect(withPod({ deletionTimestamp: 'set' }, 20)).toEqual({ text: expect.stringContaining('stay Terminating') });
});

test("a Docker node's containers outlive a failure of its process, but not a kill", () => {
  const nodeInfo = { containerRuntimeVersion: 'docker://28.5.1' };
  const nodes = [{ metadata: { name: 'node-1' }, status: { nodeInfo } }] as Node[];
  expect(effect({ nodes, states: { 'node-1': 'killed' } }).text).toMatch(/^Its containers have stopped/);
  expect(effect({ nodes, states: { 'node-1': 'failed' } }).text).toMatch(/^Its containers are running but unreachable/);
});

test('a leader with high latency is slow, not dead', () => {
  const faults = { troubles: new Map([['etcd-1', { delay: 250 }]]) };
  expect(effect({ faults, etcdLeader: 'etcd-1' }).text).toContain('every write waits');
  expect(effect({ faults, etcdLeader: 'etcd-2' }).text).toContain('commits do not wait for it');
  expect(effect({ faults, etcdLeader: 'etcd-2', states: { 'etcd-3': 'killed' } }).text).toContain(
    'no quorum without it',
  );
});

test('no reaction is predicted when a node takes the control plane down with it', () => {
  const faults = { hosts: { 'kube-apiserver-1': 'node-1' } };
  const given = { faults, states: { 'node-1': 'killed', 'kube-apiserver-1': 'killed' } };
  expect(health(given).faults).toHaveLength(1);
  expect(effect(given)).toEqual({ text: expect.stringContaining('The control plane is unavailable') });
});
