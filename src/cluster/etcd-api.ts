// Typed calls to one etcd member (src/kubernetes/etcd/client/member-api.ts), for the layers that may not import `etcd`.

import { type MemberApi, memberApi } from '../kubernetes/etcd/client/member-api.ts';
import type { Cluster } from './cluster.ts';

export type { KeyValue, Member } from '../kubernetes/etcd/api/types.ts';
export { bytesToUtf8, prefixRangeEnd, utf8ToBytes } from '../kubernetes/etcd/bytes.ts';
export { memberApi };
export type EtcdApi = MemberApi;

export const etcdApi = (cluster: Pick<Cluster, 'fetchEtcd'>, member: string): EtcdApi =>
  memberApi((path, init) => {
    if (!cluster.fetchEtcd) throw new Error("this cluster's etcd is not accessible from here");
    return cluster.fetchEtcd(member, path, init);
  });
