// `describe node`: its details, capacity and allocated resources.

import type { Lease, Node, Pod, Taint } from '../../../kubernetes/api/generated/types.ts';
import { apiPath } from '../../../kubernetes/api/paths.ts';
import { formatQuantity, type Quantity, quantityMilliValue, quantityValue } from '../../../kubernetes/api/quantity.ts';
import { type Amounts, addAll, podAmounts } from '../../../kubernetes/api/quota/pod-resources.ts';
import type { KubeObject } from '../object.ts';
import { writeEvents, writeLabelsAndAnnotations, writeList } from './common.ts';
import { type DescribeContext, longTime, since } from './writer.ts';

const pageSize = 500;

function writeAmounts(on: DescribeContext, title: string, amounts: { [name: string]: string } | undefined): void {
  if (!amounts) return;
  on.w.write(0, `${title}:\n`);
  for (const name of Object.keys(amounts).sort()) on.w.write(0, `  ${name}:\t${amounts[name]}\n`);
}

async function writePods(on: DescribeContext, node: Node, pods: Pod[]): Promise<void> {
  const { w, now } = on;
  const allocatable = (node.status?.allocatable ?? node.status?.capacity ?? {}) as { [name: string]: string };
  const zero = { nanos: 0n, format: 'DecimalSI' } as const;
  const percent = (name: string, amount: Quantity) => {
    const whole = allocatable[name];
    if (!whole) return 0;
    const toNumber = name === 'cpu' ? quantityMilliValue : quantityValue;
    const total = toNumber(whole);
    return total === 0 ? 0 : Math.trunc((toNumber(amount) / total) * 100);
  };
  const show = (name: string, amounts: Amounts) => {
    const amount = amounts.get(name) ?? zero;
    return `${formatQuantity(amount)} (${percent(name, amount)}%)`;
  };
  w.write(0, `Non-terminated Pods:\t(${pods.length} in total)\n`);
  w.write(1, 'Namespace\tName\t\tCPU Requests\tCPU Limits\tMemory Requests\tMemory Limits\tAge\n');
  w.write(1, '---------\t----\t\t------------\t----------\t---------------\t-------------\t---\n');
  const requests: Amounts = new Map();
  const limits: Amounts = new Map();
  for (const pod of pods) {
    const request = podAmounts({ spec: pod.spec }, 'requests');
    const limit = podAmounts({ spec: pod.spec }, 'limits');
    addAll(requests, request);
    addAll(limits, limit);
    const cells = [show('cpu', request), show('cpu', limit), show('memory', request), show('memory', limit)];
    w.write(
      1,
      `${pod.metadata.namespace}\t${pod.metadata.name}\t\t${cells.join('\t')}\t${since(pod.metadata.creationTimestamp, now)}\n`,
    );
  }
  w.write(0, 'Allocated resources:\n  (Total limits may be over 100 percent, i.e., overcommitted.)\n');
  w.write(1, 'Resource\tRequests\tLimits\n');
  w.write(1, '--------\t--------\t------\n');
  for (const name of ['cpu', 'memory', 'ephemeral-storage'])
    w.write(1, `${name}\t${show(name, requests)}\t${show(name, limits)}\n`);
  const standardResource = /^(cpu|memory|ephemeral-storage|pods|storage)$/;
  for (const name of Object.keys(allocatable).sort()) {
    if (standardResource.test(name)) continue;
    w.write(1, `${name}\t${formatQuantity(requests.get(name) ?? zero)}\t${formatQuantity(limits.get(name) ?? zero)}\n`);
  }
}

async function leaseOf({ kube }: DescribeContext, name: string): Promise<Lease | undefined> {
  try {
    return (await kube.client.json(
      apiPath`/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/${name}`,
    )) as unknown as Lease;
  } catch {
    return undefined;
  }
}

function rolesText({ metadata }: Node): string {
  const prefix = 'node-role.kubernetes.io/';
  const roles = new Set<string>();
  for (const [key, value] of Object.entries(metadata.labels ?? {})) {
    if (key.startsWith(prefix) && key !== prefix) roles.add(key.slice(prefix.length));
    else if (key === 'kubernetes.io/role' && value) roles.add(value);
  }
  return [...roles].sort().join(',') || '<none>';
}

const taintText = ({ key, value, effect }: Taint) => (value ? `${key}=${value}:${effect}` : `${key}:${effect}`);
const byEffectAndKey = (a: Taint, b: Taint) => (`${a.effect}${a.key}` < `${b.effect}${b.key}` ? -1 : 1);

export async function describeNode(on: DescribeContext, object: KubeObject): Promise<void> {
  const { w, kube } = on;
  const node = object as unknown as Node;
  const { metadata, spec } = node;
  const status = node.status ?? {};
  w.write(0, `Name:\t${metadata.name}\n`);
  w.write(0, `Roles:\t${rolesText(node)}\n`);
  writeLabelsAndAnnotations(w, metadata);
  w.write(0, `CreationTimestamp:\t${longTime(metadata.creationTimestamp)}\n`);
  const taints = (spec.taints ?? []).toSorted(byEffectAndKey);
  writeList(w, 'Taints', taints.map(taintText));
  w.write(0, `Unschedulable:\t${spec.unschedulable ?? false}\n`);
  const lease = await leaseOf(on, metadata.name);
  if (lease) {
    w.write(0, 'Lease:\n');
    w.write(1, `HolderIdentity:\t${lease.spec?.holderIdentity ?? '<unset>'}\n`);
    w.write(1, `AcquireTime:\t${lease.spec?.acquireTime ? longTime(lease.spec.acquireTime) : '<unset>'}\n`);
    w.write(1, `RenewTime:\t${lease.spec?.renewTime ? longTime(lease.spec.renewTime) : '<unset>'}\n`);
  } else w.write(0, `Lease:\tFailed to get lease: leases.coordination.k8s.io "${metadata.name}" not found\n`);
  if (status.conditions?.length) {
    w.write(0, 'Conditions:\n  Type\tStatus\tLastHeartbeatTime\tLastTransitionTime\tReason\tMessage\n');
    w.write(1, '----\t------\t-----------------\t------------------\t------\t-------\n');
    for (const each of status.conditions) {
      const times = `${longTime(each.lastHeartbeatTime)} \t${longTime(each.lastTransitionTime)}`;
      w.write(1, `${each.type} \t${each.status} \t${times} \t${each.reason ?? ''} \t${each.message ?? ''}\n`);
    }
  }
  w.write(0, 'Addresses:\n');
  for (const each of status.addresses ?? []) w.write(1, `${each.type}:\t${each.address}\n`);
  writeAmounts(on, 'Capacity', status.capacity as { [name: string]: string } | undefined);
  writeAmounts(on, 'Allocatable', status.allocatable as { [name: string]: string } | undefined);
  const info = status.nodeInfo;
  w.write(0, 'System Info:\n');
  for (const [title, value] of [
    ['Machine ID', info?.machineID],
    ['System UUID', info?.systemUUID],
    ['Boot ID', info?.bootID],
    ['Kernel Version', info?.kernelVersion],
    ['OS Image', info?.osImage],
    ['Operating System', info?.operatingSystem],
    ['Architecture', info?.architecture],
    ['Container Runtime Version', info?.containerRuntimeVersion],
    ['Kubelet Version', info?.kubeletVersion],
    ['Kube-Proxy Version', info?.kubeProxyVersion],
  ] as const) {
    w.write(1, `${title}:\t${value ?? ''}\n`);
  }
  if (spec.podCIDR) w.write(0, `PodCIDR:\t${spec.podCIDR}\n`);
  if (spec.podCIDRs?.length) w.write(0, `PodCIDRs:\t${spec.podCIDRs.join(',')}\n`);
  if (spec.providerID) w.write(0, `ProviderID:\t${spec.providerID}\n`);
  const fieldSelector = `spec.nodeName=${metadata.name},status.phase!=Succeeded,status.phase!=Failed`;
  const pods = await kube.client.json<{ items: Pod[] }>('/api/v1/pods', { query: { fieldSelector, limit: pageSize } });
  await writePods(on, node, pods.items ?? []);
  const anyUid = true;
  await writeEvents(on, object, anyUid);
}
