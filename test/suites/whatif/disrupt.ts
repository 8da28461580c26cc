// Performs a trial's disruption with kubectl and the cluster's faults.

import type { AddonCluster } from '../../integration/support/index.ts';
import { listPods, listWorkloads, nameOf, podsOf } from './objects.ts';
import { type Cell, controlPlaneOutageSeconds, type Trial, targetNode, targetRack } from './trials.ts';

/** The pod, node, zone or workload that is disrupted for a cell. Empty for the control plane. */
export async function chooseTarget(cluster: AddonCluster, { kind }: Trial, { column }: Cell): Promise<string> {
  const name = nameOf(column);
  switch (kind) {
    case 'delete-pod':
      return podsOf(name, await listPods(cluster))[0]?.metadata.name ?? '';
    case 'drain':
    case 'lose-node':
      return targetNode;
    case 'lose-zone':
      return targetRack.zone;
    case 'rollout':
    case 'bad-rollout':
      return (await listWorkloads(cluster)).find((workload) => workload.name === name)?.column ?? '';
    case 'lose-control-plane':
      return '';
  }
}

export function lostNodes({ kind }: Trial): string[] {
  if (kind === 'lose-zone') return targetRack.nodes;
  return kind === 'lose-node' ? [targetNode] : [];
}

export async function disrupt(cluster: AddonCluster, { kind, seconds }: Trial, targets: string[]): Promise<void> {
  const { faults } = cluster.cluster;
  switch (kind) {
    case 'delete-pod':
      await cluster.ok(`kubectl delete pod --wait=false ${targets.join(' ')}`);
      return;
    case 'drain':
      // A budget may block it, which the pods that remain on the node show.
      await cluster.sh(
        `kubectl drain ${targetNode} --ignore-daemonsets --delete-emptydir-data --force --timeout=${seconds}s`,
      );
      return;
    case 'lose-node':
      return faults.kill(targetNode);
    case 'lose-zone':
      return faults.kill(targetRack.name);
    case 'rollout':
      for (const target of targets) await cluster.ok(`kubectl rollout restart ${target}`);
      return;
    case 'bad-rollout':
      for (const target of targets) await cluster.ok(`kubectl set image ${target} server=busybox:does-not-exist`);
      return;
    case 'lose-control-plane': {
      const controlPlane = cluster.cluster.processes().filter(({ role }) => role !== 'node');
      for (const { name } of controlPlane) faults.kill(name);
      await cluster.sleep(controlPlaneOutageSeconds * 1000);
      for (const { name } of controlPlane) faults.start(name);
    }
  }
}
