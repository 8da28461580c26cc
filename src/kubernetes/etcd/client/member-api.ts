// Typed calls to one member. Unlike the API server's client, it never retries, fails over or uses a timer, so it shows
// that member's own response and works while the cluster is paused.
//
// Keys and values are byte strings (../bytes.ts). As in proto3, responses omit fields that have their zero value.

import { linesOf } from '../../../base/lib/async/lines.ts';
import { methods, type Path } from '../api/messages.ts';
import { plainType } from '../api/plain.ts';
import { encode } from '../api/schema.ts';
import type * as wire from '../api/types.ts';
import { readLine, readResponse } from './transport.ts';

export type MemberFetch = (path: string, init: RequestInit) => Promise<Response>;
export type MemberApi = ReturnType<typeof memberApi>;

/** Calls reject with etcd's error, or with a TypeError if the member is down. */
export function memberApi(fetch: MemberFetch) {
  const post = (path: Path, request: object, signal: AbortSignal | null = null) => {
    const body = JSON.stringify(encode(methods[path].request, { ...request }));
    const headers = { 'content-type': 'application/json', accept: plainType };
    return fetch(path, { method: 'POST', headers, body, signal });
  };
  const unary =
    <In extends object, Out>(path: Path) =>
    async (request: In, signal?: AbortSignal) => {
      const response = await post(path, request, signal);
      return readResponse(path, response, await response.text()) as Out;
    };
  /** Leaving the loop closes the stream. */
  async function* stream<Out>(path: Path, request: object, signal?: AbortSignal): AsyncGenerator<Out> {
    const response = await post(path, request, signal);
    const plain = response.headers.get('content-type') === plainType;
    if (!response.ok || !response.body) yield readResponse(path, response, await response.text()) as Out;
    else for await (const line of linesOf(response.body)) yield readLine(path, line, plain) as Out;
  }
  return {
    range: unary<wire.RangeRequest, wire.RangeResponse>('/v3/kv/range'),
    put: unary<wire.PutRequest, wire.PutResponse>('/v3/kv/put'),
    deleteRange: unary<wire.DeleteRangeRequest, wire.DeleteRangeResponse>('/v3/kv/deleterange'),
    txn: unary<wire.TxnRequest, wire.TxnResponse>('/v3/kv/txn'),
    compact: unary<wire.CompactionRequest, wire.HeaderResponse>('/v3/kv/compaction'),
    leases: unary<object, wire.HeaderResponse & { leases?: wire.LeaseId[] }>('/v3/lease/leases'),
    timeToLive: unary<wire.LeaseTimeToLiveRequest, wire.LeaseTimeToLiveResponse>('/v3/lease/timetolive'),
    status: unary<object, wire.StatusResponse>('/v3/maintenance/status'),
    grant: unary<wire.LeaseGrantRequest, wire.LeaseGrantResponse>('/v3/lease/grant'),
    revoke: unary<wire.LeaseId, wire.HeaderResponse>('/v3/lease/revoke'),
    members: unary<object, wire.MemberChangeResponse>('/v3/cluster/member/list'),
    memberAdd: unary<wire.MemberAddRequest, wire.MemberChangeResponse>('/v3/cluster/member/add'),
    memberUpdate: unary<wire.MemberUpdateRequest, wire.MemberChangeResponse>('/v3/cluster/member/update'),
    memberPromote: unary<{ ID: string }, wire.MemberChangeResponse>('/v3/cluster/member/promote'),
    memberRemove: unary<{ ID: string }, wire.MemberChangeResponse>('/v3/cluster/member/remove'),
    alarm: unary<wire.AlarmRequest, wire.AlarmResponse>('/v3/maintenance/alarm'),
    defragment: unary<object, object>('/v3/maintenance/defragment'),
    hashKv: unary<wire.HashKvRequest, wire.HeaderResponse & { hash?: number }>('/v3/maintenance/hashkv'),
    moveLeader: unary<{ targetID: string }, object>('/v3/maintenance/transfer-leadership'),
    lock: unary<wire.LockRequest, wire.HeaderResponse & { key: string }>('/v3/lock/lock'),
    campaign: unary<wire.CampaignRequest, { leader: { key: string } }>('/v3/election/campaign'),
    observe: (name: string, signal?: AbortSignal) =>
      stream<wire.HeaderResponse & { kv: wire.KeyValue }>('/v3/election/observe', { name }, signal),
    snapshot: (signal?: AbortSignal) => stream<{ blob?: string }>('/v3/maintenance/snapshot', {}, signal),
    keepAlive: (request: wire.LeaseId, signal?: AbortSignal) =>
      stream<wire.LeaseKeepAliveResponse>('/v3/lease/keepalive', request, signal),
    watch: (createRequest: wire.WatchCreateRequest, signal?: AbortSignal) =>
      stream<wire.WatchResponse>('/v3/watch', { createRequest }, signal),
  };
}
