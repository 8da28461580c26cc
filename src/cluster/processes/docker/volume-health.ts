// Reports on a PVC that the user has removed its Docker volume. Upstream: the external-health-monitor of CSI.

import type { Clock } from '../../../base/env/clock.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import type { Node, PersistentVolume } from '../../../kubernetes/api/generated/types.ts';
import {
  dockerVolumeAnnotation,
  type EventRecorder,
  ignoreNotFound,
  type Lister,
  nodeSelectorMatches,
  nodes,
  persistentVolumeClaims,
  type RestClient,
  storageLocationOf,
} from '../../../kubernetes/client/index.ts';
import { type DataVolumeList, type DockerControl, lostVolumeMessage } from '../../../kubernetes/cri/docker-control.ts';

export interface VolumeHealthParts {
  clock: Clock;
  /** The driver's client, which reads PVCs, and the node's, which writes its Node. */
  clients: { driver: RestClient; node: RestClient };
  recorder: EventRecorder;
  control: Pick<DockerControl, 'listDataVolumes'>;
  volumes: Lister<PersistentVolume>;
  nodeName: string;
  location: string;
}

/** On a Node: the instance of the Docker volume with its hostPath files, which a pod's next mount would create again. */
const nodeFolderAnnotation = 'drydock.dev/docker-volume-instance';
const reason = 'VolumeConditionAbnormal';
/** Events expire, so a lost volume is reported again. */
const repeatMs = 10 * 60_000;

export class VolumeHealth {
  private readonly parts: VolumeHealthParts;
  /** When each lost Docker volume was last reported. */
  private readonly reportedAt = new Map<string, number>();
  /** The instance that the Node is known to have recorded. Unset before the first check. */
  private recorded: { instance: string | undefined } | undefined;

  constructor(parts: VolumeHealthParts) {
    this.parts = parts;
  }

  async check(): Promise<void> {
    const { volumes, control, clock, location } = this.parts;
    // PVs first: a Docker volume is created before its PV names it.
    const bound = volumes.list().filter(({ status }) => status?.phase === 'Bound');
    const { names, nodeFolder } = await control.listDataVolumes();
    for (const name of names) this.reportedAt.delete(name);
    for (const volume of bound) {
      const name = volume.metadata.annotations?.[dockerVolumeAnnotation];
      if (!name || storageLocationOf(volume) !== location || names.includes(name)) continue;
      const now = monotonic(clock);
      if (now - (this.reportedAt.get(name) ?? -Infinity) < repeatMs) continue;
      await this.warnClaim(volume, lostVolumeMessage(name));
      this.reportedAt.set(name, now);
    }
    await this.checkNodeFolder(nodeFolder, bound);
  }

  private async checkNodeFolder(
    { name, instance }: DataVolumeList['nodeFolder'],
    bound: PersistentVolume[],
  ): Promise<void> {
    if (this.recorded && this.recorded.instance === instance) return;
    const { clients, recorder, nodeName } = this.parts;
    const node = await clients.node.get(nodes, { name: nodeName });
    const earlier = node.metadata.annotations?.[nodeFolderAnnotation];
    if (earlier && earlier !== instance) {
      const message = `the Docker volume ${name} was removed, and with it all hostPath and local files of ${nodeName}`;
      recorder.event(node, 'Warning', reason, message);
      for (const volume of bound) if (mayBeOn(volume, node)) await this.warnClaim(volume, message);
    }
    if (earlier !== instance) {
      const patch = { metadata: { annotations: { [nodeFolderAnnotation]: instance ?? null } } };
      await clients.node.patch(nodes, node.metadata, 'application/merge-patch+json', patch);
    }
    this.recorded = { instance };
  }

  private async warnClaim({ spec: { claimRef } }: PersistentVolume, message: string): Promise<void> {
    const key = { namespace: claimRef?.namespace, name: claimRef?.name ?? '' };
    const claim = await this.parts.clients.driver.get(persistentVolumeClaims, key).catch(ignoreNotFound);
    if (claim && claim.metadata.uid === claimRef?.uid) this.parts.recorder.event(claim, 'Warning', reason, message);
  }
}

function mayBeOn({ spec: { hostPath, local, nodeAffinity } }: PersistentVolume, node: Node): boolean {
  const required = nodeAffinity?.required;
  return Boolean(hostPath ?? local) && (!required || nodeSelectorMatches(required, node));
}
