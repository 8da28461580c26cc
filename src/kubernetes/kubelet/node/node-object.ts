// Pure functions that build the Node object and its status from machine info and conditions. Upstream:
// kubelet_node_status.go, nodestatus/setters.go.

import { rfc3339 } from '../../../base/env/clock.ts';
import { joinErrors } from '../../../base/lib/errors.ts';
import type { ContainerImage, Node, NodeCondition, NodeStatus } from '../../api/generated/types.ts';
import { hollowNodeLabel } from '../../api/helpers/hollow-node.ts';
import { canonicalQuantity } from '../../api/quantity.ts';
import type { NodeInfo } from '../../cri/node-os.ts';
import { type KubeletOptions, kubeletVersion } from '../config.ts';
import type { Pressure } from '../eviction/manager.ts';

const defaultMaxPods = 110;
const kubeletPort = 10250;

export interface NodeFacts {
  info: NodeInfo;
  /** "crun://1.8.1". */
  runtimeVersion: string;
  images: ContainerImage[];
  /** Reasons why the node is not ready. Empty if it is ready. */
  problems: string[];
  pressures: readonly Pressure[];
  volumesInUse: string[];
  /** Cluster ms. */
  now: number;
}

export function newNode(options: KubeletOptions, facts: NodeFacts): Node {
  const { nodeName } = options;
  const { architecture } = facts.info;
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: {
      name: nodeName,
      labels: {
        'beta.kubernetes.io/arch': architecture,
        'beta.kubernetes.io/os': 'linux',
        'kubernetes.io/arch': architecture,
        'kubernetes.io/hostname': nodeName,
        'kubernetes.io/os': 'linux',
        ...(facts.runtimeVersion.startsWith('hollow:') && { [hollowNodeLabel]: 'true' }),
        ...options.nodeLabels,
      },
      annotations: { 'volumes.kubernetes.io/controller-managed-attach-detach': 'true' },
    },
    spec: {
      ...(options.podCidr ? { podCIDR: options.podCidr, podCIDRs: [options.podCidr] } : {}),
      ...(options.registerWithTaints?.length ? { taints: options.registerWithTaints } : {}),
    },
    status: nodeStatus(options, facts, undefined),
  };
}

/** The keys of the labels that the kubelet has set, and that nobody has changed since. */
export function labelsSetByKubelet({ metadata }: Node): string[] {
  return (metadata.managedFields ?? [])
    .filter(({ manager }) => manager === 'kubelet')
    .map(({ fieldsV1 }) => fieldsV1 as { 'f:metadata'?: { 'f:labels'?: object } } | undefined)
    .flatMap((fields) => Object.keys(fields?.['f:metadata']?.['f:labels'] ?? {}))
    .filter((key) => key.startsWith('f:'))
    .map((key) => key.slice('f:'.length));
}

export function nodeStatus(options: KubeletOptions, facts: NodeFacts, before: NodeStatus | undefined): NodeStatus {
  const { info } = facts;
  const { cpu = 0, memoryBytes = 0 } = options.systemReserved ?? {};
  const pods = String(options.maxPods ?? defaultMaxPods);
  return {
    addresses: [
      { type: 'InternalIP', address: options.nodeIp },
      { type: 'Hostname', address: options.nodeName },
    ],
    capacity: {
      cpu: String(info.cpu),
      'ephemeral-storage': kibibytes(info.ephemeralStorageBytes),
      memory: kibibytes(info.memoryBytes),
      pods,
    },
    allocatable: {
      cpu: canonicalQuantity(`${Math.round((info.cpu - cpu) * 1000)}m`),
      'ephemeral-storage': kibibytes(info.ephemeralStorageBytes),
      memory: kibibytes(info.memoryBytes - memoryBytes),
      pods,
    },
    conditions: conditions(facts, before?.conditions ?? []),
    daemonEndpoints: { kubeletEndpoint: { Port: kubeletPort } },
    nodeInfo: {
      architecture: info.architecture,
      bootID: info.bootId,
      containerRuntimeVersion: facts.runtimeVersion,
      kernelVersion: info.kernelVersion,
      kubeProxyVersion: '',
      kubeletVersion: options.version ?? kubeletVersion,
      machineID: info.machineId,
      operatingSystem: 'linux',
      osImage: info.osImage,
      systemUUID: info.machineId,
    },
    images: facts.images,
    // Write an empty list once, to clear the previous value.
    ...(facts.volumesInUse.length > 0 || before?.volumesInUse ? { volumesInUse: facts.volumesInUse } : {}),
  };
}

function conditions(facts: NodeFacts, before: NodeCondition[]): NodeCondition[] {
  const now = rfc3339(facts.now);
  const make = (type: string, ok: boolean, reason: string, message: string): NodeCondition => {
    const status = ok ? 'True' : 'False';
    const old = before.find((condition) => condition.type === type);
    return {
      type,
      status,
      lastHeartbeatTime: now,
      lastTransitionTime: old?.status === status ? (old.lastTransitionTime ?? now) : now,
      reason,
      message,
    };
  };
  return [
    facts.pressures.includes('MemoryPressure')
      ? make('MemoryPressure', true, 'KubeletHasInsufficientMemory', 'kubelet has insufficient memory available')
      : make('MemoryPressure', false, 'KubeletHasSufficientMemory', 'kubelet has sufficient memory available'),
    facts.pressures.includes('DiskPressure')
      ? make('DiskPressure', true, 'KubeletHasDiskPressure', 'kubelet has disk pressure')
      : make('DiskPressure', false, 'KubeletHasNoDiskPressure', 'kubelet has no disk pressure'),
    facts.pressures.includes('PIDPressure')
      ? make('PIDPressure', true, 'KubeletHasInsufficientPID', 'kubelet has insufficient PID available')
      : make('PIDPressure', false, 'KubeletHasSufficientPID', 'kubelet has sufficient PID available'),
    facts.problems.length === 0
      ? make('Ready', true, 'KubeletReady', 'kubelet is posting ready status')
      : make('Ready', false, 'KubeletNotReady', joinErrors(facts.problems)),
  ];
}

/** Event reasons for each node condition becoming True or False. */
const transitionReasons: Readonly<Record<string, readonly [whenTrue: string, whenFalse: string]>> = {
  MemoryPressure: ['NodeHasInsufficientMemory', 'NodeHasSufficientMemory'],
  DiskPressure: ['NodeHasDiskPressure', 'NodeHasNoDiskPressure'],
  PIDPressure: ['NodeHasInsufficientPID', 'NodeHasSufficientPID'],
  Ready: ['NodeReady', 'NodeNotReady'],
};

/** Event reasons for the conditions that changed. */
export function turnsOf(before: NodeStatus | undefined, now: NodeStatus): string[] {
  return (now.conditions ?? []).flatMap(({ type, status }) => {
    const old = before?.conditions?.find((condition) => condition.type === type);
    const reasons = transitionReasons[type];
    if (!old || old.status === status || !reasons) return [];
    const [whenTrue, whenFalse] = reasons;
    return [status === 'True' ? whenTrue : whenFalse];
  });
}

function kibibytes(bytes: number): string {
  return canonicalQuantity(`${Math.floor(Math.max(0, bytes) / 1024)}Ki`);
}
