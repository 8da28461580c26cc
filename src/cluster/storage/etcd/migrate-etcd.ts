// Copies the cluster's objects from a built-in or external etcd to an external etcd or a backup.
//
// Invariants: objects are copied in revision order; data that this sandbox does not own is never overwritten, even in a
// race; an incomplete copy has a distinct marker and is redone.

import { ScaledClock } from '../../../base/env/scaled-clock.ts';
import { systemRandom } from '../../../base/env/system-random.ts';
import type { LeaseTimeToLiveResponse, StatusResponse } from '../../../kubernetes/etcd/api/types.ts';
import { prefixRangeEnd } from '../../../kubernetes/etcd/bytes.ts';
import { TransportedClient } from '../../../kubernetes/etcd/client/index.ts';
import { HttpTransport, type Transport } from '../../../kubernetes/etcd/client/transport.ts';
import {
  type Compare,
  type EtcdClient,
  EtcdError,
  type KeyValue,
  type Op,
} from '../../../kubernetes/etcd/client/types.ts';
import { grpc } from '../../../kubernetes/etcd/errors.ts';
import type { LocalServer } from '../../config/plan.ts';
import { holderKey } from '../../processes/external-etcd.ts';
import { openServerConnection } from '../../processes/server-connection.ts';

/** How to reach an etcd. */
export interface EtcdAccess {
  endpoints: string[];
  fetch: (url: string, init?: RequestInit) => Promise<Response>;
}

interface Content {
  revision: number;
  /** Sorted by key. */
  kvs: KeyValue[];
  /** Seconds, by the lease's id. */
  leases: Map<string, { granted: number; left: number }>;
}

/** The API server's other keys describe the etcd instance itself. */
const objects = { key: '/registry/', rangeEnd: prefixRangeEnd('/registry/') };
const retentionSamplesKey = 'history_notes';
const pageSize = 500;
/** The lease ID of a key that has no lease. */
const noLease = '0';

/** The owner marker during a migration. */
const arriving = (holder: string) => `${holder}#arrives`;
/** The prefix shared by all ownership markers of one sandbox. */
export const sandboxOf = (mark: string) => mark.split('#', 1)[0];

/** Runs `work` against an etcd, giving up if it stops responding. */
async function withClient<T>(
  store: EtcdAccess,
  work: (client: EtcdClient, calls: Transport) => Promise<T>,
): Promise<T> {
  const clock = new ScaledClock();
  try {
    const calls = new HttpTransport({ ...store, clock, random: systemRandom });
    return await work(new TransportedClient(calls), calls);
  } finally {
    clock.close();
  }
}

async function read(store: EtcdAccess, at?: number): Promise<Content> {
  const kvs: KeyValue[] = [];
  const leases: Content['leases'] = new Map();
  const revision = await withClient(store, async (client, calls) => {
    let { key } = objects;
    let revision = at;
    for (;;) {
      const response = await client.range({ ...objects, key, limit: pageSize, ...(revision ? { revision } : {}) });
      revision ??= response.revision;
      kvs.push(...response.kvs);
      if (!response.more) break;
      // The next page starts at the smallest key after the last one.
      key = `${response.kvs.at(-1)?.key}\0`;
    }
    for (const ID of new Set(kvs.map(({ lease }) => lease))) {
      if (ID === noLease) continue;
      const lease = await calls.call<LeaseTimeToLiveResponse>('/v3/lease/timetolive', { ID }, { retry: true });
      const { TTL: left = 0, grantedTTL: granted = left } = lease;
      if (left > 0) leases.set(ID, { granted, left });
    }
    return revision;
  });
  // Keys attached to an expired lease are gone.
  return { revision, leases, kvs: kvs.filter(({ lease }) => lease === noLease || leases.has(lease)) };
}

/** A backup for restoreBackup, of the current or a given revision. Rejects if that revision was compacted. */
export async function backupFrom(store: EtcdAccess, at?: number): Promise<string> {
  const { revision, kvs, leases } = await read(store, at);
  const { backupOf } = await import('../../../kubernetes/etcd/server/backup.ts');
  return backupOf(
    revision,
    kvs,
    [...leases].map(([id, { granted, left }]) => [id, granted, left]),
  );
}

/**
 * Opens an etcd to fill or adopt, after which it has the marker `holder` ("SANDBOX#MOVE"). Rejects if it is unusable or
 * holds data other than a complete sandbox.
 */
export async function openTarget(server: LocalServer, addresses: readonly string[], holder: string) {
  const endpoints = [...new Set(addresses.map(endpointOf))];
  const { link, closed } = await openServerConnection(server, 'etcd');
  const target: EtcdAccess = { endpoints, fetch: (url, init) => link.fetch(url, init) };
  const { revision, holds } = await check(target, holder).catch((error) => {
    link.close();
    throw error;
  });
  return {
    endpoints,
    /** The owner marker of an earlier complete migration, by this sandbox or another, if any. */
    holds,
    /** Takes ownership from the previous holder and keeps the data. */
    takeUp: () => withClient(target, (client) => writeIf(client, markedAt(revision), mark(holder))),
    /** Replaces the target's data with the source's. */
    async fill(source: EtcdAccess): Promise<void> {
      const content = await read(source);
      await Promise.race([
        withClient(target, (client) => write(client, content, holder, revision)),
        closed.then((error) => Promise.reject(error)),
      ]);
    },
    close: () => link.close(),
  };
}

function endpointOf(text: string): string {
  if (/^https?:\/\//.test(text) && URL.canParse(text)) return new URL(text).origin;
  throw new Error(`${JSON.stringify(text)} is not an etcd URL, such as http://127.0.0.1:2379`);
}

/** Returns the owner marker's revision (0 if absent), and the marker itself if the etcd holds its objects. */
async function check(target: EtcdAccess, holder: string): Promise<{ revision: number; holds: string }> {
  const clusters = new Set<string | undefined>();
  for (const endpoint of target.endpoints) {
    const one = { ...target, endpoints: [endpoint] };
    const status = await withClient(one, (_, calls) => calls.call<StatusResponse>('/v3/maintenance/status', {}));
    clusters.add(status.header?.clusterId);
  }
  if (clusters.size > 1) throw new Error(`${target.endpoints.join(' and ')} are not members of the same etcd cluster`);
  return withClient(target, async (client) => {
    const firstObject = await client.range({ ...objects, limit: 1 });
    const marker = await client.range({ key: holderKey });
    const { value = '', modRevision = 0 } = marker.kvs[0] ?? {};
    const hasObjects = firstObject.kvs.length > 0;
    const isIncomplete = value.endsWith(arriving(''));
    const holds = hasObjects && !isIncomplete ? value : '';
    if (hasObjects && !holds && sandboxOf(value) !== sandboxOf(holder))
      throw new Error(foreignDataMessage(target.endpoints));
    return { revision: modRevision, holds };
  });
}

export const foreignDataMessage = ([endpoint]: readonly string[]): string =>
  `${endpoint} holds the data of another cluster: use an empty etcd, or empty that one (etcdctl del --prefix /registry/)`;

const mark = (value: string): Op => ({ type: 'put', key: holderKey, value });

/** Checks that the owner marker is unchanged since a revision, or absent (0). */
const markedAt = (value: number): Compare => ({ target: 'modRevision', key: holderKey, result: 'equal', value });

async function writeIf(client: EtcdClient, compare: Compare, ...success: Op[]): Promise<void> {
  const { succeeded } = await client.txn({ compare: [compare], success });
  if (!succeeded) throw new Error('another sandbox was moved to that etcd meanwhile');
}

async function write(
  client: EtcdClient,
  { kvs, leases }: Content,
  holder: string,
  markerRevision: number,
): Promise<void> {
  const writeWhen = (compare: Compare, ...success: Op[]) => writeIf(client, compare, ...success);
  const deleteAll: Op[] = [
    { type: 'delete', ...objects },
    { type: 'delete', key: retentionSamplesKey },
  ];
  await writeWhen(markedAt(markerRevision), mark(arriving(holder)), ...deleteAll);
  const isOurs: Compare = { target: 'value', key: holderKey, result: 'equal', value: arriving(holder) };
  const granted = new Map<string, string>();
  for (const { key, value, lease } of kvs.toSorted((a, b) => a.modRevision - b.modRevision)) {
    const old = leases.get(lease);
    if (old && !granted.has(lease)) granted.set(lease, (await client.leaseGrant(old.left)).id);
    const own = granted.get(lease);
    await writeWhen(isOurs, { type: 'put', key, value, ...(own ? { lease: own } : {}) }).catch((error) => {
      // The lease expired during the migration, along with its keys.
      if (!own || !(error instanceof EtcdError) || error.code !== grpc.notFound) throw error;
    });
  }
  const { count } = await client.range({ ...objects, countOnly: true });
  const unleased = kvs.filter(({ lease }) => lease === noLease).length;
  if (count < unleased) throw new Error(`only ${count} of ${unleased} objects were migrated`);
  await writeWhen(isOurs, mark(holder));
}
