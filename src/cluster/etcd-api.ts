// Typed calls to one etcd member (src/etcd/client/member-api.ts), for the layers that may not import `etcd`.

import { type MemberApi, memberApi } from '../etcd/client/member-api.ts';
import type { Cluster } from './cluster.ts';

export type { KeyValue, Member } from '../etcd/api/types.ts';
export { bytesToUtf8, prefixRangeEnd, utf8ToBytes } from '../etcd/bytes.ts';
export { memberApi };
export type EtcdApi = MemberApi;

export const etcdApi = (cluster: Pick<Cluster, 'fetchEtcd'>, member: string): EtcdApi =>
  memberApi((path, init) => {
    if (!cluster.fetchEtcd) throw new Error("this cluster's etcd is not accessible from here");
    return cluster.fetchEtcd(member, path, init);
  });
