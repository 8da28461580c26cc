// The default plugin order, score weights and extension points. Upstream: apis/config/v1/default_plugins.go.
//
// default-plugins.test.ts checks this table against the implementations.

import type { PluginOrder } from '../framework/framework.ts';
import { type ExtensionPoint, extensionPoints } from '../framework/types.ts';

interface Known {
  points: readonly ExtensionPoint[];
  /** The score weight. */
  weight?: number;
}

const unscored = (...points: ExtensionPoint[]): Known => ({ points });
const scored = (weight: number, ...points: ExtensionPoint[]): Known => ({ points: [...points, 'score'], weight });

export const defaultPlugins: Readonly<Record<string, Known>> = {
  SchedulingGates: unscored('preEnqueue'),
  PrioritySort: unscored('queueSort'),
  NodeUnschedulable: unscored('filter'),
  NodeName: unscored('filter'),
  TaintToleration: scored(3, 'filter'),
  NodeAffinity: scored(2, 'preFilter', 'filter', 'preScore'),
  NodePorts: unscored('preFilter', 'filter'),
  NodeResourcesFit: scored(1, 'preFilter', 'filter', 'preScore'),
  VolumeRestrictions: unscored('preFilter', 'filter'),
  NodeVolumeLimits: unscored('preFilter', 'filter'),
  VolumeBinding: unscored('preFilter', 'filter', 'reserve', 'preBind'),
  VolumeZone: unscored('preFilter', 'filter'),
  PodTopologySpread: scored(2, 'preFilter', 'filter', 'preScore'),
  InterPodAffinity: scored(2, 'preFilter', 'filter', 'preScore'),
  // Before DefaultPreemption: deallocating unused devices is better than evicting a pod.
  DynamicResources: scored(2, 'preEnqueue', 'preFilter', 'filter', 'postFilter', 'preScore', 'reserve', 'preBind'),
  DefaultPreemption: unscored('postFilter'),
  NodeResourcesBalancedAllocation: scored(1, 'preScore'),
  ImageLocality: scored(1),
  DefaultBinder: unscored('bind'),
};

const names = Object.keys(defaultPlugins);

export const defaultOrder: PluginOrder = {
  points: Object.fromEntries(
    Object.keys(extensionPoints).map((point) => [
      point,
      names.filter((name) => defaultPlugins[name]?.points.includes(point as ExtensionPoint)),
    ]),
  ) as unknown as PluginOrder['points'],
  weights: Object.fromEntries(names.map((name) => [name, defaultPlugins[name]?.weight ?? 1])),
};
