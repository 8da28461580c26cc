// A recorded failure that involves an object. Sources collect evidence; rules only explain it.

import type { Pod } from '../../kubernetes/api/generated/types.ts';
import type { Cause } from '../causes/cause.ts';
import type { ClusterReader, KubeObject } from '../cluster-reader.ts';
import type { Explanation, ObjectKey } from '../explanation.ts';

export interface RecordedFailure {
  source: 'proxy' | 'dns' | 'connection' | 'probe' | 'api' | 'log' | 'write';
  /** What was recorded, as a sentence without inference. */
  text: string;
  /** The latest occurrence, in cluster ms, if the record has a time. */
  time?: number;
  count?: number;
  /** The subject's own pod opened the connection. */
  outbound?: boolean;
  /** The object behind the failure: the Service that was dialled, the owner that reverted a write. */
  about?: ObjectKey;
  /** The log that has the record. `filter` is plain text that the line contains. */
  log?: { namespace: string; pod: string; container: string; filter?: string };
  /** Set if a rule knows the cause. */
  cause?: Cause;
}

export interface Collected {
  failures: RecordedFailure[];
  /** Recorded failures that are no sign of a fault now, as sentences. */
  facts?: string[];
  /** What was read, as noun phrases: "the sidecars' access logs". Empty if the source does not apply. */
  checked: string[];
  /** Recent requests or connections that involve the object, failed or not, if this source can count them. */
  traffic?: number;
}

export interface Subject {
  /** Qualified: "Route.serving.knative.dev". */
  kind: string;
  object: KubeObject;
  /** The pods that the object is, owns or selects. */
  pods: readonly Pod[];
}

/** With the state that the checks of its kind found. */
export type DiagnosedObject = Subject & Pick<Explanation, 'state'>;

export type EvidenceSource = (reader: ClusterReader, subject: Subject) => Promise<Collected>;

/** Older records are not reported. */
export const evidenceWindowMs = 10 * 60_000;
