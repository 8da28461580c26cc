// The components of a World. They are the real ones, without what cannot change an outcome: leader election,
// authorization, managedFields and the trace.

import type { Env, Running } from '../../../base/env/env.ts';
import { silentTrace, type Trace } from '../../../base/env/trace.ts';
import type { CycleRecord } from '../../../base/env/trace-payloads/scheduling.ts';
import type { WorkerNode } from '../../../cluster/config/config.ts';
import { apiServerUrl, type ClusterPlan, tokenOf } from '../../../cluster/config/plan.ts';
import { apiServerProcess } from '../../../cluster/processes/kube-apiserver.ts';
import { controllerManagerProcess, tightLimits } from '../../../cluster/processes/kube-controller-manager.ts';
import { schedulerProcess } from '../../../cluster/processes/kube-scheduler.ts';
import type { RefusalListener } from '../../../kubernetes/apiserver/admission/refusal.ts';
import { startApiServer } from '../../../kubernetes/apiserver/index.ts';
import { startKubelet } from '../../../kubernetes/kubelet/index.ts';
import type { SelectNode } from '../../../kubernetes/scheduler/scheduling/algorithm.ts';
import type { HollowNode } from '../../../nodes/hollow/index.ts';

export const apiServer = (onRefusal: RefusalListener) =>
  apiServerProcess((env, { history: _, components: __, ...config }) =>
    startApiServer(env, { ...config, authorizationMode: 'AlwaysAllow', minimal: true, onRefusal }),
  );

/** It runs no add-on manager. */
export const controllerManager = (controllers: string[]) =>
  controllerManagerProcess({ ...tightLimits, leaderElect: false, controllers, whileLeading: async () => {} });

export const scheduler = (selectNode: SelectNode | undefined) => schedulerProcess({ leaderElect: false, selectNode });

export function runKubelet(env: Env, plan: ClusterPlan, node: WorkerNode, machine: HollowNode): Promise<Running> {
  return startKubelet(env, {
    server: apiServerUrl,
    token: tokenOf(plan, `system:node:${node.name}`),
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
