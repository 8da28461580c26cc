// Why an outcome was what it was: the field that decided it. A cause holds nothing that is particular to one
// experiment, such as a pod's name, so the cells that share it can be listed together. Its evidence is its cell.

import type { Json } from '../../../base/env/env.ts';
import type { CauseType, Location } from '../../../explain/causes/cause.ts';
import type { ObjectName } from '../scenario.ts';
import type { experimentCauses } from './types/index.ts';

/** Without a field, none of the user's decided the outcome. */
export interface DecidingField extends Location {
  /** The object to edit: a workload, never one of its pods. */
  object: ObjectName;
  /** What the API server filled in, if the field is not set. */
  defaultValue?: Json;
}

type Types = typeof experimentCauses;

export type CauseOf<Type extends keyof Types> = Type extends unknown
  ? DecidingField & { type: Type } & (Types[Type] extends CauseType<infer Details> ? Details : never)
  : never;

export type Cause = CauseOf<keyof Types>;
