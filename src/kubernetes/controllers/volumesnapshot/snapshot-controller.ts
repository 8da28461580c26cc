// Installs the snapshot CRDs and reconciles them. Upstream: snapshot-controller and the external-snapshotter sidecar.
// It has its own informers, because shared ones must sync before any controller starts and these CRDs may not exist.

import { type Clock, sleep } from '../../../base/env/clock.ts';
import {
  causeOf,
  csiDrivers,
  customResourceDefinitions,
  diskDriver,
  InformerFactory,
  ignoreAlreadyExists,
  isAlreadyExists,
  isNotFound,
  keyOf,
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
import type { InitController } from '../shared/context.ts';
import { defaultClass, installedMark, snapshotDefinitions } from './definitions.ts';
import type { SnapshotStore } from './store.ts';
import { syncContent } from './sync-content.ts';
import { syncSnapshot } from './sync-snapshot.ts';

const name = 'snapshot-controller';
const installRetryMs = 2000;
const establishedPollMs = 200;

export const initSnapshotController: InitController = (context) => {
  const { env, client, config, informers, recorder, onError, controller } = context;
  const claims = informers.of(persistentVolumeClaims);
  const volumes = informers.of(persistentVolumes);
  return {
    async run(signal) {
      await sleep(env.clock, config.snapshotStartDelayMs, signal).catch(() => {});
      while (!signal.aborted) {
        try {
          await install(client, env.clock, signal);
          break;
        } catch (error) {
          if (!signal.aborted) onError(name)('install', error);
          await sleep(env.clock, installRetryMs, signal).catch(() => {});
        }
      }
      const ownInformers = new InformerFactory(env, client, {
        onError: ({ resource }, error) => onError(name)(resource, error),
      });
      const store: SnapshotStore = {
        env,
        client,
        recorder: recorder(name),
        claims: claims.lister,
        volumes: volumes.lister,
        snapshots: ownInformers.of(volumeSnapshots).lister,
        contents: ownInformers.of(volumeSnapshotContents).lister,
        classes: ownInformers.of(volumeSnapshotClasses).lister,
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
      ownInformers.of(volumeSnapshots).addHandler({ onAddOrUpdate: onSnapshot });
      ownInformers.of(volumeSnapshotContents).addHandler({ onAnyEvent: onContent });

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
      ownInformers.start(signal);
      if (!(await ownInformers.waitForCacheSync(signal))) return;
      await controller(name, { queue, reconcile, workers: 2 }).run(signal);
    },
  };
};

/** Installs the CRDs and the default VolumeSnapshotClass, once per cluster. */
async function install(client: RestClient, clock: Clock, signal: AbortSignal): Promise<void> {
  const driver = await client.get(csiDrivers, { name: diskDriver });
  if (driver.metadata.annotations?.[installedMark]) return;
  for (const definition of snapshotDefinitions)
    await client.create(customResourceDefinitions, definition).catch(ignoreAlreadyExists);
  for (const { metadata } of snapshotDefinitions) {
    for (;;) {
      const { status } = await client.get(customResourceDefinitions, { name: metadata.name ?? '' });
      if (status?.conditions?.some(({ type, status: value }) => type === 'Established' && value === 'True')) break;
      await sleep(clock, establishedPollMs, signal);
    }
  }
  await client.create(volumeSnapshotClasses, defaultClass).catch(ignoreAlreadyExists);
  const patch = { metadata: { annotations: { [installedMark]: 'true' } } };
  await client.patch(csiDrivers, { name: diskDriver }, 'application/merge-patch+json', patch);
}
