// What a component's flags and files determine, and what is needed to read them.

import type { ManifestContext } from '../../../addons/addon.ts';
import type { Clock } from '../../../base/env/clock.ts';
import type { ApiServerConfig } from '../../../kubernetes/apiserver/config.ts';
import type { EncryptionSettings } from '../../../kubernetes/apiserver/encryption/rules.ts';
import type { ControllerManagerOptions } from '../../../kubernetes/controllers/index.ts';
import type { ContainerHost } from '../../../kubernetes/cri/hosted-container.ts';
import type { EtcdMemberConfig } from '../../../kubernetes/etcd/server/member-config.ts';
import type { SchedulerOptions } from '../../../kubernetes/scheduler/index.ts';
import type { ClusterPki } from '../../config/pki.ts';
import type { ControlPlaneNode } from '../../kubeadm-files/layout.ts';
import type { KeyRing } from '../key-ring.ts';
import type { CommandLine } from './command-line.ts';

interface Common<Options> {
  /** Overrides for the process. They can be cloned to a worker. */
  options: Partial<Options>;
  /** Where it serves health checks. */
  health: { address: string; port: number };
}

export interface Settings {
  /** `dataDir` is a path in the container. */
  etcd: Common<EtcdMemberConfig> & { dataDir: string };
  /** `etcdNodes`: the nodes of the members in --etcd-servers. */
  'kube-apiserver': Common<ApiServerConfig> & { etcdNodes: string[]; encryption: EncryptionSettings | undefined };
  /** `networking` is for the add-ons. Its `podSubnet` is empty if nodes are not assigned pod CIDRs. */
  'kube-controller-manager': Common<ControllerManagerOptions> & { networking: Partial<ManifestContext> };
  'kube-scheduler': Common<SchedulerOptions>;
}

export interface StartContext extends Pick<ControlPlaneNode, 'node'> {
  /** All control-plane machines, including this one. */
  controlPlanes: readonly ControlPlaneNode['node'][];
  host: Pick<ContainerHost, 'read' | 'log' | 'signal'>;
  /** The cluster's clock. */
  clock: Clock;
  pki: ClusterPki;
  keyRing: KeyRing;
}

export interface Startup extends StartContext {
  flags: CommandLine;
}

/** Drops the options whose flags were not given, so that the component's defaults apply. */
export const defined = <T extends object>(options: T) =>
  Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined)) as {
    [K in keyof T]?: Exclude<T[K], undefined>;
  };
