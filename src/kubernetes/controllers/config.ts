// The supported kube-controller-manager flags, with upstream's defaults.

import type { CertificateSigner } from './certificates/signer-policy.ts';

export interface ControllerManagerConfig {
  /** --controllers: names to enable, "*" for the default set, "-name" to disable one. */
  controllers: string[];
  /** --cluster-cidr: the pod IP range from which node-ipam allocates each node's pod CIDR. */
  clusterCidr: string;
  /** --node-cidr-mask-size-ipv4 */
  nodeCidrMaskSize: number;
  allocateNodeCidrs: boolean;
  /** --node-monitor-period */
  nodeMonitorPeriodMs: number;
  /** --node-monitor-grace-period: time without a heartbeat after which a node is marked Unknown. */
  nodeMonitorGracePeriodMs: number;
  /** --node-startup-grace-period */
  nodeStartupGracePeriodMs: number;
  /** --terminated-pod-gc-threshold */
  terminatedPodGcThreshold: number;
  /** --concurrent-*-syncs, for all controllers. */
  workers: number;
  /** In place of --kube-api-qps: the sustained rate of one workload. See client/controller/write-limiter.ts. */
  workloadWritesPerSecond?: number;
  /** --horizontal-pod-autoscaler-sync-period */
  hpaSyncPeriodMs: number;
  /** PEM of the cluster's certificate authority, published as kube-root-ca.crt. */
  rootCa: string;
  /** Stands in for --cluster-signing-cert-file and --cluster-signing-key-file. If omitted, CSRs are not signed. */
  certificateSigner?: CertificateSigner;
  /** Not upstream: how long the snapshot controller waits, so that it does not slow down the cluster's start. */
  snapshotStartDelayMs: number;
  /** The opposite of upstream's GCIgnoredResources: the garbage collector watches only these kinds. Default: all. */
  gcKinds?: readonly string[];
  /** Not upstream: the cluster has Docker nodes, which may not have registered yet. */
  hasDockerNodes?: boolean;
}

export const defaultConfig: ControllerManagerConfig = {
  controllers: ['*'],
  clusterCidr: '10.244.0.0/16',
  nodeCidrMaskSize: 24,
  allocateNodeCidrs: true,
  nodeMonitorPeriodMs: 5_000,
  nodeMonitorGracePeriodMs: 50_000,
  nodeStartupGracePeriodMs: 60_000,
  terminatedPodGcThreshold: 12_500,
  workers: 5,
  hpaSyncPeriodMs: 15_000,
  rootCa: '',
  snapshotStartDelayMs: 4000,
};
