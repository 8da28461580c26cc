// Per-kind hooks for the generic registry, like upstream's RESTCreateStrategy, RESTUpdateStrategy and
// RESTDeleteStrategy.

import type { FieldErrorList } from '../../api/field-error.ts';
import type { KubeObject } from '../object.ts';
import type { RequestContext } from '../request/context.ts';

/** For subresources that update the object itself (status, resize, approval): resets other fields and validates. */
export interface SubresourceStrategy {
  prepare(object: KubeObject, old: KubeObject, context: RequestContext): void;
  validate?(object: KubeObject, old: KubeObject, warnings?: Set<string>): FieldErrorList;
}

export interface Strategy {
  /** Sets and clears fields before validation of a create. */
  prepareForCreate?(object: KubeObject, context: RequestContext): void;
  /** Sets and clears fields before validation of an update through the main endpoint. `old` must not be changed. */
  prepareForUpdate?(object: KubeObject, old: KubeObject, context: RequestContext): void;
  /** Prunes and defaults the stored object that an update starts from. Must not mutate `stored`. */
  afterRead?(stored: KubeObject): KubeObject;
  /** Last change before a write, after validation and admission. */
  beforeWrite?(object: KubeObject): void;
  /** Checks beyond those of the schema-driven validation. */
  validate?(object: KubeObject): FieldErrorList;
  validateStatus?(object: KubeObject, old: KubeObject, warnings?: Set<string>): FieldErrorList;
  validateUpdate?(object: KubeObject, old: KubeObject, warnings?: Set<string>): FieldErrorList;
  /** Allocates cluster-unique values (cluster IPs, node ports). Returns a rollback for a failed write. */
  beginCreate?(object: KubeObject, context: RequestContext): Promise<() => void>;
  beginUpdate?(object: KubeObject, old: KubeObject, context: RequestContext): Promise<() => void>;
  /** Runs after an update through the main endpoint has committed. */
  afterUpdate?(object: KubeObject, old: KubeObject): void;
  afterDelete?(object: KubeObject): void;
  /** The grace period in seconds, or undefined to delete immediately. `requested` is the client's value. */
  gracePeriod?(object: KubeObject, requested: number | undefined): number | undefined;
  /**
   * Marks an object with finalizers as terminating. It is a shallow copy, so fields are replaced and not mutated. The
   * default zeroes the grace period and bumps generation.
   */
  markForDeletion?(object: KubeObject, now: string): void;
  /** A finalizer that an object gets when its deletion begins. */
  cleanup?: string;
  /** Texts for Warning headers. */
  warnings?(object: KubeObject, old: KubeObject | undefined): string[];
  /** Replaces `warnings` for the status endpoint. */
  statusWarnings?(object: KubeObject, old: KubeObject): string[];
  /** metadata.generation starts at 1 and increments on changes outside metadata and status. 'once': stays 1. */
  generation?: boolean | 'once';
  /** Main endpoint ignores status, /status ignores the rest. */
  hasStatus?: boolean;
  /** A create may set the status, as nodes do when they register. */
  statusAtCreate?: boolean;
  /** Restores the fields of `old` that a status update may not change. The spec is always restored. */
  prepareStatusUpdate?(object: KubeObject, old: KubeObject): void;
  /** The strategies of the subresources, by name. */
  subresources?: Record<string, SubresourceStrategy>;
  /** A PUT creates the object if it does not exist. */
  allowCreateOnUpdate?: boolean;
  /** A PUT must carry a resourceVersion. */
  requireResourceVersion?: boolean;
  /** DELETE returns the deleted object instead of a Status. */
  returnDeletedObject?: boolean;
  /** The default propagationPolicy is Orphan (ReplicationController, Job). */
  orphanByDefault?: boolean;
  /** Selectable fields beyond metadata.name and metadata.namespace. */
  fields?(object: KubeObject): Record<string, string>;
}
