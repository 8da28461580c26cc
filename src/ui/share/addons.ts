// Add-ons in links. A link has their names and settings in its configuration, and holds none of their objects.

import { addonClient, waitForAddons } from '../../addons/manager/operations.ts';
import { readState } from '../../addons/manager/state.ts';
import { listedAddons, withDependencies } from '../../addons/registry.ts';
import { sleep } from '../../base/env/clock.ts';
import { loadModule } from '../../base/env/load-module.ts';
import { monotonic } from '../../base/lib/async/date-steps.ts';
import { messageOf } from '../../base/lib/errors.ts';
import type { ClusterConfig } from '../../cluster/config/config.ts';
import { addonSpecOf } from '../../kubernetes/api/addon-state.ts';
import type { KubectlIo } from '../../tools/kubectl/io.ts';
import type { KubeObject } from '../../tools/kubectl/object.ts';
import { addonLinkSteps } from '../addons/registry.ts';

const pollIntervalMs = 500;

/** Replaces the add-ons that the cluster started with by those that it has now. */
export async function withCurrentAddons(config: ClusterConfig, fetch: KubectlIo['fetch']): Promise<ClusterConfig> {
  const client = addonClient(fetch);
  const state = await readState(client);
  const addonsInState = (wanted: string) =>
    listedAddons.filter(({ name }) => addonSpecOf(state, name)?.state === wanted);
  const addons = addonsInState('enabled')
    .filter((addon) => !addon.default)
    .map(({ name }) => name);
  const disabledAddons = addonsInState('disabled')
    .filter((addon) => addon.default || addon.onDemand)
    .map(({ name }) => name);
  const addonValues: Record<string, object> = {};
  for (const { name, currentValues } of listedAddons.filter(({ name }) => addons.includes(name))) {
    const stored = addonSpecOf(state, name)?.values;
    const values = currentValues ? await currentValues(client, stored) : stored;
    if (values) addonValues[name] = values;
  }

  const current = { ...config };
  delete current.addons;
  delete current.addonValues;
  delete current.disabledAddons;
  if (addons.length > 0) current.addons = addons;
  if (Object.keys(addonValues).length > 0) current.addonValues = addonValues;
  if (disabledAddons.length > 0) current.disabledAddons = disabledAddons;
  return current;
}

/** Waits for a new cluster's add-ons. Resolves with the error, or ''. */
export function addonsReady(
  { addons = [] }: ClusterConfig,
  { fetch, clock }: Pick<KubectlIo, 'fetch' | 'clock'>,
): Promise<string> {
  const options = { now: () => monotonic(clock), sleep: () => sleep(clock, pollIntervalMs) };
  return waitForAddons(addonClient(fetch), withDependencies(addons), ['Ready'], options).then(() => '', messageOf);
}

/** The earlier versions that add-ons need of objects in `state`, and the objects to delete afterwards. */
export async function addonHistory(state: KubeObject[], fetch: KubectlIo['fetch']) {
  const used = addonLinkSteps.filter(({ apiVersion }) => state.some((object) => object.apiVersion === apiVersion));
  const histories = await Promise.all(used.map(async ({ load }) => (await loadModule(load)).history(state, fetch)));
  return {
    versions: histories.flatMap((each) => each.versions),
    placeholders: histories.flatMap((each) => each.placeholders),
  };
}
