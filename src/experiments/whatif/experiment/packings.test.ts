import { expect, test } from 'vitest';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { daemonSet, deployment, node, object, scenarioOf } from '../testing/scenarios.ts';
import { packingsOf } from './packings.ts';

const allocatable = { cpu: 4, memoryBytes: 2 ** 34, pods: 110 };
const nodes = ['node-1', 'node-2'].map((name) => node(name, { allocatable }));
const groupsOf = (objects: KubeObject[]) =>
  packingsOf(scenarioOf(objects, { nodes }), [{ type: 'loseNode', node: 'node-2' }]).map(({ workloads }) =>
    workloads.map((key) => key.split('/').at(-1)).join(),
  );
const pair = (resources: object) =>
  ['web', 'api'].map((name) => deployment(name, { replicas: 2, container: { resources } }));
const defaults = object('v1', 'LimitRange', 'defaults', {
  spec: { limits: [{ type: 'Container', default: { cpu: '2' } }] },
});

test.each([
  ['requests that fit', pair({ requests: { cpu: '1' }, limits: { cpu: '2' } }), ['web,api']],
  ['limits without requests', pair({ limits: { cpu: '2' } }), ['web', 'api']],
  ['the defaults of a LimitRange', [defaults, ...pair({})], ['web', 'api']],
])('workloads share a node according to %s', (_, objects, groups) => {
  expect(groupsOf(objects)).toEqual(groups);
});

test.each([
  ['node-1', ['web', 'api']],
  ['node-2', []],
])('a daemon on %s takes room only there', (name, groups) => {
  const container = { resources: { requests: { cpu: '3' } } };
  const daemon = daemonSet('agent', { container, pod: { nodeName: name } });
  expect(groupsOf([daemon, ...pair({ requests: { cpu: '2' } })])).toEqual(groups);
});
