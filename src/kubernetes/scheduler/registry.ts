// Instantiates a profile's plugins. Upstream: framework/plugins/registry.go and profile.

import type { Profile } from './config/configuration.ts';
import { Framework } from './framework/framework.ts';
import type { Handle } from './framework/types.ts';
import { defaultBinder } from './plugins/defaultbinder/index.ts';
import { defaultPreemption, type PreemptionOptions } from './plugins/defaultpreemption/index.ts';
import { dynamicResources } from './plugins/dynamicresources/index.ts';
import { imageLocality } from './plugins/imagelocality/index.ts';
import { interPodAffinity } from './plugins/interpodaffinity/index.ts';
import { nodeAffinity } from './plugins/nodeaffinity/index.ts';
import { nodeName } from './plugins/nodename/index.ts';
import { nodePorts } from './plugins/nodeports/index.ts';
import { nodeResourcesBalancedAllocation } from './plugins/noderesources/balanced-allocation.ts';
import { nodeResourcesFit } from './plugins/noderesources/fit.ts';
import { nodeUnschedulable } from './plugins/nodeunschedulable/index.ts';
import { nodeVolumeLimits } from './plugins/nodevolumelimits/index.ts';
import { podTopologySpread } from './plugins/podtopologyspread/index.ts';
import { prioritySort } from './plugins/prioritysort/index.ts';
import { schedulingGates } from './plugins/schedulinggates/index.ts';
import { taintToleration } from './plugins/tainttoleration/index.ts';
import { volumeBinding } from './plugins/volumebinding/index.ts';
import { volumeRestrictions } from './plugins/volumerestrictions/index.ts';
import { volumeZone } from './plugins/volumezone/index.ts';
import type { ProfileWrites } from './writes.ts';

export type ProfileActions = ProfileWrites & Pick<PreemptionOptions, 'onFailure' | 'consultExtenders'>;

export function newFramework({ plugins, args }: Profile, handle: Handle, actions: ProfileActions): Framework {
  const { volumes, devices, clock, random } = handle;
  const nodeOf = (name: string) => handle.node(name)?.node;
  const framework: Framework = new Framework(
    [
      schedulingGates(),
      prioritySort(),
      nodeUnschedulable(),
      nodeName(),
      taintToleration(),
      nodeAffinity(args.NodeAffinity),
      nodePorts(),
      nodeResourcesFit(args.NodeResourcesFit, (resource) => devices.classFor(resource) !== undefined),
      volumeRestrictions(handle, volumes),
      nodeVolumeLimits(volumes),
      volumeBinding({ ...actions, view: volumes, clock, nodeOf, nodes: handle.nodes, args: args.VolumeBinding }),
      volumeZone(volumes),
      podTopologySpread(handle, args.PodTopologySpread),
      interPodAffinity(handle, args.InterPodAffinity),
      dynamicResources({ ...actions, view: devices, clock, random, args: args.DynamicResources }),
      defaultPreemption({ ...actions, handle, framework: () => framework }, args.DefaultPreemption),
      nodeResourcesBalancedAllocation(args.NodeResourcesBalancedAllocation),
      imageLocality(handle),
      defaultBinder(actions.bind),
    ],
    plugins,
    handle,
  );
  return framework;
}
