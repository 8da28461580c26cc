// Handlers for the v3 API's unary calls. See watch-stream.ts for watches, and concurrency.ts for locks and elections.

import { loadModule } from '../../../base/env/load-module.ts';
import { randomHex } from '../../../base/env/random.ts';
import type {
  AlarmRequest,
  CompactionRequest,
  DeleteRangeRequest,
  HashKvRequest,
  HeaderResponse,
  LeaseGrantRequest,
  LeaseId,
  LeaseTimeToLiveRequest,
  LeaseTimeToLiveResponse,
  MemberAddRequest,
  MemberChangeResponse,
  MemberUpdateRequest,
  PutRequest,
  RangeRequest,
  RangeResponse,
  RequestOp,
  ResponseHeader,
  TxnRequest,
} from '../api/types.ts';
import { EtcdError } from '../client/types.ts';
import { etcdError, grpc } from '../errors.ts';
import { maxLeaseTtl } from '../lease/lessor.ts';
import { authCalls } from './auth.ts';
import type { Backend } from './backend.ts';
import { isReadOnly, isSerializable, range, txn } from './txn.ts';
import { checkDeleteRange, checkPut, checkRange, checkSize, checkTxn, readPeerUrls } from './validate.ts';

/** Bytes of overhead that etcd's quota counts for a lease and for a put. */
const leaseOverhead = 64;
const kvOverhead = 256;

type RpcResponse = { header?: ResponseHeader };
type Call = (backend: Backend, request: never, signal: AbortSignal) => Promise<RpcResponse>;

/** Fills in the response header, preserving the revision at which the request was served. */
function complete<T extends RpcResponse>(backend: Backend, response: T): T {
  response.header = backend.header(response.header?.revision);
  return response;
}

async function doRange(backend: Backend, request: RangeRequest): Promise<RangeResponse> {
  checkRange(request);
  if (!request.serializable) await backend.readIndex();
  return complete(backend, range(backend.state.store, request));
}

async function refuseIfFull(backend: Backend, bytes: number): Promise<void> {
  if (!backend.overQuota(bytes)) return;
  await backend.raiseAlarm({ memberID: backend.header().memberId, alarm: 'NOSPACE' });
  throw etcdError('noSpace');
}

const putCost = (request: PutRequest) => (request.key?.length ?? 0) + (request.value?.length ?? 0) + kvOverhead;

async function doPut(backend: Backend, request: PutRequest): Promise<RpcResponse> {
  checkPut(request);
  checkSize('put', request);
  await refuseIfFull(backend, putCost(request));
  return complete(backend, await backend.propose({ put: request }));
}

async function doDeleteRange(backend: Backend, request: DeleteRangeRequest): Promise<RpcResponse> {
  checkDeleteRange(request);
  checkSize('deleteRange', request);
  return complete(backend, await backend.propose({ deleteRange: request }));
}

function opCost({ requestPut, requestTxn }: RequestOp): number {
  if (requestPut) return putCost(requestPut);
  return requestTxn ? txnCost(requestTxn) : 0;
}

function txnCost(request: TxnRequest): number {
  const branch = (ops: RequestOp[] = []) => ops.reduce((sum, op) => sum + opCost(op), 0);
  return Math.max(branch(request.success), branch(request.failure));
}

async function doTxn(backend: Backend, request: TxnRequest): Promise<RpcResponse> {
  checkTxn(request);
  if (isReadOnly(request)) {
    if (!isSerializable(request)) await backend.readIndex();
    return complete(backend, txn(backend.state.store, backend.state.lessor, request));
  }
  checkSize('txn', request);
  const bytes = txnCost(request);
  if (bytes > 0) await refuseIfFull(backend, bytes);
  return complete(backend, await backend.propose({ txn: request }));
}

async function doCompact(backend: Backend, request: CompactionRequest): Promise<RpcResponse> {
  return complete(backend, await backend.propose({ compaction: { revision: request.revision ?? 0 } }));
}

/** The shortest lease etcd grants with its default election timeout, seconds. */
const minLeaseTtl = 2;

async function doLeaseGrant(backend: Backend, request: LeaseGrantRequest): Promise<RpcResponse> {
  const ttl = request.TTL ?? 0;
  if (ttl > maxLeaseTtl) throw etcdError('leaseTtlTooLarge');
  await refuseIfFull(backend, leaseOverhead);
  const requested = request.ID ?? '0';
  const ID = requested !== '0' ? requested : newLeaseId(backend);
  return complete(backend, await backend.propose({ leaseGrant: { ID, TTL: Math.max(ttl, minLeaseTtl) } }));
}

/** A random positive 63-bit integer. */
function newLeaseId(backend: Backend): string {
  return BigInt.asUintN(63, BigInt(`0x${randomHex(backend.random, 16)}`) | 1n).toString();
}

async function doLeaseRevoke(backend: Backend, request: LeaseId): Promise<RpcResponse> {
  return complete(backend, await backend.propose({ leaseRevoke: { ID: request.ID ?? '0' } }));
}

const nobodyLeads = (backend: Backend) => (backend.status().leader ?? '0') === '0';

/** Converts the timeout of a leader-only call to noLeader if there is still no leader. */
export async function byLeader<T>(backend: Backend, requested: Promise<T>): Promise<T> {
  try {
    return await requested;
  } catch (error) {
    const timedOut = error instanceof EtcdError && error.message === etcdError('timeout').message;
    throw timedOut && nobodyLeads(backend) ? etcdError('noLeader') : error;
  }
}

async function doTimeToLive(backend: Backend, request: LeaseTimeToLiveRequest): Promise<LeaseTimeToLiveResponse> {
  const ID = request.ID ?? '0';
  const lease = await byLeader(backend, backend.leaseRemaining(ID));
  const response: LeaseTimeToLiveResponse = { ID, TTL: lease ? lease.remaining : -1 };
  if (lease) response.grantedTTL = lease.granted;
  if (lease && request.keys && lease.keys.length > 0) response.keys = lease.keys;
  return complete(backend, response);
}

async function doLeases(backend: Backend): Promise<RpcResponse> {
  // On a follower every expiry is Infinity, which cannot be subtracted from itself.
  const byExpiry = backend.state.lessor.list().sort((a, b) => (a.expiry === b.expiry ? 0 : a.expiry - b.expiry));
  const leases = byExpiry.map((lease) => ({ ID: lease.id }));
  return complete(backend, { header: {}, leases });
}

/** As in etcd, membership responses have no revision in their header. */
function clusterResponse(backend: Backend, response: MemberChangeResponse): MemberChangeResponse {
  const { revision: _, ...header } = backend.header();
  const { members } = response;
  if (!members) return { ...response, header };
  // An added member has no name until it starts.
  const shown = members.map((known) => (known.clientURLs?.length ? known : { ...known, name: '' }));
  return { ...response, members: shown, header };
}

async function doMemberAdd(backend: Backend, request: MemberAddRequest): Promise<RpcResponse> {
  const peerURLs = readPeerUrls(request.peerURLs);
  if (nobodyLeads(backend)) throw etcdError('unhealthy');
  const isLearner = request.isLearner === true;
  return clusterResponse(backend, await backend.changeMember({ type: 'add', peerURLs, isLearner }));
}

/** Rejects invalid URLs, which crash etcd 3.4. */
async function doMemberUpdate(backend: Backend, request: MemberUpdateRequest): Promise<RpcResponse> {
  const { ID = '0' } = request;
  if (!backend.members().some((member) => member.ID === ID)) throw etcdError('memberNotFound');
  const peerURLs = readPeerUrls(request.peerURLs);
  return clusterResponse(backend, await backend.changeMember({ type: 'update', ID, peerURLs }));
}

async function doMemberChange(backend: Backend, type: 'remove' | 'promote', request: LeaseId): Promise<RpcResponse> {
  return clusterResponse(backend, await byLeader(backend, backend.changeMember({ type, ID: request.ID ?? '0' })));
}

/** As in etcd, even listing alarms goes through the log. */
async function doAlarm(backend: Backend, request: AlarmRequest): Promise<RpcResponse> {
  return backend.propose({ alarm: request });
}

async function doHash(backend: Backend): Promise<RpcResponse> {
  return complete(backend, { header: {}, hash: backend.state.hash().hash } as RpcResponse);
}

async function doHashKv(backend: Backend, request: HashKvRequest): Promise<RpcResponse> {
  const { hash, compactRevision } = backend.state.hash(request.revision ?? 0);
  const response = { header: {}, hash, compactRevision: Math.max(0, compactRevision) };
  return complete(backend, response);
}

async function doMoveLeader(backend: Backend, request: { targetID?: string }): Promise<HeaderResponse> {
  await backend.moveLeader(request.targetID ?? '0');
  return {};
}

/** Loaded on demand, because Kubernetes uses neither locks nor elections. */
export const loadConcurrency = () => loadModule(() => import('./concurrency.ts'));

/** etcd's lock and election services use an internal client, so their errors lose the gRPC code. */
function viaClient(name: 'lock' | 'unlock' | 'campaign' | 'proclaim' | 'leader' | 'resign'): Call {
  return async (backend, request, signal) => {
    try {
      return await (await loadConcurrency())[name](backend, request, signal);
    } catch (error) {
      throw error instanceof EtcdError ? new EtcdError(grpc.unknown, error.message) : error;
    }
  };
}

/** Unary calls by path. */
export const calls: Record<string, Call> = {
  '/v3/kv/range': (backend, request: RangeRequest) => doRange(backend, request),
  '/v3/kv/put': (backend, request: PutRequest) => doPut(backend, request),
  '/v3/kv/deleterange': (backend, request: DeleteRangeRequest) => doDeleteRange(backend, request),
  '/v3/kv/txn': (backend, request: TxnRequest) => doTxn(backend, request),
  '/v3/kv/compaction': (backend, request: CompactionRequest) => doCompact(backend, request),
  '/v3/lease/grant': (backend, request: LeaseGrantRequest) => doLeaseGrant(backend, request),
  '/v3/lease/revoke': (backend, request: LeaseId) => doLeaseRevoke(backend, request),
  '/v3/lease/timetolive': (backend, request: LeaseTimeToLiveRequest) => doTimeToLive(backend, request),
  '/v3/lease/leases': (backend) => doLeases(backend),
  '/v3/cluster/member/list': async (backend) => clusterResponse(backend, { members: backend.members() }),
  '/v3/cluster/member/add': (backend, request: MemberAddRequest) => doMemberAdd(backend, request),
  '/v3/cluster/member/remove': (backend, request: LeaseId) => doMemberChange(backend, 'remove', request),
  '/v3/cluster/member/update': (backend, request: MemberUpdateRequest) => doMemberUpdate(backend, request),
  '/v3/cluster/member/promote': (backend, request: LeaseId) => doMemberChange(backend, 'promote', request),
  '/v3/maintenance/alarm': (backend, request: AlarmRequest) => doAlarm(backend, request),
  '/v3/maintenance/status': async (backend) => complete(backend, backend.status()),
  '/v3/maintenance/defragment': async (backend) => {
    backend.state.store.defragment();
    return {};
  },
  '/v3/maintenance/hash': (backend) => doHash(backend),
  '/v3/maintenance/hashkv': (backend, request: HashKvRequest) => doHashKv(backend, request),
  '/v3/maintenance/transfer-leadership': (backend, request: { targetID?: string }) => doMoveLeader(backend, request),
  '/v3/lock/lock': viaClient('lock'),
  '/v3/lock/unlock': viaClient('unlock'),
  '/v3/election/campaign': viaClient('campaign'),
  '/v3/election/proclaim': viaClient('proclaim'),
  '/v3/election/leader': viaClient('leader'),
  '/v3/election/resign': viaClient('resign'),
  ...authCalls,
};
