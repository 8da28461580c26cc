// The client library for controllers, the scheduler, kubelets and proxies.

export { AssumeCache } from './cache/assume-cache.ts';
export { Indexer, type Lister } from './cache/indexer.ts';
export { InformerFactory } from './cache/informer-factory.ts';
export { causeOf, keyOf, namespacedKey, referenceTo, splitKey } from './cache/keys.ts';
export { type EventHandler, SharedInformer } from './cache/shared-informer.ts';
export * from './component-helpers/disk-driver.ts';
export {
  nodeSelectorMatches,
  nodeSelectorTermMatches,
  requiredNodeAffinityMatches,
} from './component-helpers/node-affinity.ts';
export * from './component-helpers/resource-claims.ts';
export * from './component-helpers/storage-location.ts';
export { findUntoleratedTaint, tolerates } from './component-helpers/taints.ts';
export * from './component-helpers/volume-snapshots.ts';
export * from './component-helpers/volumes.ts';
export {
  newController,
  type ReconcileContext,
  type ReconcileResult,
} from './controller/controller.ts';
export { claimObjects } from './controller/controller-ref-manager.ts';
export { Expectations } from './controller/expectations.ts';
export { runLeaderElection } from './controller/leader-election.ts';
export { OwnWrites } from './controller/own-writes.ts';
export {
  controllerUidIndex,
  getControllerOf,
  isControlledBy,
  newControllerRef,
  orphansIn,
} from './controller/owner-references.ts';
export { type DiscoveredResource, discoverResources, resourceForKind } from './discovery/discovery.ts';
export { type EventRecorder, newEventRecorder } from './record/event-recorder.ts';
export { newSeriesRecorder, type SeriesRecorder } from './record/series-recorder.ts';
export * from './resources.ts';
export * from './rest/errors.ts';
export {
  type ObjectKey,
  RestClient,
} from './rest/rest-client.ts';

export { WorkQueue } from './workqueue/work-queue.ts';
