// Starts the components of a World. They are the real ones, without what cannot change an outcome: leader election,
// authorization, managedFields and the trace.

import { startApiServer } from '../../apiserver/index.ts';
import type { WorkerNode } from '../../cluster/config/config.ts';
import { advertiseAddress } from '../../cluster/config/pki.ts';
import { apiServerUrl, type ClusterPlan, tokenOf } from '../../cluster/config/plan.ts';
import { startControllerManager } from '../../controllers/index.ts';
import type { HollowNode } from '../../cri/hollow/index.ts';
import type { Env, Running } from '../../env/env.ts';
import { silentTrace, type Trace } from '../../env/trace.ts';
import type { CycleRecord } from '../../env/trace-payloads/scheduling.ts';
import type { EtcdClient } from '../../etcd/client/types.ts';
import { startKubelet } from '../../kubelet/index.ts';
import { startScheduler } from '../../scheduler/index.ts';
import type { SelectNode } from '../../scheduler/scheduling/algorithm.ts';

const credentialsOf = (plan: ClusterPlan, user: string) => ({ server: apiServerUrl, token: tokenOf(plan, user) });

export function runApiServer(env: Env, plan: ClusterPlan, etcd: EtcdClient): Promise<Running> {
  return startApiServer(env, {
    host: `${env.name}:6443`,
    etcd,
    tokens: plan.credentials,
    authorizationMode: 'AlwaysAllow',
    minimal: true,
    serviceCidr: plan.config.networking.serviceSubnet,
    advertiseAddress: advertiseAddress.address,
    advertisePort: advertiseAddress.port,
  });
}

export function runControllerManager(env: Env, plan: ClusterPlan, controllers: string[]): Promise<Running> {
  return startControllerManager(env, {
    ...credentialsOf(plan, 'system:kube-controller-manager'),
    leaderElect: false,
    controllers,
    clusterCidr: plan.config.networking.podSubnet,
  });
}

export function runScheduler(env: Env, plan: ClusterPlan, selectNode?: SelectNode): Promise<Running> {
  return startScheduler(env, { ...credentialsOf(plan, 'system:kube-scheduler'), leaderElect: false, selectNode });
}

export function runKubelet(env: Env, plan: ClusterPlan, node: WorkerNode, machine: HollowNode): Promise<Running> {
  return startKubelet(env, {
    ...credentialsOf(plan, `system:node:${node.name}`),
    nodeName: node.name,
    nodeIp: node.ip,
    nodeLabels: node.labels ?? {},
    clusterCidr: plan.config.networking.podSubnet,
    maxPods: node.capacity?.pods,
    runtime: machine.runtime,
    os: machine.os,
  });
}

/** A scheduler's trace that records only the last cycle of each pod that fitted on no node, by the pod's UID. */
export function failedCyclesTrace(cycles: Map<string, CycleRecord>): Trace {
  return {
    ...silentTrace(),
    wants: (gate) => gate === 'schedule',
    gate(record) {
      if (record.gate !== 'schedule' || !record.detail) return undefined;
      const uid = record.subject?.uid ?? '';
      if (record.detail.chosen === undefined) cycles.set(uid, record.detail);
      else cycles.delete(uid);
      return undefined;
    },
  };
}
