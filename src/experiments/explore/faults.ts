// The faults that an exploration tries, and the tokens that name a schedule of them.
//
// Invariant: a fault's ID depends only on the user's change during which it occurs, and on the request or event that it
// hits. It therefore names the same point in another run, also after the program has been edited.

import { fnvOffsetBasis, fnvPrime } from '../../base/lib/encoding/fnv.ts';

/** In the order in which they are tried. */
export const faultKinds = [
  'crash',
  'lost',
  'conflict',
  'error',
  'stale',
  'down',
  'skip',
  'older',
  'early',
  'replica',
] as const;
export type FaultKind = (typeof faultKinds)[number];

/** "2.lost.1k3f9x": the number of the user's change, the kind, and a hash of the point. */
export type FaultId = string;

/** The faults of one run, in the order in which they occur. */
export type Schedule = readonly FaultId[];

/** A request that changes something, or a call to a service outside the cluster. */
export interface WriteTarget {
  verb: string;
  /** "Database/db", or only the kind of an object that has no name yet. */
  object: string;
  subresource?: string | undefined;
}

/** A committed write. */
export interface ObjectEvent {
  type: 'creation' | 'update' | 'deletion';
  object: string;
}

/** A fault without `write` occurs while the program is idle. */
export type FaultDetails =
  | { kind: 'lost' | 'conflict' | 'error' | 'replica'; write: WriteTarget }
  | { kind: 'crash' | 'down' | 'early'; write?: WriteTarget }
  /** `event` is the first that the cache does not get. */
  | { kind: 'stale' | 'skip'; watched: string; event?: ObjectEvent | undefined }
  /** The view is from just before `event`, which occurred during the change with the number `during`. */
  | { kind: 'older'; event: ObjectEvent; during: number };

export type Fault = FaultDetails & {
  id: FaultId;
  /** How many of the user's changes had begun. */
  change: number;
  /** Cluster ms since the run started. */
  time: number;
  /** Of the program's call. Only a recorded run knows it. */
  line?: number | undefined;
};

export function faultId(change: number, kind: FaultKind, point: string): FaultId {
  let hash = fnvOffsetBasis;
  for (const character of point) hash = Math.imul(hash ^ character.charCodeAt(0), fnvPrime);
  return `${change}.${kind}.${(hash >>> 0).toString(36)}`;
}

export const kindOf = (id: FaultId) => id.split('.')[1] as FaultKind;

/** The token of the run without faults. */
const noFaults = 'none';
const idPattern = new RegExp(`^\\d+\\.(${faultKinds.join('|')})\\.[0-9a-z]+$`);

export const tokenOf = (schedule: Schedule): string => schedule.join('+') || noFaults;

export function parseToken(token: string): Schedule {
  if (token === noFaults) return [];
  const schedule = token.split('+');
  if (schedule.every((id) => idPattern.test(id))) return schedule;
  throw new Error(`"${token}" is not a token: copy it from the last line of a report, such as 2.crash.1k3f9x`);
}
