// Recent failures that components record for diagnoses. Upstream has neither endpoint. Times are cluster ms.

/** On the API server. Responds with ApiFailures. */
export const apiFailuresPath = '/debug/failures';

export interface Denial {
  user: string;
  groups: string[];
  /** The UID of the pod whose token was used. */
  pod?: string | undefined;
  /** The message of the Forbidden response. */
  message: string;
  time: number;
  count: number;
}

/** A field that a controller overwrote soon after a user had set it. */
export interface RevertedWrite {
  object: { kind: string; namespace?: string | undefined; name: string };
  uid: string;
  /** The UID of the object's controller. */
  ownerUid?: string | undefined;
  /** The object's generation afterwards. */
  generation?: number | undefined;
  field: string;
  /** The user name of the controller. */
  by: string;
  time: number;
}

export interface ApiFailures {
  /** Only requests that would still be denied. */
  denials: Denial[];
  reverts: RevertedWrite[];
}

/** On localhost in each pod of cluster DNS. Responds with Lookup[]. */
export const lookupsPort = 6053;

/** `trace` and `why` send from this source port and higher ones, which are above the kernel's ephemeral range. */
export const firstTracePort = 61000;

/** The latest query of one client for one name. */
export interface Lookup {
  from: string;
  name: string;
  code: string;
  time: number;
}
