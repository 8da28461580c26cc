// Attaches volumes to the nodes whose pods use them, and detaches unused ones. Upstream:
// pkg/controller/volume/attachdetach. The queue key "volume x" reconciles VolumeAttachments; "node y" reconciles
// node.status.volumesAttached.
// Invariants: a single-node volume is never attached to two nodes; a mounted volume is force-detached
// only from an unhealthy node after six minutes, or from an out-of-service node; node status is updated before a detach.

import { withCrypto } from '../../../base/env/crypto.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import { hexOf } from '../../../base/lib/encoding/bytes.ts';
import type { Node, PersistentVolume, Pod, VolumeAttachment } from '../../api/generated/types.ts';
import { isPodTerminal } from '../../api/helpers/phase.ts';
import { isReady } from '../../api/helpers/readiness.ts';
import {
  attachableName,
  causeOf,
  claimKeysOf,
  csiDrivers,
  ignoreAlreadyExists,
  ignoreNotFound,
  isShareable,
  namespacedKey,
  nodes,
  persistentVolumeClaims,
  persistentVolumes,
  pods,
  type ReconcileContext,
  type ReconcileResult,
  referenceTo,
  volumeAttachments,
  WorkQueue,
} from '../../client/index.ts';
import type { InitController } from '../shared/context.ts';
import { multiAttachMessage } from './multi-attach.ts';

const name = 'persistentvolume-attach-detach-controller';
const podsByClaim = 'pods by claim';
const byVolume = 'attachments by volume';
const byNode = 'attachments by node';
const maxWaitForUnmountMs = 6 * 60_000;
const outOfService = 'node.kubernetes.io/out-of-service';

export const initAttachDetachController: InitController = ({ env, client, informers, recorder, controller }) => {
  const queue = new WorkQueue({ clock: env.clock });
  const events = recorder('attachdetach-controller');
  const podInformer = informers.of(pods);
  const nodeInformer = informers.of(nodes);
  const claimInformer = informers.of(persistentVolumeClaims);
  const volumeInformer = informers.of(persistentVolumes);
  const driverInformer = informers.of(csiDrivers);
  const attachmentInformer = informers.of(volumeAttachments);
  podInformer.addIndex(podsByClaim, claimKeysOf);
  attachmentInformer.addIndex(byVolume, ({ spec }) => [spec.source.persistentVolumeName ?? '']);
  attachmentInformer.addIndex(byNode, ({ spec }) => [spec.nodeName]);
  /** When each attachment stopped being needed, by name. */
  const unwantedSince = new Map<string, number>();
  /** Attachments whose deletion was requested. The cache may still hold them, and the request may have been lost. */
  const detached = new Set<string>();
  /** By volume: the last attachment whose creation was requested, until the cache has it. */
  const requested = new Map<string, string>();
  /** "volume node" pairs for which a Multi-Attach error was reported. */
  const reported = new Set<string>();

  const onPod = (pod: Pod) => {
    if (!pod.spec.nodeName) return;
    for (const key of claimKeysOf(pod)) {
      const volume = claimInformer.lister.getByKey(key)?.spec.volumeName;
      if (volume) queue.add(`volume ${volume}`, causeOf(pod));
    }
  };
  podInformer.addHandler({
    onAdd: onPod,
    onUpdate: (old, pod) => {
      if (old.spec.nodeName !== pod.spec.nodeName || isPodTerminal(old) !== isPodTerminal(pod)) onPod(pod);
    },
    onDelete: onPod,
  });
  const onVolume = (volume: PersistentVolume) => {
    if (attachableName(volume)) queue.add(`volume ${volume.metadata.name}`, causeOf(volume));
  };
  volumeInformer.addHandler({ onAddOrUpdate: onVolume });
  claimInformer.addHandler({
    onUpdate(old, claim) {
      if (old.spec.volumeName !== claim.spec.volumeName) queue.add(`volume ${claim.spec.volumeName}`, causeOf(claim));
    },
  });
  const onAttachment = (attachment: VolumeAttachment) => {
    const { nodeName, source } = attachment.spec;
    const volumeName = source.persistentVolumeName ?? '';
    if (requested.get(volumeName) === attachment.metadata.name) requested.delete(volumeName);
    queue.add(`volume ${volumeName}`, causeOf(attachment));
    queue.add(`node ${nodeName}`, causeOf(attachment));
  };
  attachmentInformer.addHandler({
    onAddOrUpdate: onAttachment,
    onDelete(attachment) {
      unwantedSince.delete(attachment.metadata.name);
      detached.delete(attachment.metadata.name);
      onAttachment(attachment);
    },
  });
  const onNode = (node: Node) => {
    queue.add(`node ${node.metadata.name}`, causeOf(node));
    for (const { spec } of attachmentInformer.lister.byIndex(byNode, node.metadata.name))
      queue.add(`volume ${spec.source.persistentVolumeName}`, causeOf(node));
  };
  nodeInformer.addHandler({
    onUpdate(old, node) {
      const relevantFields = ({ spec, status }: Node) =>
        JSON.stringify([spec?.taints, status?.volumesInUse, status?.volumesAttached]);
      if (relevantFields(old) !== relevantFields(node)) onNode(node);
    },
    onDelete: onNode,
  });

  /** Scheduled pods that use the volume. */
  function usersOf({ spec }: PersistentVolume): Pod[] {
    const { claimRef } = spec;
    if (!claimRef) return [];
    const key = namespacedKey(claimRef.namespace, claimRef.name ?? '');
    if (claimInformer.lister.getByKey(key)?.metadata.uid !== claimRef.uid) return [];
    return podInformer.lister.byIndex(podsByClaim, key).filter((pod) => pod.spec.nodeName && !isPodTerminal(pod));
  }

  async function syncVolume(volume: PersistentVolume, context: ReconcileContext): Promise<ReconcileResult> {
    const { name: volumeName } = volume.metadata;
    const driver = volume.spec.csi?.driver ?? '';
    if (!attachableName(volume) || driverInformer.lister.getByKey(driver)?.spec.attachRequired === false) return {};
    const users = usersOf(volume);
    const wanted = new Set(users.map(({ spec }) => spec.nodeName as string));
    const isExclusive = !isShareable(volume);
    const attachments = attachmentInformer.lister.byIndex(byVolume, volumeName);
    let wait: number | undefined;
    for (const attachment of attachments) {
      if (attachment.metadata.deletionTimestamp) continue;
      if (wanted.has(attachment.spec.nodeName)) {
        unwantedSince.delete(attachment.metadata.name);
        if (detached.has(attachment.metadata.name)) await keep(attachment, context);
      } else {
        const left = await detach(volume, attachment, context);
        if (left !== undefined) wait = Math.min(wait ?? left, left);
      }
    }
    for (const nodeName of wanted) {
      if (attachments.some(({ spec }) => spec.nodeName === nodeName)) continue;
      const others = attachments.filter(({ spec }) => spec.nodeName !== nodeName);
      const waiting = users.filter(({ spec }) => spec.nodeName === nodeName);
      if (others.length > 0 && isExclusive) {
        if (reported.has(`${volumeName} ${nodeName}`)) continue;
        reported.add(`${volumeName} ${nodeName}`);
        const blockingPods = users.filter(({ spec }) => others.some((other) => other.spec.nodeName === spec.nodeName));
        for (const pod of waiting)
          events.event(pod, 'Warning', 'FailedAttachVolume', multiAttachMessage(volumeName, pod, blockingPods), {
            trace: context.trace,
          });
        continue;
      }
      reported.delete(`${volumeName} ${nodeName}`);
      await attach(volume, nodeName, context);
      if (isExclusive) break;
    }
    return wait === undefined ? {} : { requeueAfterMs: Math.max(1, wait) };
  }

  async function attach(volume: PersistentVolume, nodeName: string, context: ReconcileContext): Promise<void> {
    const { driver = '', volumeHandle = '' } = volume.spec.csi ?? {};
    // Read before any await, so that it agrees with the cache that the caller saw.
    const earlier = requested.get(volume.metadata.name);
    await context.plan({ subject: referenceTo(volume), intent: { type: 'attach', node: nodeName } });
    const metadata = { name: await attachmentName(volumeHandle, driver, nodeName) };
    // An attachment to another node may be on its way to the cache. Its arrival queues the volume again.
    if (earlier && earlier !== metadata.name && !isShareable(volume) && (await exists(earlier, context))) return;
    requested.set(volume.metadata.name, metadata.name);
    const spec = { attacher: driver, nodeName, source: { persistentVolumeName: volume.metadata.name } };
    await client.create(volumeAttachments, { metadata, spec }, { trace: context.trace }).catch(ignoreAlreadyExists);
  }

  async function exists(attachmentName: string, { trace }: ReconcileContext): Promise<boolean> {
    return Boolean(await client.get(volumeAttachments, { name: attachmentName }, { trace }).catch(ignoreNotFound));
  }

  /** Resolves with a requeue delay in ms if the volume is still mounted on the node. */
  async function detach(
    volume: PersistentVolume,
    attachment: VolumeAttachment,
    context: ReconcileContext,
  ): Promise<number | undefined> {
    const { nodeName } = attachment.spec;
    const node = nodeInformer.lister.getByKey(nodeName);
    const uniqueName = attachableName(volume) ?? '';
    const now = monotonic(env.clock);
    const since = unwantedSince.get(attachment.metadata.name) ?? now;
    unwantedSince.set(attachment.metadata.name, since);
    const isOutOfService = node?.spec?.taints?.some(({ key }) => key === outOfService);
    if (node?.status?.volumesInUse?.includes(uniqueName) && !isOutOfService) {
      const left = since + maxWaitForUnmountMs - now;
      if (left > 0) return left;
      if (isReady(node)) return maxWaitForUnmountMs;
    }
    await context.plan({ subject: referenceTo(volume), intent: { type: 'detach', node: nodeName } });
    const { name: attachmentName, uid } = attachment.metadata;
    detached.add(attachmentName);
    if (node) await writeAttached(node, attachedTo(nodeName), context);
    await client
      .delete(volumeAttachments, { name: attachmentName }, { preconditions: { uid } }, { trace: context.trace })
      .catch(ignoreNotFound);
    return undefined;
  }

  /** Restores an attachment that is needed again to the node's status, if its deletion never reached the server. */
  async function keep(attachment: VolumeAttachment, context: ReconcileContext): Promise<void> {
    const { name: attachmentName, uid } = attachment.metadata;
    const live = await client
      .get(volumeAttachments, { name: attachmentName }, { trace: context.trace })
      .catch(ignoreNotFound);
    if (live?.metadata.uid !== uid || live?.metadata.deletionTimestamp) return;
    detached.delete(attachmentName);
    queue.add(`node ${attachment.spec.nodeName}`, causeOf(attachment));
  }

  /** Volumes that are attached to the node and not being detached. */
  function attachedTo(nodeName: string): string[] {
    return attachmentInformer.lister
      .byIndex(byNode, nodeName)
      .filter(({ metadata, status }) => status?.attached && !metadata.deletionTimestamp && !detached.has(metadata.name))
      .flatMap(({ spec }) => {
        const volume = volumeInformer.lister.getByKey(spec.source.persistentVolumeName ?? '');
        return volume ? [attachableName(volume) ?? ''] : [];
      })
      .sort();
  }

  /** Sets node.status.volumesAttached, and returns the names that it did not have before. */
  async function writeAttached(node: Node, names: readonly string[], context: ReconcileContext): Promise<string[]> {
    const known = (node.status?.volumesAttached ?? []).map((volume) => volume.name);
    if (JSON.stringify([...known].sort()) === JSON.stringify(names)) return [];
    const volumesAttached = names.length > 0 ? names.map((each) => ({ name: each, devicePath: '' })) : null;
    const patch = { status: { volumesAttached } };
    const options = { subresource: 'status', trace: context.trace };
    await client.patch(nodes, { name: node.metadata.name }, 'application/merge-patch+json', patch, options);
    return names.filter((each) => !known.includes(each));
  }

  async function syncNode(node: Node, context: ReconcileContext): Promise<void> {
    const { name: nodeName } = node.metadata;
    const newlyAttached = await writeAttached(node, attachedTo(nodeName), context);
    for (const { spec } of attachmentInformer.lister.byIndex(byNode, nodeName)) {
      const volume = volumeInformer.lister.getByKey(spec.source.persistentVolumeName ?? '');
      if (!volume || !newlyAttached.includes(attachableName(volume) ?? '')) continue;
      const message = `AttachVolume.Attach succeeded for volume "${volume.metadata.name}" `;
      for (const pod of usersOf(volume))
        if (pod.spec.nodeName === nodeName)
          events.event(pod, 'Normal', 'SuccessfulAttachVolume', message, { trace: context.trace });
    }
  }

  async function reconcile(key: string, context: ReconcileContext): Promise<ReconcileResult> {
    const [kind, id = ''] = key.split(' ');
    if (kind === 'node') {
      const node = nodeInformer.lister.getByKey(id);
      if (node) await syncNode(node, context);
      return {};
    }
    const volume = volumeInformer.lister.getByKey(id);
    return volume ? syncVolume(volume, context) : {};
  }

  // A single worker, so that a concurrent reconcile with stale data cannot undo a detach's node status update.
  return controller(name, { queue, reconcile });
};

/** The deterministic VolumeAttachment name that CSI uses, which prevents duplicates. */
async function attachmentName(handle: string, driver: string, nodeName: string): Promise<string> {
  const text = new TextEncoder().encode(`${handle}${driver}${nodeName}`);
  const hash = new Uint8Array(await withCrypto((subtle) => subtle.digest('SHA-256', text)));
  return `csi-${hexOf(hash)}`;
}
