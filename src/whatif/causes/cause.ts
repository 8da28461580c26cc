// Why an outcome was what it was: the field that decided it.

import type { Json } from '../../env/env.ts';
import type { ObjectName } from '../scenario.ts';

interface DecidingField {
  object: ObjectName;
  /** A path in the object, such as spec.replicas. */
  field: string;
  /** Omitted if the field is not set. */
  value?: Json;
}

export type Cause = DecidingField & { type: 'singleReplica' };
