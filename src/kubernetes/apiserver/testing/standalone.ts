// The configuration that test harnesses share: one API server on a single-member, in-memory etcd.

import type { EtcdClient } from '../../etcd/client/types.ts';
import type { ApiServerConfig } from '../config.ts';

export const adminToken = 'admin-token';
/** Has only the permissions of the controller manager's default roles. */
export const managerToken = 'manager-token';

export const standaloneConfig = (etcd: EtcdClient): ApiServerConfig => ({
  host: 'kube-apiserver-1:6443',
  etcd,
  tokens: [
    { token: adminToken, user: 'kubernetes-admin', groups: ['system:masters'] },
    { token: managerToken, user: 'system:kube-controller-manager', groups: [] },
  ],
});
