// The kubelet's configuration. Names follow KubeletConfiguration (kubelet.config.k8s.io/v1beta1) where there is one.

import type { Network } from '../../base/env/network.ts';
import type { Pod } from '../api/generated/types.ts';
import type { ImageMap } from '../cri/image-map.ts';
import type { NodeOs } from '../cri/node-os.ts';
import type { ContainerRuntime } from '../cri/runtime.ts';
import type { ChangeDetection } from './volumes/object-cache.ts';

export const kubeletVersion = 'v1.36.0';

export const defaultStaticPodPath = '/etc/kubernetes/manifests';

/** A structured klog line. `source` is the upstream file that logs this message. */
export type Log = (severity: 'I' | 'W' | 'E', source: string, message: string, fields?: Record<string, string>) => void;

export interface KubeletOptions {
  /** The version that the Node reports. Default: `kubeletVersion`. */
  version?: string | undefined;
  /** "http://kube-apiserver:6443". */
  server: string;
  /** Bearer token of system:node:<nodeName>. */
  token: string;
  /**
   * Bearer token for watching the other Nodes, which a kubelet may not read. With it, the node gets routes to their
   * pods.
   */
  routesToken?: string | undefined;
  nodeName: string;
  nodeIp: string;
  imageMap?: ImageMap | undefined;
  /** Calls `listener` whenever the runtime begins to accept amd64 images. */
  onEmulationEnabled?(listener: () => void, until: AbortSignal): void;
  runtime: ContainerRuntime;
  os: NodeOs;
  log?: Log;
  /** Sends requests to the API server. Default: the process's network. */
  fetch?: Network['fetch'];
  /** Opens the kubelet's port. Default: on the process's network. */
  serve?: Network['serve'];
  /** The configuration as it was loaded from files, served at /configz. */
  configz?: object;
  /** Empty: no static pods. */
  staticPodPath?: string;
  /** Added to the node's labels when it registers. */
  nodeLabels?: Record<string, string>;
  registerWithTaints?: { key: string; value?: string; effect: string }[];
  /** A fixed pod CIDR, used instead of waiting for node.spec.podCIDR to be allocated. */
  podCidr?: string;
  /** The cluster's pod IP range. Default "10.244.0.0/16". */
  clusterCidr?: string;
  /** Default ["10.96.0.10"]. */
  clusterDns?: string[];
  /** Default "cluster.local". */
  clusterDomain?: string;
  /** Containers without a seccomp profile get RuntimeDefault. */
  seccompDefault?: boolean;
  /** Default 110. */
  maxPods?: number;
  /** Subtracted from allocatable, in cores and bytes. Default none. */
  systemReserved?: { cpu?: number; memoryBytes?: number };
  /** Interval between periodic pod syncs. Default 60 s. */
  syncFrequencyMs?: number;
  /** Interval between node status reports when nothing changes. Default 5 min. */
  nodeStatusReportFrequencyMs?: number;
  /** Default 40. The Lease is renewed at a quarter of this interval. */
  nodeLeaseDurationSeconds?: number;
  /** Default "Watch". "Get" avoids one watch per object when simulating thousands of nodes. */
  configMapAndSecretChangeDetectionStrategy?: ChangeDetection;
  /** Leaves routes to a network add-on. The node is NotReady until it has a CNI configuration. */
  disableDefaultCNI?: boolean | undefined;
  /** Awaited before a deleted, ready pod gets SIGTERM, on nodes whose kube-proxies are slow. */
  waitForProxies?(pod: Pod, signal: AbortSignal): Promise<void>;
  /**
   * Pods are evicted when less memory than this is available. Default: 5 % of the node's, at most 100 MiB; 0: never.
   */
  evictionHardMemoryBytes?: number;
}
