// Stateless request validation (etcd's v3rpc), done once by the member that receives the request.

import { methods } from '../api/messages.ts';
import { protoSize, varintSize } from '../api/proto-size.ts';
import type { DeleteRangeRequest, PutRequest, RangeRequest, RequestOp, TxnRequest } from '../api/types.ts';
import { etcdError } from '../errors.ts';

/** Maximum operations per transaction branch (etcd's --max-txn-ops). */
const maxTxnOps = 128;
/** etcd's --max-request-bytes. */
export const maxRequestBytes = 1.5 * 1024 * 1024;

/** The protobuf overhead of an InternalRaftRequest: its header with an ID, and the request's tag. */
const envelopeBytes = 15;

const requestTypes = {
  put: methods['/v3/kv/put'].request,
  deleteRange: methods['/v3/kv/deleterange'].request,
  txn: methods['/v3/kv/txn'].request,
} as const;

/** Rejects a request that is too large for a log entry. */
export function checkSize(
  kind: keyof typeof requestTypes,
  request: PutRequest | DeleteRangeRequest | TxnRequest,
): void {
  const size = protoSize(requestTypes[kind], request as Record<string, unknown>);
  if (envelopeBytes + varintSize(size) + size > maxRequestBytes) throw etcdError('requestTooLarge');
}

/** An unknown sort target crashes etcd 3.4. It is rejected here as in later versions. */
export function checkRange(request: RangeRequest): void {
  if (!request.key) throw etcdError('emptyKey');
  if (typeof request.sortTarget === 'number') throw etcdError('invalidSortOption');
}

export function checkPut(request: PutRequest): void {
  if (!request.key) throw etcdError('emptyKey');
  if (request.ignoreValue && request.value) throw etcdError('valueProvided');
  if (request.ignoreLease && request.lease && request.lease !== '0') throw etcdError('leaseProvided');
}

export function checkDeleteRange(request: DeleteRangeRequest): void {
  if (!request.key) throw etcdError('emptyKey');
}

export function checkTxn(request: TxnRequest): void {
  checkOps(request, maxTxnOps);
  checkOverlap(request.success ?? []);
  checkOverlap(request.failure ?? []);
}

function checkOps(request: TxnRequest, maxOps: number): void {
  const widest = Math.max(request.compare?.length ?? 0, request.success?.length ?? 0, request.failure?.length ?? 0);
  if (widest > maxOps) throw etcdError('tooManyOps');
  for (const compare of request.compare ?? []) if (!compare.key) throw etcdError('emptyKey');
  for (const op of request.success ?? []) checkOp(op, maxOps - widest);
  for (const op of request.failure ?? []) checkOp(op, maxOps - widest);
}

function checkOp(op: RequestOp, maxOps: number): void {
  if (op.requestRange) checkRange(op.requestRange);
  else if (op.requestPut) checkPut(op.requestPut);
  else if (op.requestDeleteRange) checkDeleteRange(op.requestDeleteRange);
  else if (op.requestTxn) checkOps(op.requestTxn, maxOps);
  else throw etcdError('keyNotFound');
}

interface Interval {
  from: string;
  end: string;
}

/**
 * A transaction may not put a key twice, or both put and delete it; nested branches are mutually exclusive. As in etcd,
 * unbounded deletes and a nested delete after a nested put go undetected, and run in order.
 */
function checkOverlap(ops: RequestOp[]): { puts: Set<string>; deletes: Interval[] } {
  const puts = new Set<string>();
  const deletes: Interval[] = [];
  for (const op of ops) {
    if (!op.requestDeleteRange) continue;
    const { key = '', rangeEnd } = op.requestDeleteRange;
    deletes.push({ from: key, end: rangeEnd ? rangeEnd : `${key}\0` });
  }
  for (const op of ops) {
    if (!op.requestTxn) continue;
    const branches = [checkOverlap(op.requestTxn.success ?? []), checkOverlap(op.requestTxn.failure ?? [])];
    const branchPuts = new Set<string>();
    for (const branch of branches) {
      for (const key of branch.puts) {
        if (puts.has(key) || covered(deletes, key)) throw etcdError('duplicateKey');
        branchPuts.add(key);
      }
    }
    for (const key of branchPuts) puts.add(key);
    for (const branch of branches) deletes.push(...branch.deletes);
  }
  for (const op of ops) {
    if (!op.requestPut) continue;
    const key = op.requestPut.key ?? '';
    if (puts.has(key) || covered(deletes, key)) throw etcdError('duplicateKey');
    puts.add(key);
  }
  return { puts, deletes };
}

const covered = (intervals: Interval[], key: string) => intervals.some(({ from, end }) => key >= from && key < end);

const userInfo = /(?:[^/?#@]*@)?/.source;
const ipv6Host = /\[[0-9a-f:.]*\]/.source;
const otherHost = /[^\s:/?#@%^`{|}\\[\]]*/.source;
const queryOrFragment = /(?:[?#].*)?/.source;
const peerUrl = new RegExp(
  `^(?<scheme>https?|unixs?)(?<rest>://${userInfo}(?:${ipv6Host}|${otherHost}):\\d*${queryOrFragment})$`,
  'i',
);

/** Normalizes and sorts peer URLs. Throws memberBadUrls unless each is scheme://host:[port], with no path. */
export function readPeerUrls(urls: readonly string[] | undefined): string[] {
  if (!urls || urls.length === 0) throw etcdError('memberBadUrls');
  return urls
    .map((url) => {
      const { scheme, rest } = peerUrl.exec(url.trim())?.groups ?? {};
      if (!scheme) throw etcdError('memberBadUrls');
      return scheme.toLowerCase() + rest;
    })
    .sort();
}
