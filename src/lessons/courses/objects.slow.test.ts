import { expect, test } from 'vitest';
import { sleep } from '../../base/env/clock.ts';
import type { KubeObject } from '../../tools/kubectl/object.ts';
import { onSimulatedCluster, smallConfig } from '../testing/simulated.ts';
import { createCourseObjects, type ObjectHost } from './objects.ts';

const configMap = (name: string, value: string, namespace?: string): KubeObject => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name, ...(namespace && { namespace }) },
  data: { value },
});

interface Sandbox {
  cluster: ObjectHost['cluster'];
  wait(milliseconds: number): Promise<void>;
  /** Like `load`, and calls `hook` after each object has been applied. */
  loadWith(hook: (name: string) => Promise<void>, ...objects: KubeObject[]): Promise<string[]>;
  /** Resolves to the errors. */
  load(...objects: KubeObject[]): Promise<string[]>;
  kubectl(line: string): Promise<string>;
}

const inSandbox = (work: (sandbox: Sandbox) => Promise<void>) =>
  onSimulatedCluster(
    1,
    (cluster, commands, rest) => {
      const loadWith: Sandbox['loadWith'] = async (hook, ...objects) => {
        const entries = objects.map((object) => ({ file: 'cluster/a, b.yaml', line: 1, object }));
        const kubectl: typeof commands.kubectl = async (args, files) => {
          const output = await commands.kubectl(args, files);
          if (args[0] === 'apply') await hook(JSON.parse(files[0]!.text).metadata.name);
          return output;
        };
        const outcomes = await createCourseObjects(entries, { cluster, commands: { ...commands, kubectl }, rest });
        return outcomes.filter(({ isCreated }) => !isCreated).map(({ output }) => output);
      };
      return work({
        cluster,
        wait: (milliseconds) => sleep(cluster.simulation, milliseconds),
        loadWith,
        load: (...objects) => loadWith(async () => {}, ...objects),
        async kubectl(line) {
          const { stdout, stderr } = await commands.kubectl(line.split(' '), []);
          return stdout + stderr;
        },
      });
    },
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

test('with a record of format 1, as 0.7 writes it, deleted objects stay deleted and a new one is created', () =>
  inSandbox(async ({ load, kubectl }) => {
    const created = [
      'core/ConfigMap/default/a\n',
      'core/Namespace/default/campus\n',
      'networking.k8s.io/NetworkPolicy/kube-public/deny\n',
    ].join('');
    await kubectl(`create configmap drydock-course -n kube-system --from-literal=created=${created}`);
    const failures = await load(
      configMap('a', 'deleted'),
      { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'campus' } },
      {
        apiVersion: 'networking.k8s.io/v1',
        kind: 'NetworkPolicy',
        metadata: { name: 'deny', namespace: 'kube-public' },
        spec: { podSelector: {} },
      },
      configMap('b', 'new'),
    );
    expect(failures).toEqual([]);
    expect(await kubectl('get configmaps a b --ignore-not-found -o name')).toBe('configmap/b\n');
    expect(await kubectl('get namespace/campus networkpolicy/deny -n kube-public --ignore-not-found')).toBe('');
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

test('an object that is deleted during a slow load stays deleted after a reload interrupts the load', () =>
  inSandbox(async ({ load, loadWith, kubectl, wait }) => {
    const objects = ['a', 'b', 'c', 'd'].map((name) => configMap(name, name));
    const interrupted = loadWith(
      async (name) => {
        if (name === 'c') throw new Error('reloaded');
        await wait(2000);
        if (name === 'b') await kubectl('delete configmap a');
      },
      ...objects,
    );
    await expect(interrupted).rejects.toThrow('reloaded');
    expect(await load(...objects)).toEqual([]);
    expect(await kubectl(values)).toBe('b c d');
  }));

test('objects are recorded although the API server was down right after their creation', () =>
  inSandbox(async ({ cluster, load, loadWith, kubectl, wait }) => {
    const objects = [configMap('a', 'a'), configMap('b', 'b'), configMap('c', 'c')];
    const apiServer = cluster.processes().find(({ role }) => role === 'kube-apiserver')!.name;
    const failures = await loadWith(
      async (name) => {
        if (name !== 'c') return;
        cluster.faults.kill(apiServer);
        void wait(60_000).then(() => cluster.faults.start(apiServer));
      },
      ...objects,
    );
    expect(failures).toEqual([]);
    await kubectl('delete configmap a');
    await load(...objects);
    expect(await kubectl(values)).toBe('b c');
  }));
