// Read-only resources that are computed on request instead of stored.

import type { ResourceInfo } from '../registry/resource.ts';
import { nodeMetrics, podMetrics } from '../resourcemetrics/reader.ts';
import { metricsGroup } from '../resourcemetrics/resources.ts';
import type { Core } from '../server/core.ts';
import type { Entry } from '../storage/entry.ts';
import { componentStatus, componentStatuses } from './component-statuses.ts';
import type { Selection } from './selection.ts';

type Dependencies = Pick<Core, 'env' | 'config' | 'store' | 'summaries'>;

export interface UnstoredReader {
  /** Returns undefined if not found. */
  get(core: Dependencies, namespace: string, name: string): Promise<Entry | undefined>;
  /** Sorted by namespace and name. */
  list(core: Dependencies, namespace: string, selection: Selection): Promise<Entry[]>;
}

const named = (name: string): Selection => ({
  all: false,
  name,
  key: name,
  matches: ({ metadata }) => metadata.name === name,
});

const listed = (list: UnstoredReader['list']): UnstoredReader => ({
  list,
  get: async (core, namespace, name) => (await list(core, namespace, named(name)))[0],
});

const readers: Record<string, UnstoredReader> = {
  componentstatuses: {
    get: (core, _, name) => componentStatus(core, name),
    list: async (core, _, selection) =>
      (await componentStatuses(core)).filter(({ object }) => selection.matches(object)),
  },
  [`nodes.${metricsGroup}`]: listed((core, _, selection) => nodeMetrics(core, selection)),
  [`pods.${metricsGroup}`]: listed(podMetrics),
};

/** Returns undefined for resources that are stored in etcd. */
export const unstoredReaderOf = ({ group, resource }: ResourceInfo): UnstoredReader | undefined =>
  readers[group === '' ? resource : `${resource}.${group}`];
