// The IDs of the cluster pane's views, as `?show=` and a lesson's `show:` links name them.

const addonViewIds = ['autoscaling', 'mesh'] as const;

export const viewIds = [
  'cluster',
  'objects',
  'sequence',
  'scheduling',
  'network',
  'raft',
  'keys',
  ...addonViewIds,
] as const;

export type ViewId = (typeof viewIds)[number];

export const isViewId = (word: string): word is ViewId => viewIds.some((id) => id === word);
