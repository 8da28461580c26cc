// The etcd client. It uses the v3 JSON gateway of Drydock's members or a real etcd, or in-process calls (direct.ts).
//
// Over HTTP it negotiates the plain encoding (server/http.ts), and falls back to the gateway's. Reads fail over to the
// next endpoint; a write with an unknown outcome is never retried. Keys and values are sent as UTF-8.

import type { Clock } from '../../../base/env/clock.ts';
import type { Random } from '../../../base/env/random.ts';
import type * as wire from '../api/types.ts';
import { bytesToUtf8, isEncrypted, utf8ToBytes, valueToBytes } from '../bytes.ts';
import { grpc } from '../errors.ts';
import { HttpTransport, type Transport } from './transport.ts';
import {
  type Compare,
  type EtcdClient,
  EtcdError,
  type KeyValue,
  type Op,
  type OpResponse,
  type RangeRequest,
  type TxnRequest,
  type WatchRequest,
  type WatchResponse,
} from './types.ts';

export interface EtcdClientConfig {
  /** "http://etcd-1:2379", ... */
  endpoints: string[];
  fetch: (input: string, init?: RequestInit) => Promise<Response>;
  clock: Clock;
  random: Random;
}

/** Creates a client that starts at a random endpoint and fails over to the others. */
export function createEtcdClient(config: EtcdClientConfig): EtcdClient {
  return new TransportedClient(new HttpTransport(config));
}

/** Implements the client API on any transport. */
export class TransportedClient implements EtcdClient {
  private readonly transport: Transport;

  constructor(transport: Transport) {
    this.transport = transport;
  }

  async range(request: RangeRequest, signal?: AbortSignal) {
    const response = await this.transport.call<wire.RangeResponse>('/v3/kv/range', toRange(request), {
      retry: true,
      signal,
    });
    return {
      revision: response.header?.revision ?? 0,
      kvs: (response.kvs ?? []).map(response.ascii ? fromAscii : fromKeyValue),
      more: response.more ?? false,
      count: response.count ?? 0,
    };
  }

  async txn(request: TxnRequest, signal?: AbortSignal) {
    const body: wire.TxnRequest = {
      compare: request.compare.map(toCompare),
      success: request.success.map(toOp),
    };
    if (request.failure) body.failure = request.failure.map(toOp);
    const isReadOnly = [...request.success, ...(request.failure ?? [])].every((op) => op.type === 'range');
    const response = await this.transport.call<wire.TxnResponse>('/v3/kv/txn', body, { retry: isReadOnly, signal });
    return {
      revision: response.header?.revision ?? 0,
      succeeded: response.succeeded ?? false,
      responses: (response.responses ?? []).map(fromOp),
    };
  }

  async put(key: string, value: string, options: { lease?: string } = {}) {
    const request: wire.PutRequest = { key: utf8ToBytes(key), value: valueToBytes(value) };
    if (options.lease) request.lease = options.lease;
    const response = await this.transport.call<wire.PutResponse>('/v3/kv/put', request);
    return { revision: response.header?.revision ?? 0 };
  }

  async delete(key: string, rangeEnd?: string) {
    const request: wire.DeleteRangeRequest = { key: utf8ToBytes(key) };
    if (rangeEnd !== undefined) request.rangeEnd = utf8ToBytes(rangeEnd);
    const response = await this.transport.call<wire.DeleteRangeResponse>('/v3/kv/deleterange', request);
    return { revision: response.header?.revision ?? 0, deleted: response.deleted ?? 0 };
  }

  async compact(revision: number) {
    await this.transport.call('/v3/kv/compaction', { revision });
  }

  async sizeInUse() {
    const response = await this.transport.call<wire.StatusResponse>('/v3/maintenance/status', {}, { retry: true });
    return response.dbSizeInUse ?? 0;
  }

  async *watch(request: WatchRequest, signal: AbortSignal): AsyncGenerator<WatchResponse> {
    const create: wire.WatchCreateRequest = {
      key: utf8ToBytes(request.key),
      startRevision: request.startRevision,
      prevKv: request.prevKv,
      progressNotify: request.progressNotify,
    };
    if (request.rangeEnd !== undefined) create.rangeEnd = utf8ToBytes(request.rangeEnd);
    const stream = this.transport.stream<wire.WatchResponse>('/v3/watch', { createRequest: create }, signal);
    for await (const response of stream) {
      if (response.canceled) throw cancelled(response);
      yield {
        revision: response.header?.revision ?? 0,
        created: response.created ?? false,
        events: (response.events ?? []).map((event) => {
          const kv = fromKeyValue(event.kv ?? { key: '' });
          const type = event.type === 'DELETE' ? 'delete' : 'put';
          return event.prevKv ? { type, kv, prevKv: fromKeyValue(event.prevKv) } : { type, kv };
        }),
      };
    }
    if (!signal.aborted) throw new TypeError('watch stream ended');
  }

  async leaseGrant(ttlSeconds: number) {
    const response = await this.transport.call<wire.LeaseGrantResponse>('/v3/lease/grant', { TTL: ttlSeconds });
    return { id: response.ID ?? '0', ttl: response.TTL ?? 0 };
  }

  async leaseRevoke(id: string) {
    await this.transport.call('/v3/lease/revoke', { ID: id });
  }

  async leaseKeepAliveOnce(id: string) {
    const controller = new AbortController();
    const responses = this.transport.stream<wire.LeaseKeepAliveResponse>(
      '/v3/lease/keepalive',
      { ID: id },
      controller.signal,
    );
    for await (const response of responses) {
      controller.abort();
      if (!response.TTL) throw new EtcdError(grpc.notFound, 'etcdserver: requested lease not found');
      return { ttl: response.TTL };
    }
    throw new TypeError('keep-alive stream ended');
  }
}

function cancelled(response: wire.WatchResponse): EtcdError {
  if (response.compactRevision)
    return new EtcdError(
      grpc.outOfRange,
      'etcdserver: mvcc: required revision has been compacted',
      response.compactRevision,
    );
  return new EtcdError(grpc.unavailable, response.cancelReason ?? 'etcdserver: watch canceled');
}

function toRange(request: RangeRequest): wire.RangeRequest {
  const out: wire.RangeRequest = { key: utf8ToBytes(request.key) };
  if (request.rangeEnd !== undefined) out.rangeEnd = utf8ToBytes(request.rangeEnd);
  if (request.limit) out.limit = request.limit;
  if (request.revision) out.revision = request.revision;
  if (request.serializable) out.serializable = true;
  if (request.keysOnly) out.keysOnly = true;
  if (request.countOnly) out.countOnly = true;
  return out;
}

const results = { equal: 'EQUAL', greater: 'GREATER', less: 'LESS', notEqual: 'NOT_EQUAL' } as const;

function toCompare(compare: Compare): wire.Compare {
  const key = utf8ToBytes(compare.key);
  const result = results[compare.result];
  switch (compare.target) {
    case 'version':
      return { key, result, target: 'VERSION', version: compare.value };
    case 'createRevision':
      return { key, result, target: 'CREATE', createRevision: compare.value };
    case 'modRevision':
      return { key, result, target: 'MOD', modRevision: compare.value };
    case 'lease':
      return { key, result, target: 'LEASE', lease: compare.value };
    case 'value':
      return { key, result, target: 'VALUE', value: valueToBytes(compare.value) };
  }
}

function toOp(op: Op): wire.RequestOp {
  if (op.type === 'range') return { requestRange: toRange(op) };
  const key = utf8ToBytes(op.key);
  if (op.type === 'put') {
    const requestPut: wire.PutRequest = { key, value: valueToBytes(op.value) };
    if (op.lease) requestPut.lease = op.lease;
    if (op.prevKv) requestPut.prevKv = true;
    return { requestPut };
  }
  const requestDeleteRange: wire.DeleteRangeRequest = { key };
  if (op.rangeEnd !== undefined) requestDeleteRange.rangeEnd = utf8ToBytes(op.rangeEnd);
  if (op.prevKv) requestDeleteRange.prevKv = true;
  return { requestDeleteRange };
}

function fromOp(op: wire.ResponseOp): OpResponse {
  if (op.responsePut) return { kvs: op.responsePut.prevKv ? [fromKeyValue(op.responsePut.prevKv)] : [] };
  if (op.responseDeleteRange)
    return {
      kvs: (op.responseDeleteRange.prevKvs ?? []).map(fromKeyValue),
      deleted: op.responseDeleteRange.deleted ?? 0,
    };
  const range = op.responseRange ?? {};
  return { kvs: (range.kvs ?? []).map(fromKeyValue), more: range.more ?? false, count: range.count ?? 0 };
}

function fromKeyValue(kv: wire.KeyValue): KeyValue {
  const pair = fromAscii(kv);
  pair.key = bytesToUtf8(pair.key);
  if (!isEncrypted(pair.value)) pair.value = bytesToUtf8(pair.value);
  return pair;
}

function fromAscii(kv: wire.KeyValue): KeyValue {
  return {
    key: kv.key,
    value: kv.value ?? '',
    createRevision: kv.createRevision ?? 0,
    modRevision: kv.modRevision ?? 0,
    version: kv.version ?? 0,
    lease: kv.lease ?? '0',
  };
}
