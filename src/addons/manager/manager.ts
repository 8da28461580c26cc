// The add-on manager: a controller that installs and removes add-ons on request, and upgrades them when it starts.
// It does not watch their objects, so a learner can edit, break and delete those.

import type { Env } from '../../base/env/env.ts';
import { loadModule } from '../../base/env/load-module.ts';
import { formatTraceparent, type TraceContext } from '../../base/env/trace.ts';
import { messageOf } from '../../base/lib/errors.ts';
import {
  type AddonSpec,
  type AddonStatus,
  addonSpecOf,
  addonStateKey,
  addonStatusOf,
  managerName,
} from '../../kubernetes/api/addon-state.ts';
import type { ConfigMap } from '../../kubernetes/api/generated/types.ts';
import { semanticEqual } from '../../kubernetes/client/equality.ts';
import {
  causeOf,
  configMaps,
  InformerFactory,
  isAlreadyExists,
  isConflict,
  isTransient,
  newController,
  newEventRecorder,
  type ReconcileContext,
  type ReconcileResult,
  RestClient,
  referenceTo,
  WorkQueue,
} from '../../kubernetes/client/index.ts';
import type { Addon, Manifest, ManifestContext } from '../addon.ts';
import { addons, withDependencies } from '../registry.ts';
import { Demand } from './demand.ts';
import { install } from './install.ts';
import { legacyManifests, otherInstaller } from './legacy.ts';
import { onLinuxNodes, requireLinuxNode } from './linux-nodes.ts';
import { displayName, Waiting } from './objects.ts';
import { type Requests, readState, requestStates } from './state.ts';

interface Options {
  server: string;
  token: string;
  networking: ManifestContext;
  /** The machines were bare at first. */
  bare?: boolean | undefined;
  /** `defaults`, `enabled`, `disabled` and `values` apply to add-ons that have no state in the cluster yet. */
  defaults: boolean;
  enabled?: readonly string[] | undefined;
  disabled?: readonly string[] | undefined;
  values?: Readonly<Record<string, object>> | undefined;
}

/** The work queue's key for the initial states and for demand. Its other keys are names of add-ons. */
const initialKey = 'initial add-ons';
/** Transient errors are reported as failures after this many in a row, which take about 10 s. */
const maxQuietRetries = 11;
const installPollMs = 500;
const removalPollMs = 2000;
const failureRetryMs = 30_000;

/** Runs until the signal aborts. Only one may run at a time. */
export async function runAddonManager(env: Env, options: Options, signal: AbortSignal): Promise<void> {
  const { server, token } = options;
  const clientFor = (trace?: TraceContext) =>
    new RestClient({
      async fetch(input, init) {
        signal.throwIfAborted();
        const headers = { ...init?.headers, ...(trace && { traceparent: formatTraceparent(trace) }) };
        return env.network.fetch(input, { ...init, headers });
      },
      server,
      token,
      userAgent: managerName,
      clock: env.clock,
    });
  const informers = new InformerFactory(env, clientFor());
  const recorder = newEventRecorder(env, clientFor(), { component: managerName });
  const queue = new WorkQueue({ clock: env.clock });
  const demands = new Map<Addon, Demand>();

  async function reconcile(key: string, { trace, plan }: ReconcileContext): Promise<ReconcileResult | undefined> {
    const client = clientFor(trace);
    const addon = addons.find(({ name }) => name === key);
    if (!addon) {
      const recheckAfter = (milliseconds: number) => queue.addAfter(key, milliseconds);
      await requestStates(client, (state) => automaticRequests(client, state, options, demands, recheckAfter));
      return;
    }
    const state = await readState(client);
    const spec = addonSpecOf(state, key);
    const status = addonStatusOf(state, key);
    if (!state || !spec) return;
    const isNew = status.completedGeneration !== spec.generation;
    if (!isNew && spec.state === 'disabled') return;
    const report = async (change: AddonStatus) => {
      const next = { ...status, waiting: undefined, error: undefined, observedGeneration: spec.generation, ...change };
      if (semanticEqual(next, status)) return;
      if (next.error) recorder.event(state, 'Warning', 'AddonFailed', `Add-on ${key}: ${next.error}`, { trace });
      await client.patch(configMaps, addonStateKey, 'application/merge-patch+json', {
        data: { [`${key}.status`]: JSON.stringify(next) },
      });
    };
    if (status.observedGeneration !== spec.generation)
      await plan({
        subject: referenceTo(state),
        intent: { type: spec.state === 'disabled' ? 'removeAddon' : 'installAddon', name: key },
      });
    try {
      if (addon.podNetwork && spec.state === 'enabled')
        (await loadModule(() => import('./pod-network.ts'))).checkPodNetwork(key, options.networking, isNew);
      if (isNew && spec.state === 'enabled') await requireLinuxNode(client, addon);
      const written = await loadModule(() => addon.manifests(options.networking, spec.values));
      const manifests = addon.needsLinux ? written.map(onLinuxNodes) : written;
      if (!status.objects && (await otherInstaller(client, addon)) === 'earlier release') {
        // Recorded before the upgrade, which labels the objects. Generation 1 is the initial state, not a repair.
        await report({ completedGeneration: 1, objects: await legacyManifests(client, manifests) });
        return { requeueAfterMs: 0 };
      }
      const objects = await sync(client, addon, state, spec, manifests);
      await report({ completedGeneration: spec.generation, objects });
      return;
    } catch (error) {
      if (error instanceof Waiting) {
        await report({ waiting: error.message });
        return { requeueAfterMs: spec.state === 'disabled' ? removalPollMs : installPollMs };
      }
      const isRetryable = isTransient(error) || isConflict(error) || isAlreadyExists(error);
      if (isRetryable && queue.numRequeues(key) < maxQuietRetries) throw error;
      await report({ error: messageOf(error) });
      return { requeueAfterMs: failureRetryMs };
    }
  }

  const onChange = (old: ConfigMap | undefined, state: ConfigMap) => {
    for (const { name } of addons) if (old?.data?.[name] !== state.data?.[name]) queue.add(name, causeOf(state));
  };
  informers
    .of(configMaps, { namespace: addonStateKey.namespace, fieldSelector: `metadata.name=${addonStateKey.name}` })
    .addHandler({ onAdd: (state) => onChange(undefined, state), onUpdate: onChange });
  for (const addon of addons)
    if (options.defaults && addon.onDemand)
      demands.set(
        addon,
        new Demand(env.clock, informers, addon, addon.onDemand, (cause) => queue.add(initialKey, cause)),
      );
  if (options.defaults || options.enabled?.length) queue.add(initialKey);
  informers.start(signal);
  await newController({ env, name: managerName, queue, reconcile }).run(signal);
}

/** The requests for add-ons whose state the user has not chosen. */
async function automaticRequests(
  client: RestClient,
  state: ConfigMap | undefined,
  { bare, defaults, enabled = [], disabled = [], values }: Options,
  demands: ReadonlyMap<Addon, Demand>,
  recheckAfter: (milliseconds: number) => void,
): Promise<Requests> {
  const configured = withDependencies(enabled);
  const requests: Requests = {};
  for (const addon of addons) {
    const current = addonSpecOf(state, addon.name);
    if (current && current.state !== 'on-demand' && !current.triggered) continue;
    let next: Requests[string] | undefined;
    if (configured.includes(addon)) next = { state: 'enabled' };
    else if (disabled.includes(addon.name)) next = { state: 'disabled' };
    else if (defaults && addon.default && !(bare && addon.kubeadm)) next = { state: 'enabled' };
    else {
      const decision = await demands.get(addon)?.decide(client, current, addonStatusOf(state, addon.name));
      next = decision?.request;
      if (decision?.recheckMs) recheckAfter(decision.recheckMs);
    }
    if (next && (next.state !== current?.state || next.triggered !== current.triggered))
      requests[addon.name] = { ...next, values: values?.[addon.name] };
  }
  return requests;
}

/** Brings the add-on into the requested state. Resolves with the manifests to record. */
async function sync(
  client: RestClient,
  addon: Addon,
  state: ConfigMap,
  spec: AddonSpec,
  all: Manifest[],
): Promise<Manifest[]> {
  const { objects, completedGeneration } = addonStatusOf(state, addon.name);
  if (spec.state === 'disabled') {
    const known = new Map([...(objects ?? []), ...all].map((manifest) => [displayName(manifest), manifest]));
    const { uninstall } = await loadModule(() => import('./uninstall.ts'));
    await uninstall(client, addon, [...known.values()], spec.deleteResources);
    return [];
  }
  const isNew = completedGeneration !== spec.generation;
  const missing = addon.dependencies?.find((name) => !addonStatusOf(state, name).objects?.length);
  if (missing && isNew) throw new Waiting(`add-on ${missing}`);
  const manifests = spec.state === 'on-demand' ? all.filter(({ kind }) => addon.onDemand?.kinds.includes(kind)) : all;
  // Internal add-ons cannot be enabled by hand, so they are repaired at every start.
  // One that starts or stops on demand is not: a deleted IngressClass would return as the newest default.
  const isRequested = isNew && spec.state === 'enabled' && !spec.triggered;
  const repair = isRequested || addon.internal === true;
  const overwrite = isNew && spec.overwrite;
  return install(client, addon, manifests, objects ?? [], repair, overwrite);
}
