import { describe, expect, test } from 'vitest';
import type { TraceEvent, UnplacedEvent } from '../../base/trace/event.ts';
import { TraceLog } from '../../base/trace/log.ts';
import { event, type PartialEvent } from '../../base/trace/testing/event.ts';
import { describeAction } from './action-text.ts';
import { narrate } from './narrate.ts';

const pod = { kind: 'Pod', namespace: 'default', name: 'web-1' };
const set = { kind: 'ReplicaSet', namespace: 'default', name: 'web' };

test.each<[string, PartialEvent]>([
  [
    'You created Deployment web.',
    {
      gate: 'committed',
      intents: [{ type: 'write', verb: 'create' }],
      subject: { kind: 'Deployment', name: 'web' },
      detail: { user: 'kubernetes-admin', verb: 'create' },
    },
  ],
  [
    'kube-controller-manager-1 is no longer the leader: a standby can take over.',
    {
      gate: 'leader',
      intents: [{ type: 'stopLeading', identity: 'manager-1_a1b2' }],
      causes: [{ reason: 'released the lease' }],
    },
  ],
  [
    'node-1 updated the status of Pod web-1.',
    {
      gate: 'committed',
      intents: [{ type: 'write', verb: 'patch', subresource: 'status' }],
      subject: pod,
      detail: { user: 'system:node:node-1', verb: 'patch' },
    },
  ],
  [
    'node-1 sent a request to read pod web-1. The resource was not found (404).',
    {
      gate: 'request',
      intents: [{ type: 'request', method: 'GET', path: '/api/v1/namespaces/default/pods/web-1' }],
      detail: {
        verb: 'get',
        user: 'system:node:node-1',
        objectRef: { resource: 'pods', name: 'web-1' },
        responseStatus: 404,
      },
    },
  ],
  [
    'You sent a request to create a pod. The object already exists (409).',
    {
      gate: 'request',
      intents: [{ type: 'request', method: 'POST', path: '/api/v1/namespaces/default/pods' }],
      detail: { verb: 'create', user: 'kubernetes-admin', objectRef: { resource: 'pods' }, responseStatus: 409 },
    },
  ],
  [
    'You requested API discovery information.',
    {
      gate: 'request',
      intents: [{ type: 'request', method: 'GET', path: '/apis' }],
      detail: { verb: 'get', user: 'kubernetes-admin', responseStatus: 200 },
    },
  ],
  [
    'node-1 received a watch event: Pod web-1 was added.',
    { gate: 'watch event', component: 'node-1', subject: pod, saw: { type: 'ADDED' } },
  ],
  [
    'The Deployment controller takes web from its work queue.',
    { gate: 'dequeue', detail: { controller: 'deployment-controller', key: 'default/web' } },
  ],
  [
    'No node fits Pod web-1, so it stays Pending: insufficient CPU (2 nodes) and node(s) had a taint (1 node).',
    {
      gate: 'schedule',
      intents: [{ type: 'unschedulable' }],
      subject: pod,
      detail: {
        rejected: [
          { node: 'node-1', plugin: 'NodeResourcesFit', reasons: ['Insufficient cpu'] },
          { node: 'node-2', plugin: 'NodeResourcesFit', reasons: ['Insufficient cpu', 'node(s) had a taint'] },
        ],
      },
    },
  ],
  [
    'Container main in Pod web-1 has terminated, so node-1 will restart it.',
    {
      gate: 'sync pod',
      component: 'node-1',
      intents: [{ type: 'start', container: 'main' }],
      subject: pod,
      saw: { wanted: ['main'], found: { main: 'exited' } },
    },
  ],
  [
    'node-1 could not sync Pod web-1 and will retry: disk full.',
    {
      gate: 'sync pod',
      component: 'node-1',
      intents: [{ type: 'retrySync' }],
      subject: pod,
      detail: { error: 'disk full' },
    },
  ],
  [
    'Container main terminated in Pod web-1, with exit code 1.',
    {
      gate: 'container',
      component: 'node-1',
      intents: [{ type: 'containerTerminated', container: 'main' }],
      subject: pod,
      detail: { container: 'main', exitCode: 1 },
    },
  ],
  [
    'etcd-2 is the etcd leader in term 3: a quorum of members voted for it.',
    { gate: 'raft', component: 'etcd-2', intents: [{ type: 'changeRole', role: 'leader', term: 3 }] },
  ],
  [
    'node-1 was killed: the control plane detects this only after about 50 s without a heartbeat.',
    { gate: 'process', component: 'node-1', intents: [{ type: 'killed' }] },
  ],
  [
    'etcd-1 can no longer reach node-2.',
    { gate: 'process', component: 'etcd-1', intents: [{ type: 'cut', peer: 'node-2' }] },
  ],
  [
    'node-1 can reach the others again.',
    { gate: 'process', component: 'node-1', intents: [{ type: 'reconnected', peer: '*' }] },
  ],
  [
    'The painter controller plans to paint it blue for Boat sea.',
    {
      intents: [{ type: 'text', text: 'paint it blue' }],
      subject: { kind: 'Boat', name: 'sea' },
      detail: { controller: 'painter' },
    },
  ],
  [
    'The painter controller plans to act on Boat sea.',
    {
      intents: [{ type: 'text', text: '' }],
      subject: { kind: 'Boat', name: 'sea' },
      detail: { controller: 'painter' },
    },
  ],
  [
    'node-1 updates the kube-proxy rules that route Service traffic to ready pods.',
    { gate: 'sync proxy', component: 'node-1', intents: [{ type: 'syncServiceRules', mode: 'nftables' }] },
  ],
])('%s', (sentence, change) => {
  expect(narrate(event(change))).toBe(sentence);
});

describe("a controller's planned action counts as done only once it is written", () => {
  const plan = event({
    intents: [{ type: 'createPods', count: 2 }],
    subject: set,
    saw: { replicas: 1, wanted: 3 },
    detail: { controller: 'replicaset-controller' },
  });
  const created = event({
    gate: 'committed',
    spanId: 'a',
    parentSpanId: 's',
    intents: [{ type: 'write', verb: 'create' }],
    subject: pod,
  });
  const refused = event({ gate: 'request', spanId: 'b', parentSpanId: 's', detail: { responseStatus: 403 } });

  test.each<[string, UnplacedEvent[]]>([
    ['ReplicaSet web specifies 3 replicas and has 1, so the ReplicaSet controller plans to create 2.', []],
    ['ReplicaSet web specifies 3 replicas and had 1, so the ReplicaSet controller created 1 of 2.', [created, refused]],
    [
      'ReplicaSet web specifies 3 replicas and had 1, so the ReplicaSet controller created 2.',
      [created, { ...created, spanId: 'c' }],
    ],
    [
      'ReplicaSet web specifies 3 replicas and has 1, but the ReplicaSet controller could not create 2: the API server rejected it.',
      [refused],
    ],
  ])('%s', (sentence, effects) => {
    const log = new TraceLog();
    log.append([plan, ...effects]);
    expect(narrate(log.events()[0] as TraceEvent, log)).toBe(sentence);
  });

  test('the last of several steps, too', () => {
    const step = (wanted: number, spanId: string): UnplacedEvent =>
      event({
        subject: plan.subject,
        spanId,
        intents: [{ type: 'createPods', count: 1 }],
        saw: { replicas: wanted - 1, wanted },
      });
    const log = new TraceLog();
    log.append([step(1, 's'), created, step(2, 't')]);
    const action = { key: 'create pods', events: log.events().filter(({ gate }) => gate === 'reconcile') };
    expect(describeAction(action, log)).toBe(
      'ReplicaSet web specifies 2 replicas and has 1, so the ReplicaSet controller plans to create 1.',
    );
    log.append([{ ...created, spanId: 'c', parentSpanId: 't' }]);
    expect(describeAction(action, log)).toBe(
      'ReplicaSet web now specifies 2 replicas, so the ReplicaSet controller created 2 pods in several steps.',
    );
  });

  test('the scheduler, too', () => {
    const bind = event({
      gate: 'bind',
      subject: pod,
      intents: [{ type: 'bind', node: 'node-2' }],
      detail: { node: 'node-2' },
    });
    const log = new TraceLog();
    log.append([bind]);
    expect(narrate(bind, log)).toBe('The scheduler plans to assign Pod web-1 to node-2.');
    log.append([{ ...created, intents: [{ type: 'write', verb: 'update', subresource: 'binding' }] }]);
    expect(narrate(bind, log)).toBe('The scheduler assigned Pod web-1 to node-2.');
  });
});
