import { expect, test } from 'vitest';
import { readOptions } from './options.ts';

test.each([
  [{ node: 3 }, 'unknown option "node": use time, nodes,'],
  [{ time: 'fake' }, 'time: Unsupported value: "fake": supported values: "real", "virtual"'],
  [{ nodes: -1 }, 'nodes: Invalid value: -1: must be a whole number'],
  [{ nodes: [{ name: 'a' }, { name: 'a' }] }, 'nodes: Duplicate value: "a"'],
  [{ nodes: [{ name: 'etcd-1' }] }, 'nodes[0].name: Invalid value: "etcd-1": is reserved'],
  [{ nodes: [{ capacity: { memory: '4 GB' } }] }, 'nodes[0].capacity.memory: Invalid value: "4 GB"'],
  [{ nodes: [{ labels: { 'a b': 'c' } }] }, 'nodes[0].labels: Invalid value: "a b"'],
  [{ manifests: 'config' }, 'manifests: Invalid value: "config": must be a list'],
  [{ controllers: ['*', '-replicas'] }, '"replicas" is not in the list of known controllers: bootstrap-signer'],
  [{ addons: ['gateway-api'], nodes: 0 }, 'addons: Forbidden: their pods need a node'],
  [{ addons: ['gateway-api'], controllers: ['-replicaset'] }, 'switched off: replicaset-controller'],
  [{ startTime: 0 }, "startTime: Forbidden: may only be set with time: 'virtual'"],
  [{ seed: 'a' }, 'seed: Invalid value: "a"'],
])('refuses %j', (options, message) => {
  expect(() => readOptions(options)).toThrow(message);
});

test('reads capacities as quantities, with defaults', () => {
  const { headless } = readOptions({ nodes: [{ capacity: { cpu: '500m', memory: '1Gi' } }] });
  expect(headless.hollowNodeSettings?.[0]?.capacity).toEqual({ cpu: 0.5, memoryBytes: 2 ** 30, pods: 110 });
});

test("takes upstream's older names of controllers, and a list that only switches some off", () => {
  const enabled = (controllers: string[]) => readOptions({ controllers }).headless.enabledControllers;
  expect(enabled(['garbagecollector', 'podgc'])).toEqual([
    'garbage-collector-controller',
    'pod-garbage-collector-controller',
  ]);
  expect(enabled(['-replicaset'])).toEqual(enabled(['*'])?.filter((name) => name !== 'replicaset-controller'));
  expect(enabled([])).toEqual([]);
});
