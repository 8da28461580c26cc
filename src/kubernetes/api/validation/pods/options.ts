// Options for validating a pod spec (pkg/api/pod: GetValidationOptionsFromPodSpecAndMeta).
//
// Checks that upstream tightened later are ratcheted: an update may keep an invalid value that the old spec has.

import type { ObjectMeta, PodSpec } from '../../generated/types.ts';

export interface PodOptions {
  /** A Pod, not a template in another kind. */
  readonly isPod?: boolean;
  /** The pod's metadata. Not set for templates. */
  readonly metadata?: ObjectMeta;
  /** The spec and the annotations before an update. */
  readonly old?: PodSpec;
  readonly oldAnnotations?: Record<string, string>;
}

/** Whether the old spec already had the violation. */
export const hadViolation = ({ old }: PodOptions, has: (spec: PodSpec) => boolean): boolean =>
  old !== undefined && has(old);
