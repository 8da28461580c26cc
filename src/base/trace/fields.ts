// Reads the fields that the records of several gates share, and the free-form observations of controllers.

import type { Json } from '../env/env.ts';
import type { TraceRecord } from '../env/trace.ts';
import { isObject } from '../lib/is-object.ts';

/** The user who sent the request, if the API server made this record. */
export const userOf = ({ gate, detail }: TraceRecord): string | undefined =>
  gate === 'request' || gate === 'write' || gate === 'committed' ? detail.user : undefined;

/** The verb of the request, if the API server made this record. */
export const verbOf = ({ gate, detail }: TraceRecord): string | undefined =>
  gate === 'request' || gate === 'write' || gate === 'committed' ? detail.verb : undefined;

/** The controller that took this step, if one did. */
export const controllerOf = ({ gate, detail }: TraceRecord): string | undefined =>
  gate === 'dequeue' || gate === 'reconcile' ? detail?.controller : undefined;

/** The error message, if this step failed. */
export const errorOf = ({ gate, detail }: TraceRecord): string | undefined =>
  gate === 'sync pod' || gate === 'runtime' || gate === 'process' ? detail?.error : undefined;

/** Named values that a controller observed. Users' programs choose their own, so check a value's type before use. */
export type Observations = Readonly<Record<string, Json>>;

/** What a reconcile observed. It is empty at other gates, and if a user's program recorded a list or a scalar. */
export function observationsOf(record: TraceRecord | undefined): Observations {
  return record?.gate === 'reconcile' && isObject(record.saw) ? record.saw : {};
}
