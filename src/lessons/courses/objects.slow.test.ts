import { expect, test } from 'vitest';
import type { KubeObject } from '../../kubectl/object.ts';
import { onSimulatedCluster, smallConfig } from '../testing/simulated.ts';
import { createCourseObjects } from './objects.ts';

const configMap = (name: string, value: string, namespace?: string): KubeObject => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name, ...(namespace && { namespace }) },
  data: { value },
});

interface Sandbox {
  /** Resolves to the errors. */
  load(...objects: KubeObject[]): Promise<string[]>;
  kubectl(line: string): Promise<string>;
}

const inSandbox = (work: (sandbox: Sandbox) => Promise<void>) =>
  onSimulatedCluster(
    1,
    (cluster, commands, rest) =>
      work({
        async load(...objects) {
          const entries = objects.map((object) => ({ file: 'cluster/a, b.yaml', line: 1, object }));
          const outcomes = await createCourseObjects(entries, { cluster, commands, rest });
          return outcomes.filter(({ isCreated }) => !isCreated).map(({ output }) => output);
        },
        async kubectl(line) {
          const { stdout, stderr } = await commands.kubectl(line.split(' '), []);
          return stdout + stderr;
        },
      }),
    smallConfig,
  );

const values = 'get configmaps a b c d e --ignore-not-found -o jsonpath={.items[*].data.value}';

test('a later version adds its new objects, and leaves every other as the learner has it', () =>
  inSandbox(async ({ load, kubectl }) => {
    expect(await load(configMap('a', 'a1'), configMap('b', 'b1'), configMap('c', 'c1'))).toEqual([]);
    await kubectl('delete configmap a');
    await kubectl('patch configmap b -p {"data":{"value":"edited"}}');
    await kubectl('create configmap d --from-literal=value=own');
    const second = ['a', 'b', 'c', 'd', 'e'].map((name) => configMap(name, `${name}2`));
    expect(await load(...second)).toEqual([]);
    expect(await kubectl(values)).toBe('edited c1 own e2');

    await kubectl('delete configmap drydock-course -n kube-system');
    await load(...second);
    expect(await kubectl(values)).toBe('a2 edited c1 own e2');
  }));

test('a failure names its cause, does not stop other objects, and is tried again', () =>
  inSandbox(async ({ load, kubectl }) => {
    const objects = [configMap('a', 'a1', 'campus'), configMap('b', 'b1')];
    expect(await load(...objects)).toEqual([expect.stringContaining('namespaces "campus" not found')]);
    expect(await kubectl('delete configmap b')).toContain('deleted');
    await kubectl('create namespace campus');
    expect(await load(...objects)).toEqual([]);
    expect(await kubectl('get configmaps -A -o name')).toMatch(/^(?!.*configmap\/b\n).*configmap\/a\n/s);
  }));

test('waits for what controllers provide, and changes built-in objects', () =>
  inSandbox(async ({ load, kubectl }) => {
    const versions = [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } }];
    const failures = await load(
      { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'campus' } },
      { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'default', labels: { term: 'autumn' } } },
      {
        apiVersion: 'apiextensions.k8s.io/v1',
        kind: 'CustomResourceDefinition',
        metadata: { name: 'labs.example.edu' },
        spec: { group: 'example.edu', scope: 'Namespaced', names: { plural: 'labs', kind: 'Lab' }, versions },
      },
      { apiVersion: 'example.edu/v1', kind: 'Lab', metadata: { name: 'one', namespace: 'campus' } },
      {
        apiVersion: 'v1',
        kind: 'Pod',
        metadata: { name: 'web', namespace: 'campus' },
        spec: { containers: [{ name: 'web', image: 'nginx' }] },
      },
    );
    expect(failures).toEqual([]);
    expect(await kubectl('get labs,pods -n campus -o name')).toBe('lab.example.edu/one\npod/web\n');
    expect(await kubectl('get namespaces -l term=autumn -o name')).toBe('namespace/default\n');
  }));
