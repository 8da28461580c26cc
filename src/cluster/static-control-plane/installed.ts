// Records which components kubeadm has set up on a control-plane machine, on the machine's own disk.
//
// Invariant: a machine that Drydock set up has no record until `kubeadm reset`.

import { type ClusterConfig, type Component, components } from '../config/config.ts';

/** Exists once a control-plane machine has booted. */
export const filesBlob = 'kubeadm-files';
export const installedBlob = 'kubeadm-installed';

/** The components that have run since the machine was bare or was reset. Undefined if Drydock set it up. */
export function parseInstalled(config: ClusterConfig, record: string | undefined): Component[] | undefined {
  if (record) return components.filter((component) => record.includes(`"${component}"`));
  return config.kubeadm?.bare ? [] : undefined;
}
