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

/** Names up to five pods and otherwise counts them, which bounds the record. */
export const podDeletions = (pods: readonly { metadata: { name: string } }[]): PlannedWrite[] =>
  pods.length > 5
    ? [{ verb: 'delete', kind: 'Pod', count: pods.length }]
    : pods.map(({ metadata }) => ({ verb: 'delete', kind: 'Pod', name: metadata.name }));

export const podCreations = (count: number): PlannedWrite[] =>
  count > 0 ? [{ verb: 'create', kind: 'Pod', count }] : [];
