// The Kubernetes releases that exist in Drydock, and which of them a node has installed. Every release is the same code.

import type { ClusterConfig } from '../../cluster/config/config.ts';
import type { NodeFiles } from '../../kubernetes/cri/node-files.ts';
import { kubeletVersion } from '../../kubernetes/kubelet/config.ts';

/** In ascending order. They reach back far enough for a kubelet to be too old. */
export const releases = [32, 33, 34, 35, 36].flatMap((minor) => [`v1.${minor}.0`, `v1.${minor}.1`]);

export const minorOf = (version: string): number => Number(version.split('.')[1]);

/** The version with which the cluster's machines were set up. */
export const initialVersion = (config: ClusterConfig): string => config.kubeadm?.version ?? kubeletVersion;

export const dpkgStatusFile = '/var/lib/dpkg/status';

/** Such as "Version: 1.36.0-1.1". */
const versionField = /^Version: (?<number>.*)-/m;

/** A package's entry in dpkg's database, or the initial one if the node has none. */
export async function installedPackage(files: NodeFiles, config: ClusterConfig, name: string) {
  const status = config.kubeadm ? new TextDecoder().decode(await files.read(dpkgStatusFile)) : '';
  const entry = status.split('\n\n').find((each) => each.startsWith(`Package: ${name}\n`)) ?? '';
  const number = versionField.exec(entry)?.groups?.['number'];
  const version = `v${number}`;
  return {
    version: releases.includes(version) ? version : initialVersion(config),
    held: !/^Status: install/m.test(entry),
  };
}

export const installedVersion = async (
  files: NodeFiles,
  config: ClusterConfig,
  name: 'kubeadm' | 'kubelet' | 'kubectl',
): Promise<string> => (await installedPackage(files, config, name)).version;
