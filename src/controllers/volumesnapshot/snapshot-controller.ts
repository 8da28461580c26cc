// Snapshots of volumes: brings their custom resources into a new cluster and serves them. Upstream: the snapshot-controller that clusters install beside a CSI driver, and
// the sidecar external-snapshotter.
//
// Its caches are its own: those of the manager must sync before any controller starts, and these kinds may not be there.

import {
  causeOf,
  csiDrivers,
  customResourceDefinitions,
  diskDriver,
  InformerFactory,
  isAlreadyExists,
  isNotFound,
  keyOf,
  newController,
  persistentVolumeClaims,
  persistentVolumes,
  type ReconcileContext,
  type ReconcileResult,
  type RestClient,
  type VolumeSnapshot,
  type VolumeSnapshotContent,
  volumeSnapshotClasses,
  volumeSnapshotContents,
  volumeSnapshots,
  WorkQueue,
} from '../../client/index.ts';
import { type Clock, sleep } from '../../env/clock.ts';
import type { InitController } from '../shared/context.ts';
import { defaultClass, installedMark, snapshotDefinitions } from './definitions.ts';
import type { SnapshotStore } from './store.ts';
import { syncContent } from './sync-content.ts';
import { syncSnapshot } from './sync-snapshot.ts';

const name = 'snapshot-controller';
/** A cluster that starts has better things to do first. */
const settledMs = 4000;

export const initSnapshotController: InitController = ({ env, client, informers, recorder, onError }) => {
  const claims = informers.of(persistentVolumeClaims);
  const volumes = informers.of(persistentVolumes);
  return {
    async run(signal) {
      await sleep(env.clock, settledMs, signal).catch(() => {});
      while (!signal.aborted) {
        try {
          await install(client, env.clock, signal);
          break;
        } catch (error) {
          if (!signal.aborted) onError(name)('install', error);
          await sleep(env.clock, 2000, signal).catch(() => {});
        }
      }
      const own = new InformerFactory(env, client, {
        onError: ({ resource }, error) => onError(name)(resource, error),
      });
      const store: SnapshotStore = {
        env,
        client,
        recorder: recorder(name),
        claims: claims.lister,
        volumes: volumes.lister,
        snapshots: own.of(volumeSnapshots).lister,
        contents: own.of(volumeSnapshotContents).lister,
        classes: own.of(volumeSnapshotClasses).lister,
      };
      const queue = new WorkQueue({ clock: env.clock });
      const onSnapshot = (snapshot: VolumeSnapshot) => {
        queue.add(`snapshot ${keyOf(snapshot)}`, causeOf(snapshot));
        const content = snapshot.status?.boundVolumeSnapshotContentName;
        if (content && snapshot.metadata.deletionTimestamp) queue.add(`content ${content}`, causeOf(snapshot));
      };
      const onContent = (content: VolumeSnapshotContent) => {
        queue.add(`content ${keyOf(content)}`, causeOf(content));
        const { namespace, name: owner } = content.spec.volumeSnapshotRef;
        queue.add(`snapshot ${namespace}/${owner}`, causeOf(content));
      };
      own.of(volumeSnapshots).addHandler({ onAdd: onSnapshot, onUpdate: (_, snapshot) => onSnapshot(snapshot) });
      own.of(volumeSnapshotContents).addHandler({
        onAdd: onContent,
        onUpdate: (_, content) => onContent(content),
        onDelete: onContent,
      });

      async function reconcile(key: string, context: ReconcileContext): Promise<ReconcileResult> {
        const [kind, id = ''] = key.split(' ');
        const snapshot = kind === 'snapshot' && store.snapshots.getByKey(id);
        const content = kind === 'content' && store.contents.getByKey(id);
        try {
          if (snapshot) return await syncSnapshot(store, snapshot, context);
          if (content) return await syncContent(store, content, context);
        } catch (error) {
          if (!isNotFound(error) && !isAlreadyExists(error)) throw error;
        }
        return {};
      }
      own.start(signal);
      if (!(await own.waitForCacheSync(signal))) return;
      await newController({ env, name, queue, reconcile, workers: 2, onError: onError(name) }).run(signal);
    },
  };
};

/** Brings definitions and the default class into a cluster once. */
async function install(client: RestClient, clock: Clock, signal: AbortSignal): Promise<void> {
  const driver = await client.get(csiDrivers, { name: diskDriver });
  if (driver.metadata.annotations?.[installedMark]) return;
  for (const definition of snapshotDefinitions)
    await client.create(customResourceDefinitions, definition).catch(unlessThere);
  for (const { metadata } of snapshotDefinitions) {
    for (;;) {
      const { status } = await client.get(customResourceDefinitions, { name: metadata.name ?? '' });
      if (status?.conditions?.some(({ type, status: value }) => type === 'Established' && value === 'True')) break;
      await sleep(clock, 200, signal);
    }
  }
  await client.create(volumeSnapshotClasses, defaultClass).catch(unlessThere);
  const patch = { metadata: { annotations: { [installedMark]: 'true' } } };
  await client.patch(csiDrivers, { name: diskDriver }, 'application/merge-patch+json', patch);
}

function unlessThere(error: unknown): void {
  if (!isAlreadyExists(error)) throw error;
}
