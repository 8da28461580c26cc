// A KubeSchedulerConfiguration after parsing and defaulting (read.ts).

import type { PluginOrder } from '../framework/framework.ts';
import type { PreemptionArgs } from '../plugins/defaultpreemption/index.ts';
import type { DynamicResourcesArgs } from '../plugins/dynamicresources/index.ts';
import type { InterPodAffinityArgs } from '../plugins/interpodaffinity/index.ts';
import type { NodeAffinityArgs } from '../plugins/nodeaffinity/index.ts';
import type { BalancedAllocationArgs } from '../plugins/noderesources/balanced-allocation.ts';
import type { FitArgs } from '../plugins/noderesources/fit.ts';
import type { PodTopologySpreadArgs } from '../plugins/podtopologyspread/constraints.ts';
import type { VolumeBindingArgs } from '../plugins/volumebinding/index.ts';
import { defaultOrder } from './default-plugins.ts';

/** Omitted arguments have upstream's defaults. */
export interface PluginArgs {
  DefaultPreemption?: PreemptionArgs;
  DynamicResources?: DynamicResourcesArgs;
  InterPodAffinity?: InterPodAffinityArgs;
  NodeAffinity?: NodeAffinityArgs;
  NodeResourcesBalancedAllocation?: BalancedAllocationArgs;
  NodeResourcesFit?: FitArgs;
  PodTopologySpread?: PodTopologySpreadArgs;
  VolumeBinding?: VolumeBindingArgs;
}

export interface Profile {
  /** The profile schedules pods with this spec.schedulerName. */
  schedulerName: string;
  /** Filtering stops once this percentage of nodes is feasible. 0: adaptive, shrinking as the cluster grows. */
  percentageOfNodesToScore: number;
  plugins: PluginOrder;
  args: PluginArgs;
}

/** An HTTP scheduler extender (scheduling/extenders.ts). */
export interface Extender {
  urlPrefix: string;
  /** Parsed from `urlPrefix`: a Service, or the name of a program's extender (local-extender.ts). */
  target: { service: { namespace: string; name: string; port: string; path: string } } | { local: string };
  filterVerb?: string | undefined;
  prioritizeVerb?: string | undefined;
  preemptVerb?: string | undefined;
  bindVerb?: string | undefined;
  weight: number;
  /** ms */
  httpTimeout: number;
  /** Receives node names instead of Node objects. */
  nodeCacheCapable: boolean;
  /** If not empty, the extender is called only for pods that request one of these. */
  managedResources: readonly string[];
  /** Scheduling continues if the extender fails. */
  ignorable: boolean;
}

export interface SchedulerConfiguration {
  /** At least one. */
  profiles: readonly Profile[];
  /** Both backoffs are in ms. */
  initialBackoff: number;
  maxBackoff: number;
  extenders: readonly Extender[];
}

export const defaultConfiguration: SchedulerConfiguration = {
  profiles: [{ schedulerName: 'default-scheduler', percentageOfNodesToScore: 0, plugins: defaultOrder, args: {} }],
  initialBackoff: 1000,
  maxBackoff: 10_000,
  extenders: [],
};
