// The client interface of the API server's storage layer: etcd v3's KV, watch and lease calls. It works with both
// Drydock's members and a real etcd.
//
// Keys and values are decoded UTF-8 (the API server stores JSON), except that encrypted values are byte strings.
// Revisions are numbers below 2^53.

export interface KeyValue {
  key: string;
  value: string;
  createRevision: number;
  modRevision: number;
  version: number;
  /** Lease id, "0" for none. */
  lease: string;
}

export interface RangeRequest {
  key: string;
  /** Exclusive end; prefixRangeEnd(key) for a prefix. Omit it to read one key. */
  rangeEnd?: string;
  limit?: number;
  /** The revision to read at. Omitted or 0: the latest. */
  revision?: number;
  serializable?: boolean;
  keysOnly?: boolean;
  countOnly?: boolean;
}

interface RangeResponse {
  /** The current revision when the request was served. */
  revision: number;
  kvs: KeyValue[];
  more: boolean;
  /** Keys in the whole range, regardless of limit. */
  count: number;
}

export type Compare =
  | {
      target: 'version' | 'createRevision' | 'modRevision';
      key: string;
      result: 'equal' | 'greater' | 'less' | 'notEqual';
      value: number;
    }
  | { target: 'value' | 'lease'; key: string; result: 'equal' | 'greater' | 'less' | 'notEqual'; value: string };

export type Op =
  | { type: 'put'; key: string; value: string; lease?: string; prevKv?: boolean }
  | { type: 'delete'; key: string; rangeEnd?: string; prevKv?: boolean }
  | ({ type: 'range' } & RangeRequest);

export interface OpResponse {
  /** The result of a range, or the previous pairs of a put or delete with `prevKv`. */
  kvs: KeyValue[];
  deleted?: number;
  more?: boolean;
  count?: number;
}

export interface TxnRequest {
  compare: Compare[];
  success: Op[];
  failure?: Op[];
}

interface TxnResponse {
  revision: number;
  succeeded: boolean;
  responses: OpResponse[];
}

export interface WatchRequest {
  key: string;
  rangeEnd?: string;
  /** Inclusive. 0 watches future events only. */
  startRevision: number;
  prevKv?: boolean;
  progressNotify?: boolean;
}

interface WatchEvent {
  type: 'put' | 'delete';
  /** For a delete: key and modRevision of the deletion; value empty. */
  kv: KeyValue;
  prevKv?: KeyValue;
}

/** A revision is never split across responses. One without events confirms creation or notifies of progress. */
export interface WatchResponse {
  revision: number;
  created: boolean;
  events: WatchEvent[];
}

/** An error with etcd's gRPC code and message. */
export class EtcdError extends Error {
  /** gRPC status code. */
  readonly code: number;
  /** With code 11 (OUT_OF_RANGE) on a watch: the compacted revision. */
  readonly compactRevision: number;

  constructor(code: number, message: string, compactRevision = 0) {
    super(message);
    this.name = 'EtcdError';
    this.code = code;
    this.compactRevision = compactRevision;
  }
}

export interface EtcdClient {
  range(request: RangeRequest, signal?: AbortSignal): Promise<RangeResponse>;
  txn(request: TxnRequest, signal?: AbortSignal): Promise<TxnResponse>;
  put(key: string, value: string, options?: { lease?: string }): Promise<{ revision: number }>;
  delete(key: string, rangeEnd?: string): Promise<{ revision: number; deleted: number }>;
  compact(revision: number): Promise<void>;
  /** The responding member's database size in bytes, including history. */
  sizeInUse(): Promise<number>;
  /** Yields in order until aborted. After an EtcdError or a network error, resume from the last revision + 1. */
  watch(request: WatchRequest, signal: AbortSignal): AsyncIterable<WatchResponse>;
  leaseGrant(ttlSeconds: number): Promise<{ id: string; ttl: number }>;
  leaseRevoke(id: string): Promise<void>;
  leaseKeepAliveOnce(id: string): Promise<{ ttl: number }>;
}
