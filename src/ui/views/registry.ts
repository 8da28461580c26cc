// The views of the cluster pane. Only the current one is loaded and mounted.

import type { Component } from 'svelte';
import { type AddonViewId, addonViews } from '../addons/registry.ts';
import { examMode, historyIsOff } from '../state/exam-mode.svelte.ts';
import type { Features } from '../state/features.ts';
import type { ViewId } from '../state/view-ids.ts';

type Dependencies = Pick<Features, 'connection' | 'layout' | 'lists'>;

interface ViewDefinition {
  title: string;
  description: string;
  /** Why this cluster cannot have the view, if so. */
  unavailable?: (page: Dependencies) => string | undefined;
  /** The cluster diagram has no loader: it is part of the first paint. */
  load?: () => Promise<{ default: Component<{ asText: boolean }> }>;
}

const needsTrace = ({ layout }: Dependencies) =>
  layout.window ? 'A remote cluster does not expose the internals of its components.' : undefined;

const needsHistory = (page: Dependencies) => (examMode.on ? historyIsOff : needsTrace(page));

const ofAddon = ({ needs, ...view }: (typeof addonViews)[number]): ViewDefinition => ({
  ...view,
  unavailable: (page) =>
    needsTrace(page) ?? (page.lists[needs.list].now.has(needs.key) ? undefined : `It needs the ${needs.addon} add-on.`),
});

export const views: Record<ViewId, ViewDefinition> = {
  cluster: {
    title: 'Cluster',
    description: 'The control plane, and the pods on each node',
  },
  objects: {
    title: 'Objects',
    description: 'Ownership, and desired versus actual state',
    load: () => import('./objects/ObjectsView.svelte'),
  },
  sequence: {
    title: 'Sequence',
    description: 'Requests and watch events after one action',
    unavailable: needsHistory,
    load: () => import('./sequence/SequenceView.svelte'),
  },
  scheduling: {
    title: 'Scheduling',
    description: 'How nodes were filtered and scored for a pod',
    unavailable: needsTrace,
    load: () => import('./scheduling/SchedulingView.svelte'),
  },
  network: {
    title: 'Network',
    description: 'The path of one connection, hop by hop',
    unavailable: ({ connection: { cluster }, layout }) => {
      if (layout.window) return 'Packets cannot be captured on the nodes of a remote cluster.';
      return cluster && !cluster.fetchNode ? 'Only the tab that runs the cluster can capture packets.' : undefined;
    },
    load: () => import('./network/NetworkView.svelte'),
  },
  raft: {
    title: 'Raft',
    description: 'Log replication and leader election in etcd',
    unavailable: (page) =>
      page.connection.usesExternalEtcd ? 'An external etcd does not expose its Raft log.' : needsTrace(page),
    load: () => import('./raft/RaftView.svelte'),
  },
  keys: {
    title: 'etcd keys',
    description: 'Keys, revisions, leases and compaction',
    unavailable: (page) =>
      needsHistory(page) ??
      (page.connection.cluster && !page.connection.cluster.fetchEtcd
        ? 'Only the tab that runs the cluster can reach etcd.'
        : undefined),
    load: () => import('./etcd-keys/KeysView.svelte'),
  },
  ...(Object.fromEntries(addonViews.map((view) => [view.id, ofAddon(view)])) as Record<AddonViewId, ViewDefinition>),
};

export const isAvailable = (id: ViewId, page: Dependencies): boolean => views[id].unavailable?.(page) === undefined;
