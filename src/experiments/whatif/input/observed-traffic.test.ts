import { expect, test } from 'vitest';
import type { Node, Pod, Service } from '../../../kubernetes/api/generated/types.ts';
import { annotate } from '../network/annotations.ts';
import { portState } from '../network/ports.ts';
import { barePod, service } from '../testing/scenarios.ts';
import { observeTraffic } from './observed-traffic.ts';
import type { ClusterContents } from './read-cluster.ts';

const ready = { conditions: [{ type: 'Ready', status: 'True' }] };
const nodeInfo = { kernelVersion: '6.12-drydock' };
const node = { metadata: { name: 'node01' }, spec: {}, status: { ...ready, nodeInfo } } as Node;
const web = service('web', { ports: [{ port: 80, targetPort: 8080 }] }) as unknown as Service;

/** The state of the Service's port, if the pod declares one port and its node reports a socket on another. */
async function stateOf(declared: number, socket: number | undefined) {
  const container = { ports: [{ containerPort: declared }], readinessProbe: undefined };
  const pod = { ...barePod('web', { container, pod: { nodeName: 'node01' } }), status: ready } as unknown as Pod;
  const runningPods = [{ pod, owner: { kind: 'Pod', namespace: 'default', name: 'web' } }];
  const contents = { objects: [], nodeObjects: [node], runningPods } as unknown as ClusterContents;
  const inspection = { time: 0, containers: [], listeners: [{ protocol: 'TCP', address: '0.0.0.0', port: socket }] };
  const fetch = async () => (socket ? Response.json(inspection) : new Response('', { status: 502 }));
  const { listens } = await observeTraffic({ fetch }, contents, [web]);
  annotate(pod, 'listens', listens.get('Pod/default/web') ?? {});
  return portState(web, web.spec.ports![0]!, pod);
}

test("a pod's sockets overrule its containerPort", async () => {
  expect(await stateOf(80, 8080)).toBe('open');
  expect(await stateOf(8080, 80)).toBe('closed');
});

test('the manifest decides if the node does not respond', async () => {
  expect(await stateOf(80, undefined)).toBe('closed');
  expect(await stateOf(8080, undefined)).toBe('open');
});
