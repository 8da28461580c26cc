// What a controller records about the objects of a reconcile, before it sends any request.

/** A write in the namespace of the reconciled object. */
export type PlannedWrite = {
  verb: 'create' | 'update' | 'delete';
  /** Qualified by its group if it is a custom resource. */
  kind: string;
  /** Absent if the name will be generated, or if the write stands for `count` dependents. */
  name?: string;
  count?: number;
  field?: string;
  from?: string | number;
  to?: string | number;
};

export type Access = {
  /** The kinds of the owned or selected objects that were read, besides the reconciled object itself. */
  reads?: string[];
  writes?: PlannedWrite[];
};

const maxNamedPods = 5;

/** Names a few pods and only counts more than that, which bounds the record. */
export const podDeletions = (pods: readonly { metadata: { name: string } }[]): PlannedWrite[] =>
  pods.length > maxNamedPods
    ? [{ verb: 'delete', kind: 'Pod', count: pods.length }]
    : pods.map(({ metadata }) => ({ verb: 'delete', kind: 'Pod', name: metadata.name }));

export const podCreations = (count: number): PlannedWrite[] =>
  count > 0 ? [{ verb: 'create', kind: 'Pod', count }] : [];
