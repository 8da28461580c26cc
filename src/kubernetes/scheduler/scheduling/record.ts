// Builds the trace record of a scheduling cycle from its results. No plugin runs again.

import type { Intent } from '../../../base/env/intent.ts';
import type { NodeCounts } from '../../../base/env/trace-payloads/payloads.ts';
import { type CycleRecord, listRejections, listScores } from '../../../base/env/trace-payloads/scheduling.ts';
import type { Pod } from '../../api/generated/types.ts';
import { formatQuantity, milliQuantityOf, quantityOf } from '../../api/quantity.ts';
import { findUntoleratedTaint } from '../../client/index.ts';
import type { SchedulerCache } from '../cache/cache.ts';
import type { NodeInfo } from '../cache/node-info.ts';
import { podRequests } from '../cache/resources.ts';
import type { Framework } from '../framework/framework.ts';
import type { CycleState, Status } from '../framework/types.ts';
import { type Decision, excludedByPreFilter } from './algorithm.ts';

/** Extenders store an `ExtenderUse` in the cycle state under this key. */
export const extenderUseKey = 'extenders/use';
export type ExtenderUse = Required<Pick<CycleRecord, 'filters' | 'skipped' | 'weights' | 'ignoredErrors'>>;

/** With more rejected nodes than this, only their reasons are recorded. */
const maxObserved = 8;

export function cycleRecord(
  { framework, cache }: { framework: Framework; cache: SchedulerCache },
  state: CycleState,
  pod: Pod,
  decision: Decision,
): { saw: NodeCounts; intents: Intent[]; detail: CycleRecord } {
  const { rejected } = 'nodeName' in decision ? decision : decision.diagnosis;
  const podRejected = 'diagnosis' in decision && decision.diagnosis.preFilterMessage !== '';
  const rejections: CycleRecord['rejected'] = [];
  for (const [node, status] of rejected) {
    const { plugin = '', reasons } = status;
    if (podRejected || status === excludedByPreFilter) {
      rejections.push({ node, plugin, reasons, preFilter: true });
    } else {
      const observed = rejected.size <= maxObserved ? observe(status, pod, cache.node(node)) : undefined;
      rejections.push(observed ? { node, plugin, reasons, observed } : { node, plugin, reasons });
    }
  }
  const extenders = state.find<ExtenderUse>(extenderUseKey);
  const detail: CycleRecord = {
    profile: pod.spec.schedulerName ?? 'default-scheduler',
    nodes: cache.nodes().length,
    filters: [...framework.at('filter').map(({ name }) => name), ...(extenders?.filters ?? [])],
    skipped: [...framework.skippedFilters(state), ...(extenders?.skipped ?? [])],
    weights: {},
    ...listRejections(rejections),
  };
  if (extenders?.ignoredErrors.length) detail.ignoredErrors = extenders.ignoredErrors;
  if (!('nodeName' in decision)) {
    return { saw: { feasible: 0, rejected: rejected.size }, intents: [{ type: 'unschedulable' }], detail };
  }

  const { nodeName, evaluated, scored } = decision;
  for (const name of scored.parts.keys()) {
    const weight = extenders?.weights[name] ?? framework.weightOf(name);
    if (weight !== 1) detail.weights[name] = weight;
  }
  const chosen = scored.nodes.findIndex(({ name }) => name === nodeName);
  const scores = listScores(scored.totals, chosen, (i) => {
    const parts: Record<string, number> = {};
    for (const [plugin, byNode] of scored.parts) parts[plugin] = byNode[i]!;
    return { node: scored.nodes[i]!.name, total: scored.totals[i]!, parts };
  });
  const result: CycleRecord = { ...detail, ...scores, chosen: nodeName };
  if (evaluated === 1 && nodeName === pod.status?.nominatedNodeName) result.nominated = true;
  return {
    saw: { feasible: scored.nodes.length, evaluated, rejected: rejected.size },
    intents: [{ type: 'bind', node: nodeName }],
    detail: result,
  };
}

/** The node's state behind a rejection. Upstream's reasons omit it, and the node may change before anyone looks. */
function observe({ plugin, reasons }: Status, pod: Pod, info: NodeInfo | undefined): string | undefined {
  if (!info?.node) return undefined;
  const { metadata, spec } = info.node;
  switch (plugin) {
    case 'TaintToleration': {
      const taint = findUntoleratedTaint(spec.taints ?? [], pod.spec.tolerations ?? [], ['NoSchedule', 'NoExecute']);
      if (!taint) return undefined;
      const value = taint.value ? `=${taint.value}` : '';
      return `${taint.key}${value}:${taint.effect}`;
    }
    case 'NodeAffinity': {
      const required = pod.spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
      const expressions = required?.nodeSelectorTerms.flatMap((term) => term.matchExpressions ?? []) ?? [];
      const keys = new Set([...Object.keys(pod.spec.nodeSelector ?? {}), ...expressions.map(({ key }) => key)]);
      const labels = metadata.labels ?? {};
      return [...keys]
        .map((key) => (Object.hasOwn(labels, key) ? `has ${key}=${labels[key]}` : `has no label ${key}`))
        .join(', ');
    }
    case 'NodeResourcesFit':
      return [...podRequests(pod)]
        .filter(([name]) => reasons.includes(`Insufficient ${name}`))
        .map(([name, request]) => {
          const allocatable = info.allocatable.get(name) ?? 0;
          const free = Math.max(0, allocatable - (info.requested.get(name) ?? 0));
          const text = `requested ${amount(name, request)}, unreserved ${amount(name, free)} of ${amount(name, allocatable)}`;
          return request <= free ? `${text}, before nominated pods` : text;
        })
        .join('; ');
    default:
      return undefined;
  }
}

function amount(resource: string, value: number): string {
  if (resource === 'cpu') return formatQuantity(milliQuantityOf(value));
  const format = value % 1024 === 0 ? 'BinarySI' : 'DecimalSI';
  return formatQuantity(quantityOf(value, format));
}
