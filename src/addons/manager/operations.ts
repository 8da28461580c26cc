// Lists, enables and disables add-ons through the API server. Shared by the terminal, the page, lessons and the CLI.

import { messageOf } from '../../base/lib/errors.ts';
import { addonSpecOf, addonStatusOf } from '../../kubernetes/api/addon-state.ts';
import type { ConfigMap, Service } from '../../kubernetes/api/generated/types.ts';
import { daemonSets, deployments, endpointSlices } from '../../kubernetes/client/resources.ts';
import { ignoreNotFound, isTransient } from '../../kubernetes/client/rest/errors.ts';
import { RestClient, type RestConfig } from '../../kubernetes/client/rest/rest-client.ts';
import type { Addon, Manifest } from '../addon.ts';
import { findAddon, listedAddons, withDependencies } from '../registry.ts';
import { requireUnused } from './custom-resources.ts';
import { requireLinuxNode } from './linux-nodes.ts';
import { displayName } from './objects.ts';
import { type Requests, readState, requestStates } from './state.ts';

export interface AddonReport {
  addon: Addon;
  /** Whether it is meant to run. */
  enabled: boolean;
  status: 'Disabled' | 'OnDemand' | 'Installing' | 'NotReady' | 'Ready' | 'Disabling' | 'Failed';
  /** The error, or what it is waiting for. */
  message?: string;
  /** The object that is not ready. */
  blocker?: Manifest;
}

/** `fetch` takes paths and adds the credentials. */
export const addonClient = (fetch: RestConfig['fetch']): RestClient =>
  new RestClient({ fetch, server: '', userAgent: 'addons' });

async function isServing(client: RestClient, object: Manifest): Promise<boolean> {
  const { kind, metadata } = object;
  if (kind === 'Deployment') {
    const live = await client.get(deployments, metadata).catch(ignoreNotFound);
    return Boolean(live?.spec.replicas && live.status?.availableReplicas);
  }
  if (kind === 'DaemonSet')
    return Boolean((await client.get(daemonSets, metadata).catch(ignoreNotFound))?.status?.numberAvailable);
  if (kind !== 'Service' || !(object as Service).spec?.selector) return true;
  const { items } = await client.list(endpointSlices, metadata.namespace, {
    labelSelector: `kubernetes.io/service-name=${metadata.name}`,
  });
  return items.some(({ endpoints }) => endpoints?.some(({ conditions }) => conditions?.ready));
}

async function reportOf(client: RestClient, state: ConfigMap | undefined, addon: Addon): Promise<AddonReport> {
  const spec = addonSpecOf(state, addon.name);
  const { observedGeneration, completedGeneration, error, waiting, objects = [] } = addonStatusOf(state, addon.name);
  const base = { addon, enabled: spec?.state === 'enabled' };
  if (!spec) return { ...base, status: 'Disabled' };
  const isObserved = observedGeneration === spec.generation;
  if (isObserved && error) return { ...base, status: 'Failed', message: error };
  if (completedGeneration !== spec.generation) {
    const message = `Waiting for ${(isObserved && waiting) || 'the add-on manager in kube-controller-manager'}`;
    return { ...base, status: spec.state === 'disabled' ? 'Disabling' : 'Installing', message };
  }
  if (spec.state === 'disabled') return { ...base, status: 'Disabled' };
  if (spec.state === 'on-demand')
    return { ...base, status: 'OnDemand', message: `Starts with the first ${addon.onDemand?.trigger}` };
  // Deployments come before their Services.
  for (const blocker of objects.toReversed())
    if (!(await isServing(client, blocker)))
      return { ...base, status: 'NotReady', message: `Waiting for ${displayName(blocker)}`, blocker };
  return { ...base, status: 'Ready' };
}

export async function listAddons(client: RestClient, of: readonly Addon[] = listedAddons): Promise<AddonReport[]> {
  const state = await readState(client);
  return Promise.all(of.map((addon) => reportOf(client, state, addon)));
}

/**
 * Requests add-ons and their dependencies, and resolves with them all. One that is already enabled is repaired.
 * @param values new settings by add-on name, which also overwrite edits of its objects. Other add-ons keep theirs.
 */
export async function enableAddons(
  client: RestClient,
  names: readonly string[],
  values: Readonly<Record<string, object>> = {},
): Promise<Addon[]> {
  const named = names.map((name) => findAddon(name).name);
  const all = withDependencies(named);
  for (const addon of all) await requireLinuxNode(client, addon);
  await requestStates(client, async (state) => {
    const requests: Requests = {};
    for (const addon of all)
      if (named.includes(addon.name) || (await reportOf(client, state, addon)).status !== 'Ready')
        requests[addon.name] = values[addon.name]
          ? { state: 'enabled', values: values[addon.name], overwrite: true }
          : { state: 'enabled', values: addonSpecOf(state, addon.name)?.values };
    return requests;
  });
  return all;
}

/** Rejects, and changes nothing, if another add-on needs one of them or ResourcesInUse applies. */
export async function disableAddons(
  client: RestClient,
  names: readonly string[],
  deleteResources = false,
): Promise<Addon[]> {
  const all = [...new Set(names.map(findAddon))];
  await requestStates(client, async (state) => {
    const requests: Requests = {};
    for (const addon of all) {
      const { name } = addon;
      const spec = addonSpecOf(state, name);
      const status = addonStatusOf(state, name);
      const isDisabled = spec?.state === 'disabled' && status.completedGeneration === spec.generation;
      // A disabled add-on may have left PVCs to delete. If it has kinds, it is not disabled again, because custom
      // resources that exist by now belong to another installation.
      const deletesLeftovers = deleteResources && !addon.kinds;
      if (!spec || (isDisabled && !deletesLeftovers)) continue;
      const dependent = listedAddons.find(
        (other) =>
          other.dependencies?.includes(name) &&
          !all.includes(other) &&
          addonSpecOf(state, other.name)?.state === 'enabled',
      );
      if (dependent) throw new Error(`${dependent.name} depends on ${name}: disable it first`);
      if (!deleteResources) await requireUnused(client, addon, status.objects ?? []);
      requests[name] = { state: 'disabled', deleteResources };
    }
    return requests;
  });
  return all;
}

export interface WaitOptions {
  now(): number;
  /** The pause between polls. It cancels the wait by rejecting. */
  sleep(): Promise<unknown>;
  timeoutMs?: number;
  /** Called when an add-on's status or message changes. */
  onProgress?(report: AddonReport): void;
}

/** Waits until each add-on has one of the statuses. Rejects with a message for the user. */
export async function waitForAddons(
  client: RestClient,
  all: readonly Addon[],
  goals: readonly AddonReport['status'][],
  { now, sleep, timeoutMs = 300_000, onProgress }: WaitOptions,
): Promise<void> {
  const deadline = now() + timeoutMs;
  for (const addon of all) {
    let last: AddonReport | undefined;
    for (;;) {
      const report = await readState(client)
        .then((state) => reportOf(client, state, addon))
        .catch((error): AddonReport => {
          if (!isTransient(error)) throw error;
          return {
            addon,
            enabled: true,
            status: 'Installing',
            message: `Waiting for the API server: ${messageOf(error)}`,
          };
        });
      const { status, message = `It is ${status}`, blocker } = report;
      if (status === 'Failed') throw new Error(`add-on ${addon.name} failed: ${message}`);
      if (status !== last?.status || report.message !== last.message) onProgress?.(report);
      if (goals.includes(status)) break;
      last = report;
      if (now() < deadline) {
        await sleep();
        continue;
      }
      const next = blocker
        ? `. For the cause, run: why ${blocker.kind.toLowerCase()}/${blocker.metadata.name} -n ${blocker.metadata.namespace}`
        : '';
      throw new Error(`add-on ${addon.name} timed out. ${message}${next}`);
    }
  }
}
