// The input of `whatif`: an application and its nodes, from a cluster or from files. It is plain data, so that it can
// be sent to a worker.

import type { Taint } from '../api/generated/types.ts';
import type { KubeObject } from '../kubectl/object.ts';

export interface ObjectName {
  kind: string;
  namespace?: string;
  name: string;
}

/** Identifies an object in records and maps: "Deployment/default/web". */
export const keyOf = ({ kind, namespace = '', name }: ObjectName): string => `${kind}/${namespace}/${name}`;

export interface ScenarioNode {
  name: string;
  /** The zone is the label topology.kubernetes.io/zone. */
  labels: Record<string, string>;
  taints: Taint[];
  unschedulable: boolean;
  /** What is left for the application, after the requests of the pods that are not copied. `cpu` is in cores. */
  allocatable: { cpu: number; memoryBytes: number; pods: number };
  rack?: string;
  /** It runs an etcd member, so the control plane is lost with a majority of such nodes. */
  controlPlane?: boolean;
}

/** How long a workload's simulated pods take, in ms. */
export interface PodTiming {
  /** From scheduling until the containers run, including init containers. */
  launchMs: number;
  /** From then until they serve requests and pass their probes. */
  startupMs: number;
  /** From SIGTERM until they exit, if the grace period allows it. They serve no requests meanwhile. */
  shutdownMs: number;
}

export interface ScenarioWorkload extends ObjectName {
  namespace: string;
  timing: PodTiming;
  /** Where `timing.startupMs` comes from. */
  timingSource: 'observed' | 'flag' | 'default';
  /** The node of each pod in the learner's cluster. For a StatefulSet, by ordinal. */
  placement?: string[];
}

/** An object that the result says nothing about. */
export interface NotModelled {
  object: ObjectName;
  reason: NotModelledReason;
  /** A Service or workload that may carry traffic. The result is then at best inconclusive. */
  blocksVerdict: boolean;
}

export type NotModelledReason =
  | { type: 'customResource' }
  | { type: 'runsToCompletion' }
  | { type: 'externalName' }
  | { type: 'noSelector' }
  | { type: 'selectsNoModelledPods' }
  | { type: 'missingDependency'; dependency: ObjectName };

/** A simplification that applies to an object that is modelled. */
export type Assumption = { object: ObjectName } & (
  | { type: 'noReadinessProbe' }
  | { type: 'fixedReplicas'; replicas: number }
);

export interface Scenario {
  source: 'cluster' | 'files';
  nodes: ScenarioNode[];
  /** What the simulation creates, in order. Pod templates already carry their timing. */
  objects: KubeObject[];
  /** The columns of the table, with `services`. Each is among `objects`. */
  workloads: ScenarioWorkload[];
  services: ObjectName[];
  notModelled: NotModelled[];
  assumptions: Assumption[];
}
