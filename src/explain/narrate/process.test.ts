import { expect, test } from 'vitest';
import type { TraceEvent } from '../../base/trace/event.ts';
import { type PartialEvent, event as unplaced } from '../../base/trace/testing/event.ts';
import { describeProcess, type ProcessFacts } from './process.ts';

const is = (role: string, name = `${role}-1`, state = 'running') => ({ name, role, state });
const event = (change: PartialEvent): TraceEvent => ({ ...unplaced(change), seq: 1 });
const requestBy = (user: string) => event({ gate: 'request', detail: { user } });
const voters = ['etcd-1', 'etcd-2', 'etcd-3'];

test.each<[string, Partial<ProcessFacts> & Pick<ProcessFacts, 'process'>]>([
  ['It is starting.', { process: is('node', 'node-1', 'starting') }],
  ['It is not running.', { process: is('etcd', 'etcd-1', 'killed') }],
  [
    'It is frozen: it keeps its state but does not execute.',
    { process: is('etcd'), frozen: true, inspection: { role: 'leader', term: 3 } },
  ],
  [
    'It is the etcd leader in term 3: every write goes through it, and is committed once 2 of 3 members have it on disk. The latest revision is 812.',
    { process: is('etcd'), inspection: { role: 'leader', term: 3, revision: 812, voters } },
  ],
  [
    'It follows etcd-2 in term 3 and has applied all entries that it knows are committed. It is at revision 812.',
    {
      process: is('etcd'),
      inspection: { role: 'follower', leader: 'etcd-2', term: 3, revision: 812, commit: 9, applied: 9 },
    },
  ],
  [
    'It follows etcd-2 in term 3 and has 2 committed entries left to apply. It is at revision 810.',
    {
      process: is('etcd'),
      inspection: { role: 'follower', leader: 'etcd-2', term: 3, revision: 810, commit: 9, applied: 7 },
    },
  ],
  [
    'It is a candidate, requesting votes in term 4.',
    { process: is('etcd'), inspection: { role: 'candidate', term: 4 } },
  ],
  [
    'The etcd at http://127.0.0.1:2379, version 3.5.16, holds the objects, up to revision 7.',
    {
      process: is('etcd'),
      inspection: { endpoint: 'http://127.0.0.1:2379', version: '3.5.16', role: 'leader', revision: 7 },
    },
  ],
  [
    'In the last minute it served 3 requests, the most (2) from node-1, and stored 1 change.',
    {
      process: is('kube-apiserver'),
      recentEvents: [
        requestBy('system:node:node-1'),
        requestBy('kubernetes-admin'),
        requestBy('system:node:node-1'),
        event({ gate: 'committed' }),
      ],
    },
  ],
  ['It received no requests in the last minute.', { process: is('kube-apiserver') }],
  [
    'It is on standby, because kube-scheduler-2 holds the Lease. It takes over once the Lease has not been renewed for 15 s.',
    { process: is('kube-scheduler'), leader: 'kube-scheduler-2' },
  ],
  [
    'It is the leader, so it assigns pods to nodes. In the last minute it scheduled 1 pod.',
    { process: is('kube-scheduler'), leader: 'kube-scheduler-1', recentEvents: [event({ gate: 'bind' })] },
  ],
  [
    'It is the leader, so the controllers run here. In the last minute they took 1 action.',
    {
      process: is('kube-controller-manager'),
      leader: 'kube-controller-manager-1',
      recentEvents: [
        event({ gate: 'reconcile', intents: [{ type: 'createPods', count: 1 }] }),
        event({ gate: 'reconcile', intents: [] }),
      ],
    },
  ],
  ['No instance holds the leader election Lease, so none is active.', { process: is('kube-controller-manager') }],
  ['It runs 1 pod, and its status is Ready.', { process: is('node'), ready: true, pods: 1 }],
  ['It runs no pods, and its status is NotReady.', { process: is('node'), ready: false }],
])('%s', (sentence, facts) => {
  expect(describeProcess({ recentEvents: [], ...facts })).toBe(sentence);
});
