// Builds the plugin Handle from the caches. Upstream: the framework's Handle and plugins/helper.DefaultSelector.

import type { Env } from '../../base/env/env.ts';
import { labelSelectorAsSelector, type Selector, selectorFromSet, selectorMatches } from '../api/selection/labels.ts';
import {
  AssumeCache,
  csiNodes,
  deviceClasses,
  getControllerOf,
  type InformerFactory,
  namespaces,
  persistentVolumeClaims,
  persistentVolumes,
  podDisruptionBudgets,
  replicaSets,
  replicationControllers,
  resourceClaims,
  resourceSlices,
  services,
  statefulSets,
  storageClasses,
} from '../client/index.ts';
import type { SchedulerCache } from './cache/cache.ts';
import { classOffering, type DeviceView } from './framework/devices.ts';
import type { Nominator } from './framework/nominator.ts';
import type { Handle } from './framework/types.ts';
import type { VolumeView } from './framework/volumes.ts';

export function makeHandle(env: Env, cache: SchedulerCache, nominator: Nominator, informers: InformerFactory): Handle {
  const namespaceLister = informers.of(namespaces).lister;
  const serviceLister = informers.of(services).lister;
  const replicaSetLister = informers.of(replicaSets).lister;
  const statefulSetLister = informers.of(statefulSets).lister;
  const replicationControllerLister = informers.of(replicationControllers).lister;
  const budgetLister = informers.of(podDisruptionBudgets).lister;
  return {
    clock: env.clock,
    random: env.random,
    volumes: volumeView(informers),
    devices: deviceView(informers),
    nodes: () => cache.nodes(),
    node: (name) => cache.node(name),
    nodesWithImage: (name) => cache.nodesWithImage(name),
    journal: cache.journal,
    namespaceLabels: (name) => namespaceLister.get(undefined, name)?.metadata.labels,
    disruptionBudgets: (namespace) => budgetLister.list(namespace),
    nominatedPods: (nodeName) => nominator.on(nodeName),
    defaultSelector(pod): Selector {
      const { namespace, labels } = pod.metadata;
      const selectors: Selector[] = [];
      for (const service of serviceLister.list(namespace)) {
        const selector = selectorFromSet(service.spec.selector ?? {});
        if (selector.length > 0 && selectorMatches(selector, labels)) selectors.push(selector);
      }
      const owner = getControllerOf(pod.metadata);
      if (owner?.kind === 'ReplicaSet')
        selectors.push(labelSelectorAsSelector(replicaSetLister.get(namespace, owner.name)?.spec.selector));
      if (owner?.kind === 'StatefulSet')
        selectors.push(labelSelectorAsSelector(statefulSetLister.get(namespace, owner.name)?.spec.selector));
      if (owner?.kind === 'ReplicationController') {
        selectors.push(selectorFromSet(replicationControllerLister.get(namespace, owner.name)?.spec.selector ?? {}));
      }
      // An owner that is not in the cache yet gives a selector that matches nothing. Drop it, and keep the Services'.
      return selectors.filter((selector) => selectorMatches(selector, labels)).flat();
    },
  };
}

function volumeView(informers: InformerFactory): VolumeView {
  const claims = informers.of(persistentVolumeClaims);
  const classes = informers.of(storageClasses).lister;
  const drivers = informers.of(csiNodes).lister;
  return {
    claims: new AssumeCache(claims),
    volumes: new AssumeCache(informers.of(persistentVolumes)),
    storageClass: (name) => classes.getByKey(name),
    csiNode: (name) => drivers.getByKey(name),
    onClaimChange: (callback) => claims.addHandler({ onUpdate: callback, onDelete: callback }),
  };
}

function deviceView(informers: InformerFactory): DeviceView {
  const claims = informers.of(resourceClaims);
  const classes = informers.of(deviceClasses).lister;
  const slices = informers.of(resourceSlices).lister;
  return {
    claims: new AssumeCache(claims),
    inFlight: new Map(),
    deviceClass: (name) => classes.getByKey(name),
    classFor: (resource) => classOffering(classes.list(), resource),
    slices: () => slices.list(),
    onClaimChange: (callback) => claims.addHandler({ onUpdate: callback, onDelete: callback }),
  };
}
