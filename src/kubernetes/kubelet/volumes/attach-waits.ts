// Times how long pods wait for volumes to attach. Upstream: WaitForAttachAndMount of the volume manager.

import type { Pod } from '../../api/generated/types.ts';

/** Cluster ms until a waiting pod gets a FailedMount Event (podAttachAndMountTimeout). */
const attachTimeout = 123_000;

export class AttachWaits {
  /** When each wait began, by pod UID. */
  private readonly since = new Map<string, number>();

  /** Records that the pod is still waiting. Returns the FailedMount message on timeout. */
  wait(pod: Pod, now: number): string | undefined {
    const uid = pod.metadata.uid ?? '';
    const since = this.since.get(uid) ?? now;
    const overdue = now - since >= attachTimeout;
    this.since.set(uid, overdue ? now : since);
    if (!overdue) return undefined;
    const volumes = (pod.spec.volumes ?? []).filter((volume) => volume.persistentVolumeClaim || volume.ephemeral);
    const list = volumes.map(({ name }) => name).join(' ');
    return `Unable to attach or mount volumes: unmounted volumes=[${list}], unattached volumes=[${list}], failed to process volumes=[]: context deadline exceeded`;
  }

  end(uid: string): void {
    this.since.delete(uid);
  }

  uids(): Iterable<string> {
    return this.since.keys();
  }
}
