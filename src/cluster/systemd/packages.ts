// The files of apt and dpkg on a machine of a kubeadm-style cluster. They describe only the Kubernetes packages.

import type { NodeFiles } from '../../kubernetes/cri/node-files.ts';
import type { ClusterConfig } from '../config/config.ts';
import { dpkgStatusFile, initialVersion, installedPackage, minorOf } from '../kubeadm-files/versions.ts';

const packageNames = ['kubeadm', 'kubectl', 'kubelet'];
export const sourcesFile = '/etc/apt/sources.list.d/kubernetes.list';

export const repositoryOf = (minor: number) => `https://pkgs.k8s.io/core:/stable:/v1.${minor}/deb`;
export const debianVersion = (release: string) => `${release.slice(1)}-1.1`;

export interface Package {
  name: string;
  version: string;
  held: boolean;
}

export const readPackages = (files: NodeFiles, config: ClusterConfig): Promise<Package[]> =>
  Promise.all(packageNames.map(async (name) => ({ name, ...(await installedPackage(files, config, name)) })));

export function writePackages(files: NodeFiles, packages: Package[]): Promise<void> {
  const entry = ({ name, version, held }: Package) =>
    `Package: ${name}\nStatus: ${held ? 'hold' : 'install'} ok installed\nVersion: ${debianVersion(version)}\n\n`;
  return files.write(dpkgStatusFile, packages.map(entry).join(''));
}

/** Does nothing on a node that has the files. */
export async function initializePackages(files: NodeFiles, config: ClusterConfig): Promise<void> {
  if (!config.kubeadm || (await files.stat(dpkgStatusFile))) return;
  const repository = repositoryOf(minorOf(initialVersion(config)));
  if (!(await files.stat(sourcesFile)))
    await files.write(sourcesFile, `deb [signed-by=/etc/apt/keyrings/kubernetes-apt-keyring.gpg] ${repository}/ /\n`);
  await writePackages(files, await readPackages(files, config));
}
