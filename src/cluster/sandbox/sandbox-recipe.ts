// A recipe that recreates a sandbox: configuration, initial state and actions. It comes from links, so it is untrusted.

import type { Extent } from '../../base/env/block-store.ts';
import { type ProcessFaults, readProcessFaults } from '../../base/env/process-faults.ts';
import type { FileEntry } from '../../base/files/archive.ts';
import { attempt } from '../../base/lib/errors.ts';
import { isObject } from '../../base/lib/is-object.ts';
import type { LoadedImage } from '../../nodes/image-store/blob-cache.ts';
import { type RouterFaults, readRouterFaults } from '../../nodes/network/underlay.ts';
import type { Cut } from '../cluster.ts';
import { type ClusterConfig, faultTargets } from '../config/config.ts';

/** All faults active at one time. */
export interface FaultState {
  killed: string[];
  cuts: Cut[];
  /** The injected faults, by process. */
  troubles?: Record<string, ProcessFaults>;
  router?: RouterFaults;
}

/** A recorded action. With only `after` and `ready`, a wait. */
export interface Action {
  /** Cluster ms since the previous action. */
  after: number;
  /** How many pods outside the cluster's own namespaces were ready by then. */
  ready: number;
  /** YAML of the created or changed objects. */
  apply?: string;
  /** YAML that names the deleted objects. */
  remove?: string;
  /** The active faults from now on. All others are cleared. */
  faults?: FaultState;
}

export interface SandboxRecipe {
  /** The author's note. Untrusted: render it only as text. */
  note: string;
  config: ClusterConfig;
  /** Text files, by name. `entriesOf` combines them with `entries`. */
  files: Record<string, string>;
  /** The rest of the file system. */
  entries?: FileEntry[];
  /** YAML to apply when the cluster is up. */
  manifests: string;
  /** Injected after the manifests have had time to start. */
  faults: FaultState;
  /** Replayed after that, in order. */
  actions?: Action[];
  /** Determines generated names, Service IP addresses and scheduler tie-breaks. */
  seed?: number;
  /** The volumes and images of a shared file. */
  data?: DataIndex;
}

/** Lists the bytes that follow those of the files, process disks and trash: the extents of each disk, then the blobs. */
export interface DataIndex {
  /** Omitted if the disks stayed in the browser. */
  disks?: { name: string; extents: Extent[] }[];
  blobs: { digest: string; size: number }[];
  images: LoadedImage[];
}

/** The parts of a recipe that apply to the running cluster. */
export type RecipeSteps = Pick<SandboxRecipe, 'manifests' | 'faults' | 'actions'>;

export const maxActions = 40;

export type Fields = Record<string, unknown>;
export const isStringMap = (value: unknown): value is Record<string, string> =>
  isObject(value) && Object.values(value).every((each) => typeof each === 'string');
export const isSize = (value: unknown): boolean => Number.isSafeInteger(value) && (value as number) >= 0;
export class DamagedSandboxError extends Error {}

export const damagedSandboxError = () => new DamagedSandboxError('this sandbox is damaged: parts of it are missing');

const isUpTo = (value: unknown, max: number): value is number =>
  typeof value === 'number' && value >= 0 && value <= max;

export async function readConfig(text: string): Promise<ClusterConfig> {
  const { parseClusterConfig } = await import('../config/parse-config.ts');
  const read = parseClusterConfig(text);
  if ('errors' in read) throw new Error(`this sandbox has an invalid cluster configuration: ${read.errors.join('; ')}`);
  return read.config;
}

/** Validates a recipe. Errors are messages for the user. */
export async function readRecipe(fields: Fields): Promise<SandboxRecipe> {
  const { note, config, files, manifests, faults, actions, seed } = fields;
  if (typeof note !== 'string' || typeof manifests !== 'string' || !isStringMap(files)) throw damagedSandboxError();
  const described = await readConfig(JSON.stringify(config ?? null));
  const names = faultTargets(described);
  const recipe: SandboxRecipe = { note, config: described, files, manifests, faults: readFaults(faults, names) };
  if (seed !== undefined) {
    if (!isUpTo(seed, 2 ** 32)) throw damagedSandboxError();
    recipe.seed = seed;
  }
  if (actions !== undefined) {
    if (!Array.isArray(actions)) throw damagedSandboxError();
    if (actions.length > maxActions) throw new Error(`this sandbox has more than ${maxActions} recorded actions`);
    recipe.actions = actions.map((action) => readAction(action, names));
  }
  return recipe;
}

function readAction(action: unknown, names: ReadonlySet<string>): Action {
  if (!isObject(action)) throw damagedSandboxError();
  const { after, ready, apply = '', remove = '', faults } = action;
  if (!isUpTo(after, Number.MAX_SAFE_INTEGER) || !isUpTo(ready, Number.MAX_SAFE_INTEGER)) throw damagedSandboxError();
  if (typeof apply !== 'string' || typeof remove !== 'string') throw damagedSandboxError();
  return {
    after,
    ready,
    ...(apply && { apply }),
    ...(remove && { remove }),
    ...(faults !== undefined && { faults: readFaults(faults, names) }),
  };
}

const dayMs = 86_400_000;

function isProcessFaults(given: unknown): boolean {
  const faults = attempt(() => readProcessFaults(given));
  return faults !== undefined && Math.max(faults.delay ?? 0, faults.skew ?? 0) <= dayMs;
}

function readFaults(faults: unknown, names: ReadonlySet<string>): FaultState {
  if (!isObject(faults)) throw damagedSandboxError();
  const { killed, cuts, troubles = {}, router } = faults;
  if (!Array.isArray(killed) || !Array.isArray(cuts) || !isObject(troubles)) throw damagedSandboxError();
  if (!Object.values(troubles).every(isProcessFaults)) throw damagedSandboxError();
  const known = (name: unknown): name is string => typeof name === 'string' && names.has(name);
  const isCut = (cut: unknown): cut is Cut =>
    isObject(cut) && [cut['a'], cut['b']].every((end) => end === '*' || known(end));
  const hasUnknownTarget = !Object.keys(troubles).every(known) || (router && !known('router'));
  if (!killed.every(known) || !cuts.every(isCut) || hasUnknownTarget)
    throw new Error('this sandbox injects faults into processes that its cluster does not have');

  const state: FaultState = { killed, cuts: cuts.map(({ a, b }) => ({ a, b })) };
  if (Object.keys(troubles).length > 0) state.troubles = troubles as Record<string, ProcessFaults>;
  if (router !== undefined) {
    const routerFaults = attempt(() => readRouterFaults(router));
    if (routerFaults === undefined) throw damagedSandboxError();
    state.router = routerFaults;
  }
  return state;
}
