// Reads from the page everything that a copy for others can hold.

import { listedAddons } from '../../addons/registry.ts';
import { type ClusterConfig, faultTargets, shareableConfig } from '../../cluster/config/config.ts';
import { maxActions } from '../../cluster/sandbox/sandbox-recipe.ts';
import type { StoredSeed } from '../../cluster/sandbox/stored-config.ts';
import { readStored } from '../../cluster/storage/index.ts';
import { listStoredData } from '../../cluster/storage/operations.ts';
import { rewindOf } from '../rewind/rewind.svelte.ts';
import type { Features } from '../state/features.ts';
import { withCurrentAddons } from './addons.ts';
import type { Material } from './copy.ts';
import { offeredFiles } from './files.ts';
import { latestReleases } from './helm-releases.ts';
import { presentSteps } from './present.ts';
import { reconstructSteps } from './reconstruct.ts';
import { type HistorySource, readState, type Step } from './steps.ts';
import { offeredVolumes } from './volumes.ts';

/** The displayed state, that with the actions that led to it, or that with its volumes and images. */
export type Scope = 'present' | 'replay' | 'data';

/** False if the steps use the kinds of an add-on that has been disabled since. */
function canReplay(steps: readonly Step[], { addons = [] }: ClusterConfig): boolean {
  const objects = steps.flatMap(({ apply, remove }) => [...apply, ...remove]);
  const usesGroup = (group: string) => objects.some(({ apiVersion }) => apiVersion.startsWith(`${group}/`));
  const disabled = listedAddons.filter(({ name }) => !addons.includes(name));
  return !disabled.some(({ kinds = {} }) => Object.keys(kinds).some(usesGroup));
}

const useBackup = 'Only a backup of the sandbox can hold it';

export async function readMaterial(page: Features, scope: Scope): Promise<Material> {
  const { cluster, past } = page.connection;
  if (!cluster) throw new Error('the cluster is still starting');
  const withoutCluster = { isReplay: false, files: offeredFiles(page.files.tree), volumes: [], images: [] };
  if (cluster.config.kubeadm?.bare) {
    if (!page.connection.awaitsInit) throw new Error(`You built this cluster with kubeadm. ${useBackup}.`);
    return { ...withoutCluster, config: shareableConfig(cluster.config), steps: [], releases: new Map() };
  }

  const io = { ...page.commands.kubectlIo(past?.fetch), stdout: () => {}, stderr: () => {} };
  const config = await withCurrentAddons(shareableConfig(cluster.config), io.fetch);
  const source: HistorySource = {
    io,
    fetch: page.commands.kubectlIo().fetch,
    history: rewindOf(page).history,
    until: past?.time ?? cluster.clock.now(),
    steps: cluster.clock.timeSync?.steps,
    processes: faultTargets(config),
    zoneOf: (node) => config.racks?.find(({ name }) => name === page.faults.rackOf(node))?.zone,
    isStaticPod: (name) => page.connection.nodeOf(name) !== undefined,
  };
  // etcd may compact a revision at any time.
  const replay = scope === 'replay' ? await reconstructSteps(source).catch(() => undefined) : undefined;
  const steps = replay && canReplay(replay, config) ? replay : await presentSteps(source);
  if (steps.length - 1 > maxActions) throw new Error(`This cluster needs more than ${maxActions} steps. ${useBackup}.`);
  const seed = readStored<StoredSeed | undefined>('seed', undefined)?.seed;
  const material = {
    ...withoutCluster,
    config,
    ...(seed !== undefined && { seed }),
    steps,
    isReplay: steps === replay,
    releases: await latestReleases(steps.flatMap(({ apply }) => apply)),
  };
  if (scope !== 'data') return material;
  const stored = await listStoredData(cluster.config.name);
  return { ...material, volumes: offeredVolumes(await readState(source), stored), images: stored.images };
}
