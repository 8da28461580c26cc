import { afterEach, expect, test, vi } from 'vitest';
import { fetchAt } from '../../../kubernetes/client/rest/at-revision.ts';
import { onSimulatedCluster, smallConfig } from '../../../lessons/testing/simulated.ts';
import { Workspace } from '../../app/workspace.ts';
import { createObjects } from './create-objects.ts';

afterEach(() => vi.unstubAllGlobals());

const configMap = (name: string) => ({
  file: 'objects.yaml',
  line: 1,
  object: { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, labels: { course: 'c' } } },
});

test("a page that is rewound to before the course's objects creates only those that the live cluster has never had", () => {
  vi.stubGlobal('location', { search: '' });
  const { commands, connection } = new Workspace({ kubectl: () => Promise.reject(new Error('not needed')) });
  return onSimulatedCluster(
    1,
    async (cluster, learner, rest) => {
      const kubectl = async (line: string) => (await learner.kubectl(line.split(' '), [])).stdout;
      const load = (...names: string[]) =>
        createObjects(names.map(configMap), { cluster, commands, rest, onStart() {} });
      connection.cluster = cluster;
      const { metadata } = await (await cluster.fetch('/api/v1/configmaps')).json();
      const start = { revision: Number(metadata.resourceVersion), time: cluster.clock.now() };
      expect(await load('deleted', 'kept')).toEqual([]);
      await kubectl('delete configmap deleted');

      const fetch = fetchAt((path, init) => cluster.fetch(path, init), start);
      connection.past = { ...start, processes: [], etcd: {}, cutOff: new Set(), fetch };
      expect(await load('deleted', 'kept', 'later')).toEqual([]);
      expect(await kubectl('get configmaps -l course -o name')).toBe('configmap/kept\nconfigmap/later\n');
      const shown = await connection.read('/api/v1/configmaps?labelSelector=course');
      expect(await shown.json()).toMatchObject({ items: [] });
    },
    smallConfig,
  );
});
