// The schema for strict decoding of KubeSchedulerConfiguration. Upstream: k8s.io/kube-scheduler/config/v1.

import { addTypes } from '../../api/schema/schema.ts';
import { extensionPoints } from '../framework/types.ts';

const sets = ['multiPoint', ...Object.keys(extensionPoints)].map((point) => `${point} @PluginSet`).join(', ');

/** Type codes: s string, i int32, l int64, f float, b boolean, d duration, [] list, @ named type. */
addTypes('config/v1', {
  KubeSchedulerConfiguration:
    'apiVersion s, kind s, parallelism i, leaderElection @LeaderElectionConfiguration, clientConnection @ClientConnectionConfiguration, enableProfiling b, enableContentionProfiling b, percentageOfNodesToScore i, podInitialBackoffSeconds l, podMaxBackoffSeconds l, profiles []@KubeSchedulerProfile, extenders []@Extender, delayCacheUntilActive b',
  LeaderElectionConfiguration:
    'leaderElect b, leaseDuration d, renewDeadline d, retryPeriod d, resourceLock s, resourceName s, resourceNamespace s',
  ClientConnectionConfiguration: 'kubeconfig s, acceptContentTypes s, contentType s, qps f, burst i',
  KubeSchedulerProfile: 'schedulerName s, percentageOfNodesToScore i, plugins @Plugins, pluginConfig []@PluginConfig',
  Extender:
    'urlPrefix s, filterVerb s, preemptVerb s, prioritizeVerb s, weight l, bindVerb s, enableHTTPS b, tlsConfig any, httpTimeout d, nodeCacheCapable b, managedResources []@ExtenderManagedResource, ignorable b',
  ExtenderManagedResource: 'name s, ignoredByScheduler b',
  Plugins: sets,
  PluginSet: 'enabled []@Plugin, disabled []@Plugin',
  Plugin: 'name s, weight i',
  PluginConfig: 'name s, args any',
  DefaultPreemptionArgs: 'apiVersion s, kind s, minCandidateNodesPercentage i, minCandidateNodesAbsolute i',
  DynamicResourcesArgs: 'apiVersion s, kind s, filterTimeout d, bindingTimeout d',
  InterPodAffinityArgs: 'apiVersion s, kind s, hardPodAffinityWeight i, ignorePreferredTermsOfExistingPods b',
  NodeAffinityArgs: 'apiVersion s, kind s, addedAffinity @NodeAffinity',
  NodeResourcesBalancedAllocationArgs: 'apiVersion s, kind s, resources []@ResourceSpec',
  NodeResourcesFitArgs:
    'apiVersion s, kind s, ignoredResources []s, ignoredResourceGroups []s, scoringStrategy @ScoringStrategy',
  PodTopologySpreadArgs: 'apiVersion s, kind s, defaultConstraints []@TopologySpreadConstraint, defaultingType s',
  VolumeBindingArgs: 'apiVersion s, kind s, bindTimeoutSeconds l, shape []@UtilizationShapePoint',
  ScoringStrategy: 'type s, resources []@ResourceSpec, requestedToCapacityRatio @RequestedToCapacityRatioParam',
  RequestedToCapacityRatioParam: 'shape []@UtilizationShapePoint',
  ResourceSpec: 'name s, weight l',
  UtilizationShapePoint: 'utilization i, score i',
});
